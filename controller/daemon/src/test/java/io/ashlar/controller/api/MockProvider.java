package io.ashlar.controller.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Splitter;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.ashlar.controller.platform.access.CertificateAuthority;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.bouncycastle.util.BigIntegers;

/** An OpenID Connect provider on loopback, which signs in {@link #user} without asking. */
final class MockProvider implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  final CertificateAuthority authority = CertificateAuthority.create(Instant.now());

  /** Also the name of the user's only group. */
  volatile String user = "";

  private final HttpsServer server;
  private final KeyPair keys;

  MockProvider() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    keys = generator.generateKeyPair();
    KeyManagerFactory identity = KeyManagerFactory.getInstance("PKIX");
    identity.init(
        ServerIdentity.issue(authority, "localhost"), ServerIdentity.PASSWORD.toCharArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(identity.getKeyManagers(), null, null);
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.createContext("/.well-known/openid-configuration", it -> respond(it, discovery()));
    server.createContext("/keys", it -> respond(it, Map.of("keys", List.of(publicKey()))));
    server.createContext("/authorize", MockProvider::redirect);
    server.createContext(
        "/token",
        it ->
            respond(it, Map.of("access_token", "a", "token_type", "Bearer", "id_token", token())));
    server.start();
  }

  String issuer() {
    return "https://localhost:" + server.getAddress().getPort();
  }

  private Map<String, Object> discovery() {
    return Map.of(
        "issuer", issuer(),
        "authorization_endpoint", issuer() + "/authorize",
        "token_endpoint", issuer() + "/token",
        "jwks_uri", issuer() + "/keys",
        "id_token_signing_alg_values_supported", List.of("RS256"));
  }

  private Map<String, String> publicKey() {
    RSAPublicKey key = (RSAPublicKey) keys.getPublic();
    return Map.of(
        "kty", "RSA", "kid", "1", "n", text(key.getModulus()), "e", text(key.getPublicExponent()));
  }

  private static void redirect(HttpExchange exchange) throws IOException {
    Map<String, String> query =
        Splitter.on('&').withKeyValueSeparator('=').split(exchange.getRequestURI().getRawQuery());
    exchange
        .getResponseHeaders()
        .add(
            "Location",
            URLDecoder.decode(query.get("redirect_uri"), UTF_8)
                + "?code=1&state="
                + query.get("state"));
    exchange.sendResponseHeaders(302, -1);
    exchange.close();
  }

  private String token() throws IOException {
    Map<String, Object> claims =
        Map.of(
            "iss",
            issuer(),
            "aud",
            "kubernetes",
            "sub",
            user,
            "email",
            user + "@example.com",
            "email_verified",
            true,
            "groups",
            List.of(user),
            "exp",
            Instant.now().plusSeconds(3600).getEpochSecond());
    String signed =
        text(JSON.writeValueAsBytes(Map.of("alg", "RS256", "kid", "1")))
            + "."
            + text(JSON.writeValueAsBytes(claims));
    try {
      Signature signature = Signature.getInstance("SHA256withRSA");
      signature.initSign(keys.getPrivate());
      signature.update(signed.getBytes(UTF_8));
      return signed + "." + text(signature.sign());
    } catch (GeneralSecurityException impossible) {
      throw new IOException(impossible);
    }
  }

  private static String text(BigInteger number) {
    return text(BigIntegers.asUnsignedByteArray(number));
  }

  private static String text(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static void respond(HttpExchange exchange, Object body) throws IOException {
    byte[] bytes = JSON.writeValueAsBytes(body);
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    exchange.sendResponseHeaders(200, bytes.length);
    try (exchange) {
      exchange.getResponseBody().write(bytes);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
