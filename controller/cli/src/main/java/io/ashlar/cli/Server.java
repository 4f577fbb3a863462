package io.ashlar.cli;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.Failures.Failure;
import io.ashlar.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that select the controller and the credentials. */
final class Server {
  /** Lists these after the options of the command itself. */
  static final int HELP_ORDER = 100;

  private static final String UNIX = "unix://";

  @Option(
      names = "--server",
      order = HELP_ORDER,
      paramLabel = "URL",
      defaultValue = "${env:ASHLAR_API:-unix:///var/lib/ashlar/controller/api.sock}",
      description = {
        "unix:///PATH of the controller's api.sock, https://HOST:PORT, or kubernetes.",
        "Default: $$ASHLAR_API, else unix:///var/lib/ashlar/controller/api.sock."
      })
  private String address;

  @Option(
      names = "--token-file",
      order = HELP_ORDER,
      paramLabel = "FILE",
      defaultValue = "${env:ASHLAR_TOKEN_FILE:-}",
      description = "The token, for HTTPS. Default: $$ASHLAR_TOKEN_FILE.")
  private String tokenFile;

  @Option(
      names = "--ca-file",
      order = HELP_ORDER,
      paramLabel = "FILE",
      defaultValue = "${env:ASHLAR_CA_FILE:-}",
      description =
          "CA certificates for HTTPS, in PEM. Default:"
              + " $$ASHLAR_CA_FILE, else Java's trust store.")
  private String authorityFile;

  @Mixin private KubernetesOptions kubernetes;

  String address() {
    return address;
  }

  Connection connect() throws Failure, InterruptedException {
    if (address.equals("kubernetes")) {
      return kubernetes.connect();
    }
    require(
        !kubernetes.isAnySet(), "Kubernetes options need 'kubectl ashlar' or --server kubernetes");
    if (address.startsWith(UNIX)) {
      return new DirectConnection(
          address, Optional.empty(), Http.unix(Path.of(address.substring(UNIX.length()))));
    }
    require(
        address.startsWith("https://"),
        "invalid --server '%s': expected unix:///PATH, https://HOST:PORT or kubernetes",
        address);
    return new DirectConnection(
        address, token(), Http.https(address.replaceFirst("/$", ""), trust()));
  }

  private SslContextFactory.Client trust() throws Failure {
    SslContextFactory.Client tls = new SslContextFactory.Client();
    if (authorityFile.isEmpty()) {
      return tls;
    }
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (X509Certificate authority : Pem.certificates(Files.readString(Path.of(authorityFile)))) {
        store.setCertificateEntry(authority.getSubjectX500Principal().getName(), authority);
      }
      tls.setTrustStore(store);
      return tls;
    } catch (IOException | GeneralSecurityException wrong) {
      throw unreadable("--ca-file", authorityFile, wrong);
    }
  }

  private Optional<String> token() throws Failure {
    if (tokenFile.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(Files.readString(Path.of(tokenFile)).strip());
    } catch (IOException wrong) {
      throw unreadable("--token-file", tokenFile, wrong);
    }
  }

  private static Failure unreadable(String option, String file, Exception cause) {
    return new Failure(
        Failures.WRONG_USAGE,
        "%s %s cannot be read: %s".formatted(option, file, cause),
        "Check the path and its permissions.");
  }
}
