package io.ashlar.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLContext;

/**
 * What Vault's transit engine answers to encrypt, decrypt and rewrap of an aes256-gcm96 key, byte
 * for byte where a client can see it: envelopes, texts of errors and statuses are those of Vault
 * 1.x (API docs /secret/transit; keysutil/policy.go). The cryptography is real.
 */
final class TransitServer implements AutoCloseable {
  static final String TOKEN = "hvs.CAESIJ-token";

  /** Says no, in the words of the engine. */
  private static final class Refusal extends Exception {
    private static final long serialVersionUID = 1L;
    private final int status;

    Refusal(int status, String message) {
      super(message);
      this.status = status;
    }
  }

  private final HttpServer server;
  private final JsonMapper json = JsonMapper.builder().build();
  private final SecureRandom random = new SecureRandom();
  private final Map<String, List<byte[]>> keys = new HashMap<>();
  private int oldestVersion = 1;
  private volatile boolean sealed;

  /** The service account token that the role "ashlar" accepts. */
  volatile String jwt = "first";

  /** A permit for each attempt to renew a token. */
  final Semaphore renewals = new Semaphore(0);

  /** Paths that were asked for, with the namespace before them. */
  final List<String> asked = new ArrayList<>();

  TransitServer(SSLContext tlsOrNull) throws IOException {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    if (tlsOrNull == null) {
      server = HttpServer.create(address, 0);
    } else {
      HttpsServer secure = HttpsServer.create(address, 0);
      secure.setHttpsConfigurator(new HttpsConfigurator(tlsOrNull));
      server = secure;
    }
    server.createContext("/", this::handle);
    server.start();
  }

  int port() {
    return server.getAddress().getPort();
  }

  synchronized void rotate(String key) {
    byte[] next = new byte[32];
    random.nextBytes(next);
    keys.computeIfAbsent(key, any -> new ArrayList<>()).add(next);
  }

  /** The key's min_decryption_version. */
  synchronized void forgetBelow(int version) {
    oldestVersion = version;
  }

  void seal(boolean now) {
    sealed = now;
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      int status = 200;
      ObjectNode body = json.createObjectNode();
      try {
        JsonNode request = json.readTree(exchange.getRequestBody());
        JsonNode data = answer(exchange, request);
        body.put("request_id", UUID.randomUUID().toString());
        body.put("lease_id", "").put("renewable", false).put("lease_duration", 0);
        body.set("data", data);
        body.putNull("wrap_info").putNull("warnings").putNull("auth");
        if (data.has("client_token")) {
          body.putNull("data").set("auth", data);
        }
        body.put("mount_type", "transit");
      } catch (Refusal refusal) {
        status = refusal.status;
        body.putArray("errors").add(refusal.getMessage());
      }
      byte[] bytes = (body + "\n").getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  private ObjectNode answer(HttpExchange exchange, JsonNode request) throws Refusal {
    String namespace = exchange.getRequestHeaders().getFirst("X-Vault-Namespace");
    String path = exchange.getRequestURI().getPath();
    asked.add((namespace == null ? "" : namespace) + path);
    boolean renewal = path.equals("/v1/auth/token/renew-self");
    if (renewal) {
      renewals.release();
    }
    if (sealed) {
      throw new Refusal(503, "Vault is sealed");
    }
    ObjectNode auth = json.createObjectNode().put("client_token", TOKEN).put("lease_duration", 3);
    if (path.equals("/v1/auth/kubernetes/login")
        && request.path("role").asText().equals("ashlar")
        && request.path("jwt").asText().equals(jwt)) {
      return auth;
    }
    if (!TOKEN.equals(exchange.getRequestHeaders().getFirst("X-Vault-Token"))) {
      throw new Refusal(403, "permission denied");
    }
    if (renewal) {
      return auth;
    }
    String[] parts = path.split("/");
    if (parts.length != 5 || !path.startsWith("/v1/transit/")) {
      throw new Refusal(
          404, "no handler for route \"" + path.substring(4) + "\". route entry not found.");
    }
    ObjectNode data = json.createObjectNode();
    List<byte[]> versions = keys.get(parts[4]);
    if (versions == null) {
      throw new Refusal(400, "encryption key not found");
    }
    return switch (parts[3]) {
      case "encrypt" -> encrypted(data, versions, decoded(request.path("plaintext").asText()));
      case "decrypt" ->
          data.put(
              "plaintext",
              Base64.getEncoder()
                  .encodeToString(decrypt(versions, request.path("ciphertext").asText())));
      case "rewrap" -> rewrapped(data, versions, request.path("ciphertext").asText());
      default -> throw new Refusal(405, "unsupported operation");
    };
  }

  /** Text under the newest version is answered as it is. */
  private ObjectNode rewrapped(ObjectNode data, List<byte[]> versions, String ciphertext)
      throws Refusal {
    byte[] plain = decrypt(versions, ciphertext);
    return ciphertext.startsWith("vault:v" + versions.size() + ":")
        ? data.put("ciphertext", ciphertext).put("key_version", versions.size())
        : encrypted(data, versions, plain);
  }

  private static byte[] decoded(String plaintext) throws Refusal {
    try {
      return Base64.getDecoder().decode(plaintext);
    } catch (IllegalArgumentException e) {
      throw new Refusal(400, "illegal base64 data at input byte 0");
    }
  }

  private ObjectNode encrypted(ObjectNode data, List<byte[]> versions, byte[] plain) {
    byte[] nonce = new byte[12];
    random.nextBytes(nonce);
    byte[] all = Arrays.copyOf(nonce, 12 + plain.length + 16);
    try {
      Cipher cipher = cipher(Cipher.ENCRYPT_MODE, versions.getLast(), nonce);
      cipher.doFinal(plain, 0, plain.length, all, 12);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
    String text = Base64.getEncoder().encodeToString(all);
    return data.put("ciphertext", "vault:v" + versions.size() + ":" + text)
        .put("key_version", versions.size());
  }

  private byte[] decrypt(List<byte[]> versions, String ciphertext) throws Refusal {
    String[] parts = ciphertext.split(":");
    if (parts.length != 3 || !ciphertext.startsWith("vault:v")) {
      throw new Refusal(400, "invalid ciphertext: no prefix");
    }
    int version = Integer.parseInt(parts[1].substring(1));
    if (version > versions.size()) {
      throw new Refusal(400, "invalid ciphertext: version is too new");
    }
    if (version < oldestVersion) {
      throw new Refusal(400, "ciphertext or signature version is disallowed by policy (too old)");
    }
    byte[] all = Base64.getDecoder().decode(parts[2]);
    try {
      return cipher(Cipher.DECRYPT_MODE, versions.get(version - 1), Arrays.copyOf(all, 12))
          .doFinal(all, 12, all.length - 12);
    } catch (AEADBadTagException other) {
      throw new Refusal(500, "1 error occurred:\n\t* cipher: message authentication failed\n\n");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Cipher cipher(int mode, byte[] key, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
    return cipher;
  }
}
