package io.ashlar.keys;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.keys.KeyException.Kind;
import io.ashlar.tls.Pem;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * HTTP requests to Vault or OpenBao. Redirects are not followed, so credentials reach one address.
 *
 * @param root ends with {@code /v1/}
 * @param authorities trusted certificates in PEM; empty for the JDK's
 */
record VaultClient(URI root, Optional<String> namespace, Optional<String> authorities) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final JsonMapper JSON = JsonMapper.builder().build();

  /** Vault's error, with status 400 or 500, for text that another key has encrypted. */
  private static final String OTHER_KEY = "message authentication failed";

  /** Part of its error for a version below the key's {@code min_decryption_version}. */
  private static final String RETIRED_VERSION = "too old";

  static VaultClient of(String address, Optional<String> namespace, Optional<String> authorities) {
    authorities.ifPresent(VaultClient::trusting);
    return new VaultClient(
        parseAddress(address),
        namespace.map(it -> line(VaultTransit.NAMESPACE, it.strip())),
        authorities);
  }

  private static URI parseAddress(String address) {
    try {
      URI uri = URI.create(address.replaceAll("/+$", "") + "/v1/");
      if (uri.getHost() != null && uri.isAbsolute() && uri.getScheme().matches("https?")) {
        return uri;
      }
    } catch (IllegalArgumentException malformed) {
      // Reported below, without the value.
    }
    throw new KeyException(Kind.WRONG, "secret %s: want https://HOST:PORT", VaultTransit.ADDRESS);
  }

  static boolean isPath(String path) {
    return path.matches("[A-Za-z0-9._/-]+") && !("/" + path + "/").contains("/../");
  }

  /** What goes into a header; the JDK's refusal of anything else would show it. */
  static String line(String name, String value) {
    if (!value.matches("[ -~]*")) {
      throw new KeyException(Kind.WRONG, "secret %s is not one line of ASCII", name);
    }
    return value;
  }

  private static SSLContext trusting(String pem) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      int number = 0;
      for (X509Certificate certificate : Pem.certificates(pem)) {
        store.setCertificateEntry("authority" + number++, certificate);
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, factory.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException broken) {
      throw new KeyException(
          Kind.WRONG, "secret %s: %s", VaultTransit.AUTHORITIES, broken.getMessage());
    }
  }

  /** Returns the response's value at a JSON pointer. */
  JsonNode post(String path, Optional<String> token, Map<String, String> fields, String pointer) {
    // Not URI.resolve, with which a path that starts with two slashes would replace the host.
    URI target = URI.create(root + path).normalize();
    ObjectNode content = JSON.createObjectNode();
    fields.forEach(content::put);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(target)
            .timeout(TIMEOUT)
            .header("X-Vault-Request", "true")
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(content.toString()));
    token.ifPresent(it -> request.header("X-Vault-Token", it));
    namespace.ifPresent(it -> request.header("X-Vault-Namespace", it));
    HttpResponse<String> response = send(request.build());
    JsonNode body = parse(response.body());
    if (response.statusCode() != 200 || body.at(pointer).asText().isEmpty()) {
      throw refusal(target, response.statusCode(), body.path("errors"));
    }
    return body.at(pointer);
  }

  private HttpResponse<String> send(HttpRequest request) {
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
    authorities.map(VaultClient::trusting).ifPresent(builder::sslContext);
    HttpClient client = builder.build();
    try {
      // The request's own timeout ends with the headers, and the body can go silent too.
      return client
          .sendAsync(request, HttpResponse.BodyHandlers.ofString())
          .get(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      throw new KeyException(Kind.UNREACHABLE, "Vault at %s: %s", request.uri(), failed.getCause());
    } catch (TimeoutException silent) {
      throw new KeyException(
          Kind.UNREACHABLE, "Vault at %s did not finish its response", request.uri());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KeyException(Kind.UNREACHABLE, "interrupted while Vault was asked");
    } finally {
      client.shutdownNow();
    }
  }

  private static JsonNode parse(String body) {
    try {
      return JSON.readTree(body);
    } catch (JsonProcessingException notVault) { // a proxy's page
      return JSON.createObjectNode();
    }
  }

  private static KeyException refusal(URI target, int status, JsonNode errors) {
    StringBuilder text = new StringBuilder();
    errors.forEach(error -> text.append(' ').append(error.asText().strip()));
    if (text.indexOf(RETIRED_VERSION) >= 0) {
      text.append(
          "; lower the key's min_decryption_version, since backups need the version that was"
              + " current when they were made");
    }
    Kind kind =
        switch (status) {
          case 403 -> Kind.DENIED;
          case 200, 400, 404 -> Kind.WRONG;
          default -> text.indexOf(OTHER_KEY) >= 0 ? Kind.WRONG : Kind.UNREACHABLE;
        };
    return new KeyException(kind, "Vault refuses %s: %d%s", target.getPath(), status, text);
  }
}
