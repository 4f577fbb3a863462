package io.ashlar.cli;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.Failures.Failure;
import io.ashlar.tls.Pem;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.transport.HttpClientTransportOverHTTP;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.io.Transport;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import picocli.CommandLine.Option;

/** Options that say where the controller is, and what it wants to see. */
final class Server {
  private static final String UNIX = "unix://";

  @Option(
      names = "--server",
      paramLabel = "URL",
      defaultValue = "${env:ASHLAR_API:-unix:///var/lib/ashlar/controller/api.sock}",
      description = {
        "The controller: unix:///PATH of api.sock in its state directory, or https://HOST:PORT.",
        "Default: $$ASHLAR_API, else unix:///var/lib/ashlar/controller/api.sock."
      })
  private String address;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      defaultValue = "${env:ASHLAR_TOKEN_FILE:-}",
      description = "With the API's token, for https. Default: $$ASHLAR_TOKEN_FILE.")
  private String tokenFile;

  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      defaultValue = "${env:ASHLAR_CA_FILE:-}",
      description =
          "Authorities that may have signed the controller's certificate, PEM. Default:"
              + " $$ASHLAR_CA_FILE, else those that Java trusts.")
  private String authorityFile;

  String address() {
    return address;
  }

  private boolean isLocal() {
    return address.startsWith(UNIX);
  }

  URI at(String path) {
    require(
        isLocal() || address.startsWith("https://"),
        "--server '%s': want unix:///PATH or https://HOST:PORT",
        address);
    return URI.create((isLocal() ? "http://localhost" : address) + "/api/v1" + path);
  }

  HttpClient client() throws Failure {
    ClientConnector connector = new ClientConnector();
    if (!isLocal()) {
      connector.setSslContextFactory(trust());
    }
    return new HttpClient(new HttpClientTransportOverHTTP(connector));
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

  /** The way there, and the token if there is one. */
  void prepare(Request request) throws Failure {
    if (isLocal()) {
      request.transport(new Transport.TCPUnix(Path.of(address.substring(UNIX.length()))));
    }
    Optional<String> token = token();
    token.ifPresent(
        text -> request.headers(headers -> headers.put("Authorization", "Bearer " + text)));
  }

  private Optional<String> token() throws Failure {
    if (tokenFile.isEmpty() || isLocal()) {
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
        "Name another file.");
  }
}
