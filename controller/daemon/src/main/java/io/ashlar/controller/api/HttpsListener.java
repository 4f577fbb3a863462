package io.ashlar.controller.api;

import io.ashlar.controller.api.http.Router;
import io.ashlar.controller.api.http.Session;
import io.ashlar.controller.platform.access.Authenticator;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.controller.platform.access.TokenFile;
import io.ashlar.http.GuardedHttp;
import java.io.IOException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** The API's network port, with its certificate and its sources of users. */
final class HttpsListener implements AutoCloseable {
  /** A single sign-on proxy forwards its cookies, which hold three tokens of several KB each. */
  private static final int HEADER_BYTES_MAX = 64 << 10;

  private final ApiServer.Remote options;
  private final Optional<Supplier<CertificateAuthority>> signer;
  private final SslContextFactory.Server tls = new SslContextFactory.Server();
  private final GuardedHttp server;

  HttpsListener(
      ApiServer.Remote options,
      Optional<Supplier<CertificateAuthority>> signer,
      Optional<Authenticator> orchestrator,
      Router router)
      throws IOException {
    this.options = options;
    this.signer = signer;
    List<Authenticator> authenticators = new ArrayList<>();
    if (options.tokenFile() != null) {
      authenticators.add(TokenFile.ofAdmin(options.tokenFile()));
    }
    if (options.usersFile() != null) {
      authenticators.add(TokenFile.ofUsers(options.usersFile()));
    }
    orchestrator.ifPresent(authenticators::add);
    tls.setKeyStore(keyStore());
    tls.setKeyStorePassword(ServerIdentity.PASSWORD);
    server =
        GuardedHttp.on(
            options.listen(),
            tls,
            config -> {
              // The Kubernetes service proxy sends a Host that no certificate of ours names.
              config.jetty.modifyHttpConfiguration(http -> {
                http.addCustomizer(new SecureRequestCustomizer(false));
                http.setRequestHeaderSize(HEADER_BYTES_MAX);
              });
              router.configure(config, exchange -> Session.authenticate(exchange, authenticators));
            });
  }

  private KeyStore keyStore() throws IOException {
    return options.tlsFolder() == null
        ? ServerIdentity.issue(signer.orElseThrow().get(), options.dnsName())
        : ServerIdentity.read(options.tlsFolder());
  }

  void reloadCertificate() {
    try {
      KeyStore next = keyStore();
      tls.reload(factory -> factory.setKeyStore(next));
    } catch (Exception failed) {
      throw new IllegalStateException("cannot reload the API's certificate: " + failed, failed);
    }
  }

  X509Certificate certificate() {
    return ServerIdentity.certificateIn(tls.getKeyStore());
  }

  int port() {
    return server.port();
  }

  @Override
  public void close() {
    server.close();
  }
}
