package io.ashlar.cli.client;

import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.text.TextFiles;
import io.ashlar.tls.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Consumer;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** Reaches a controller on its Unix socket or HTTPS port. */
record DirectConnection(String address, Optional<String> token, Http http) implements Connection {

  static Connection https(String address, String tokenFile, String authorityFile) throws Failure {
    return new DirectConnection(
        address,
        readToken(tokenFile),
        Http.https(address.replaceFirst("/$", ""), trust(authorityFile)));
  }

  private static SslContextFactory.Client trust(String authorityFile) throws Failure {
    SslContextFactory.Client tls = new SslContextFactory.Client();
    if (authorityFile.isEmpty()) {
      return tls;
    }
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (X509Certificate authority : Pem.certificates(TextFiles.read(Path.of(authorityFile)))) {
        store.setCertificateEntry(authority.getSubjectX500Principal().getName(), authority);
      }
      tls.setTrustStore(store);
      return tls;
    } catch (IOException | GeneralSecurityException failed) {
      throw unreadable("--ca-file", authorityFile, failed);
    }
  }

  private static Optional<String> readToken(String tokenFile) throws Failure {
    if (tokenFile.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(TextFiles.read(Path.of(tokenFile)).strip());
    } catch (IOException failed) {
      throw unreadable("--token-file", tokenFile, failed);
    }
  }

  private static Failure unreadable(String option, String file, Exception cause) {
    return new Failure(
        ExitCodes.INVALID_USAGE,
        "%s %s cannot be read: %s".formatted(option, file, cause),
        "Check the path and its permissions.");
  }

  @Override
  public ContentResponse send(String method, String path, Consumer<Request> content)
      throws Failure, InterruptedException {
    try {
      return http.send(method, path, content.andThen(this::authenticate));
    } catch (IOException failed) {
      throw new Failure(
          ExitCodes.NO_CONTROLLER,
          "no controller responds on %s: %s".formatted(address, failed.getMessage()),
          "Run this on a controller's machine as root, or name a controller with --server. On"
              + " Kubernetes, use 'kubectl ashlar'.");
    }
  }

  private void authenticate(Request request) {
    token.ifPresent(it -> request.headers(headers -> headers.put("Authorization", "Bearer " + it)));
  }

  @Override
  public void close() {
    http.close();
  }
}
