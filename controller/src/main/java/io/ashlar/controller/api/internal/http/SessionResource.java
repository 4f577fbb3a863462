package io.ashlar.controller.api.internal.http;

import io.ashlar.controller.access.Caller;
import io.ashlar.controller.access.Role;
import io.ashlar.controller.api.internal.http.Resource.Route;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.util.List;

/** The caller's own identity. These routes need no role. */
public final class SessionResource implements Resource {
  private record Identity(String user, String role) {}

  @Override
  public String name() {
    return "session";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        new Route(
            HandlerType.GET,
            "/whoami",
            "the user was not identified",
            SessionResource::identify,
            Role.NONE),
        new Route(
            HandlerType.DELETE,
            "/session",
            "the session was not ended",
            SessionResource::signOut,
            Role.NONE));
  }

  private static void identify(Context exchange) {
    Caller caller = Session.of(exchange).caller();
    Json.respond(exchange, 200, Json.TYPE, new Identity(caller.user(), caller.role().text()));
  }

  private static void signOut(Context exchange) {
    Session.of(exchange).signOut().run();
    exchange.status(204);
  }
}
