package io.ashlar.tls;

import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The connections' side of an identity: TLS 1.3 (RFC 8446) and nothing older. An identity that
 * replaces another is used by every connection from then on; those that are open stay. Thread-safe.
 *
 * <p>BoringSSL does the work where Netty brings it for the platform, else the JDK
 * (docs/internals/security.md).
 */
public final class Tls {
  private static final String PROTOCOL = "TLSv1.3";
  private static final int DNS_NAME = 2;

  private final CurrentManagers managers;
  private final boolean verifiesServers;
  private volatile Map<String, Instant> revocations = Map.of();

  public Tls(TlsIdentity identity) {
    this(identity, true);
  }

  /**
   * A client that neither proves nor checks a name. Only for messages that are public and
   * untrusted.
   */
  public static Tls unauthenticated(List<X509Certificate> authorities) {
    return new Tls(TlsIdentity.stranger(authorities), false);
  }

  private Tls(TlsIdentity identity, boolean verifiesServers) {
    this.verifiesServers = verifiesServers;
    this.managers = new CurrentManagers(identity);
  }

  /** Loads BoringSSL in the background: a fifth of a second, which a start has other work for. */
  public static void prepare() {
    Thread.ofPlatform().name("tls-loading").daemon().start(Tls::provider);
  }

  /** Who does the work; the first call takes a while. */
  public static SslProvider provider() {
    return OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
  }

  public void replace(TlsIdentity identity) {
    managers.replace(identity);
  }

  public TlsIdentity identity() {
    return managers.identity();
  }

  /**
   * Replaces the revocations.
   *
   * @param latestStarts by name: its certificates whose validity starts then or earlier are revoked
   */
  public void revoke(Map<String, Instant> latestStarts) {
    if (!revocations.equals(latestStarts)) {
      revocations = Map.copyOf(latestStarts);
    }
  }

  Map<String, Instant> revocations() {
    return revocations;
  }

  /** The handshake does not check this: a resumed session skips the trust manager. */
  public boolean isRevoked(SSLSession session) {
    Map<String, Instant> known = revocations;
    return !known.isEmpty()
        && certificate(session)
            .filter(it ->
                nameIn(it)
                    .map(known::get)
                    .filter(latest -> !it.getNotBefore().toInstant().isAfter(latest))
                    .isPresent())
            .isPresent();
  }

  /** Goes behind a connection's TLS handler, and closes it once the peer is revoked. */
  public ChannelHandler revocationGuard() {
    return new RevocationGuard(this);
  }

  /**
   * A context that is rebuilt with each identity, so that no session of an older one is resumed.
   */
  public Supplier<SslContext> context(Function<Tls, SslContextBuilder> builder) {
    record Built(TlsIdentity identity, SslContext context) {}
    AtomicReference<Built> last =
        new AtomicReference<>(new Built(identity(), built(builder.apply(this))));
    return () ->
        last.updateAndGet(it ->
                it.identity().equals(identity())
                    ? it
                    : new Built(identity(), built(builder.apply(this))))
            .context();
  }

  /** For a server; gRPC adds its protocol's name. */
  public SslContextBuilder server(ClientAuth clients) {
    return SslContextBuilder.forServer(managers.keys())
        .sslProvider(provider())
        .trustManager(managers.trust())
        .clientAuth(clients)
        .protocols(PROTOCOL);
  }

  /** For clients, which check the name that they expect. */
  public SslContextBuilder client() {
    return SslContextBuilder.forClient()
        .sslProvider(provider())
        .keyManager(managers.keys())
        .trustManager(
            verifiesServers
                ? managers.trust()
                : InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0])
        .endpointIdentificationAlgorithm(verifiesServers ? "HTTPS" : null)
        .protocols(PROTOCOL);
  }

  /** Of one that cannot fail but by a broken JDK. */
  public static SslContext built(SslContextBuilder builder) {
    try {
      return builder.build();
    } catch (SSLException broken) {
      throw new IllegalStateException(provider() + " cannot do " + PROTOCOL, broken);
    }
  }

  /** What an operator is told: the innermost cause, as BoringSSL's own exception says nothing. */
  public static String reason(SSLException failed) {
    Throwable cause = failed;
    while (cause.getCause() != null && cause.getCause() != cause) {
      cause = cause.getCause();
    }
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  /** Name of the other side, if it has said who it is and that was proved. */
  public static Optional<String> peer(SSLSession session) {
    return certificate(session).flatMap(Tls::nameIn);
  }

  /** The other side's, if it has proved one. */
  public static Optional<X509Certificate> certificate(SSLSession session) {
    try {
      return Optional.of((X509Certificate) session.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException anonymous) {
      return Optional.empty();
    }
  }

  /** Its DNS name. */
  public static Optional<String> nameIn(X509Certificate certificate) {
    try {
      if (certificate.getSubjectAlternativeNames() == null) {
        return Optional.empty();
      }
      for (List<?> name : certificate.getSubjectAlternativeNames()) {
        if (name.get(0).equals(DNS_NAME)) {
          return Optional.of((String) name.get(1));
        }
      }
      return Optional.empty();
    } catch (CertificateParsingException unknown) {
      return Optional.empty();
    }
  }

  /** Whether one of these authorities has signed the certificate. */
  public static boolean isSignedBy(X509Certificate certificate, List<X509Certificate> authorities) {
    for (X509Certificate authority : authorities) {
      try {
        certificate.verify(authority.getPublicKey());
        return true;
      } catch (GeneralSecurityException another) {
        // Try the next.
      }
    }
    return false;
  }
}
