package io.ashlar.controller.api.http;

import io.ashlar.controller.platform.access.Authenticator;
import io.ashlar.controller.platform.access.Caller;
import io.javalin.http.Context;
import io.javalin.http.UnauthorizedResponse;
import java.util.List;
import java.util.Optional;

/** The authenticated caller of a request. */
public record Session(Caller caller, Runnable signOut) {
  public static final Session LOCAL = new Session(Caller.LOCAL, () -> {});

  private static final String SCHEME = "Bearer ";

  /** The Kubernetes service proxy removes the Authorization header. */
  private static final String TOKEN_HEADER = "X-Ashlar-Token";

  public static Session authenticate(Context exchange, List<Authenticator> authenticators) {
    Optional<Session> session = token(exchange).flatMap(token -> verify(token, authenticators));
    if (session.isEmpty()) {
      exchange.header("WWW-Authenticate", "Bearer");
      throw new UnauthorizedResponse(
          "the token is missing, invalid or expired; send it as 'Authorization: Bearer TOKEN'");
    }
    return session.get();
  }

  private static Optional<String> token(Context exchange) {
    return Optional.ofNullable(exchange.header(TOKEN_HEADER))
        .or(() ->
            Optional.ofNullable(exchange.header("Authorization"))
                .filter(it -> it.startsWith(SCHEME))
                .map(it -> it.substring(SCHEME.length())))
        .filter(it -> !it.isBlank());
  }

  private static Optional<Session> verify(String token, List<Authenticator> authenticators) {
    for (Authenticator authenticator : authenticators) {
      Optional<Caller> caller = authenticator.authenticate(token);
      if (caller.isPresent()) {
        return Optional.of(new Session(caller.get(), () -> authenticator.signOut(token)));
      }
    }
    return Optional.empty();
  }

  /** Makes this session available to the handler. */
  void attachTo(Context exchange) {
    exchange.attribute(Session.class.getName(), this);
  }

  static Session of(Context exchange) {
    return exchange.attribute(Session.class.getName());
  }
}
