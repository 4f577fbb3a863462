package io.ashlar.keys;

import io.ashlar.keys.KeyException.Kind;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * A key of Vault's transit engine, or OpenBao's (Vault HTTP API, /secret/transit): it never leaves
 * there. The token needs {@code update} on {@code transit/encrypt/KEY}, {@code decrypt/KEY} and,
 * for rotation, {@code rewrap/KEY}.
 */
final class VaultTransit implements WrappingKey {
  /** Like {@code https://vault.example:8200}. The following are secrets of the same call. */
  static final String ADDRESS = "vault-address";

  static final String TOKEN = "vault-token";

  /** A role of the Kubernetes auth method, instead of a token. */
  static final String ROLE = "vault-role";

  /** Name of the key in the engine. */
  static final String KEY = "vault-key";

  /** Where the engine is mounted; {@code transit} if it is not said. */
  static final String MOUNT = "vault-mount";

  static final String NAMESPACE = "vault-namespace";

  /** The trusted CA certificates in PEM. The default is the JDK's. */
  static final String AUTHORITIES = "vault-ca";

  private static final String PREFIX = "vault:";

  private final VaultClient vault;
  private final String mount;
  private final String key;
  private final String token;

  private VaultTransit(VaultClient vault, String mount, String key, String token) {
    this.vault = vault;
    this.mount = mount;
    this.key = key;
    this.token = token;
  }

  /** Logs in if the secrets have a role and no token. */
  static VaultTransit of(Map<String, String> secrets, Optional<Path> loginDir) {
    String mount = secrets.getOrDefault(MOUNT, "transit").strip();
    String name = required(secrets, KEY);
    if (name.contains("/") || !VaultClient.isPath(name) || !VaultClient.isPath(mount)) {
      throw new KeyException(
          Kind.WRONG, "the secret's entry %s or %s is not a valid name in Vault", KEY, MOUNT);
    }
    VaultClient named = client(secrets);
    if (secrets.containsKey(TOKEN) || !secrets.containsKey(ROLE)) {
      return new VaultTransit(named, mount, name, token(secrets));
    }
    VaultLogin login = VaultLogin.at(named.root(), loginDir);
    return new VaultTransit(
        login.client(named.namespace()), mount, name, login.token(required(secrets, ROLE)));
  }

  static VaultClient client(Map<String, String> secrets) {
    return VaultClient.of(
        required(secrets, ADDRESS),
        Optional.ofNullable(secrets.get(NAMESPACE)),
        Optional.ofNullable(secrets.get(AUTHORITIES)));
  }

  static String token(Map<String, String> secrets) {
    return VaultClient.line(TOKEN, required(secrets, TOKEN));
  }

  private static String required(Map<String, String> secrets, String name) {
    String value = secrets.getOrDefault(name, "").strip();
    if (value.isEmpty()) {
      throw new KeyException(Kind.WRONG, "secret %s is missing beside %s", name, ADDRESS);
    }
    return value;
  }

  // ---- the port

  @Override
  public String wrap(byte[] secret) {
    return ask("encrypt", "plaintext", Base64.getEncoder().encodeToString(secret), "ciphertext");
  }

  @Override
  public byte[] unwrap(String text) {
    requireVaults(text);
    try {
      return Base64.getDecoder().decode(ask("decrypt", "ciphertext", text, "plaintext"));
    } catch (IllegalArgumentException broken) {
      throw new KeyException(Kind.WRONG, "Vault's key %s has decrypted something else", key);
    }
  }

  private static void requireVaults(String text) {
    if (!text.startsWith(PREFIX)) {
      throw new KeyException(
          Kind.WRONG,
          "the data key is wrapped by %s, and what is given is a key of Vault's",
          text.substring(0, text.lastIndexOf(':')));
    }
  }

  /** Text of the newest version of the key stays as it is, says Vault's source. */
  @Override
  public Optional<String> renewed(String text) {
    requireVaults(text);
    String now = ask("rewrap", "ciphertext", text, "ciphertext");
    return version(now).equals(version(text)) ? Optional.empty() : Optional.of(now);
  }

  private static String version(String text) {
    return text.substring(0, text.lastIndexOf(':'));
  }

  private String ask(String verb, String field, String value, String wanted) {
    return vault
        .post(
            mount + "/" + verb + "/" + key,
            Optional.of(token),
            Map.of(field, value),
            "/data/" + wanted)
        .asText();
  }
}
