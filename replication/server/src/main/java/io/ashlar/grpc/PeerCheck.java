package io.ashlar.grpc;

import io.ashlar.guard.RareLog;
import io.ashlar.tls.Tls;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.slf4j.LoggerFactory;

/** Lets only those call a service of whom their certificate says that they may. */
public final class PeerCheck implements ServerInterceptor {
  private static final RareLog LOG = new RareLog(LoggerFactory.getLogger(PeerCheck.class));

  private static final Context.Key<String> CALLER = Context.key("caller");

  private static final Context.Key<SSLSession> SESSION = Context.key("session");

  private final BiPredicate<String, Optional<String>> allowed;
  private final Predicate<SSLSession> revoked;

  /**
   * @param allowed told the service's full name, and the caller's, if it has proved one
   */
  public PeerCheck(BiPredicate<String, Optional<String>> allowed) {
    this(allowed, _ -> false);
  }

  /**
   * @param revoked asked at every call; such a caller counts as anonymous
   */
  public PeerCheck(BiPredicate<String, Optional<String>> allowed, Predicate<SSLSession> revoked) {
    this.allowed = allowed;
    this.revoked = revoked;
  }

  /** In a call: the caller's certificate, even a revoked one. */
  public static Optional<X509Certificate> certificate() {
    return Optional.ofNullable(SESSION.get()).flatMap(Tls::certificate);
  }

  /** In a call: the name that the caller's certificate proves; none where there is no TLS. */
  public static Optional<String> caller() {
    return Optional.ofNullable(CALLER.get());
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    boolean isRevoked = session != null && revoked.test(session);
    Optional<String> peer = session == null || isRevoked ? Optional.empty() : Tls.peer(session);
    String service = call.getMethodDescriptor().getServiceName();
    if (allowed.test(service, peer)) {
      Context known = Context.current().withValues(CALLER, peer.orElse(null), SESSION, session);
      return Contexts.interceptCall(known, call, headers, next);
    }
    LOG.warn(
        "peer_not_allowed",
        "event=peer_not_allowed service={} peer={} address={}",
        service,
        isRevoked ? Tls.peer(session).orElse("") + " (revoked)" : peer.orElse("unknown"),
        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    call.close(
        isRevoked
            ? Status.UNAUTHENTICATED.withDescription(
                "the certificate is revoked: the node needs a new join token")
            : Status.PERMISSION_DENIED.withDescription(
                "%s may not call %s: its certificate does not say so"
                    .formatted(peer.orElse("somebody without a certificate"), service)),
        new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
