package io.ashlar.keys;

import io.ashlar.codec.DataKey;
import io.ashlar.keys.KeyException.Kind;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Keys that we hold ourselves, as text: one a line, 32 bytes in Base64 each. The first one wraps,
 * all of them unwrap, so that a new one is put before the old ones until nothing needs those.
 *
 * <p>What they wrap is {@code ashlar:ID:BYTES}: the id of the wrapping key, then 12 bytes of nonce,
 * drawn at random, the secret under AES-256-GCM, and its tag, in Base64.
 */
final class LocalKeys implements WrappingKey {
  private static final String PREFIX = "ashlar:";
  private static final String TRANSFORMATION = "AES/GCM/NoPadding";
  private static final byte[] USE = "ashlar data key 1".getBytes(StandardCharsets.US_ASCII);
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int WRAPPED_BYTES = NONCE_BYTES + DataKey.BYTES + TAG_BYTES;

  /** By their ids, in the order in which they were given. */
  private final Map<String, SecretKeySpec> keys = new LinkedHashMap<>();

  private final String prefix;
  private final String first;
  private final String source;
  private final SecureRandom random = new SecureRandom();

  /**
   * @param source where the text is from, for messages
   * @throws KeyException if a line is no key, or there is none
   */
  LocalKeys(String text, String source) {
    this(PREFIX, text, source);
  }

  /** With another prefix than {@code ashlar:} on what it wraps. */
  LocalKeys(String prefix, String text, String source) {
    this.prefix = prefix;
    this.source = source;
    int number = 0;
    for (String line : text.split("\\R", -1)) {
      number++;
      if (!line.isBlank()) {
        byte[] key = read(line.strip(), number);
        keys.putIfAbsent(new DataKey(key).check(), new SecretKeySpec(key, "AES"));
      }
    }
    if (keys.isEmpty()) {
      throw new KeyException(Kind.WRONG, "%s is empty: %s", source, wanted());
    }
    this.first = keys.keySet().iterator().next();
  }

  private byte[] read(String line, int number) {
    try {
      byte[] key = Base64.getDecoder().decode(line);
      if (key.length == DataKey.BYTES) {
        return key;
      }
      throw new KeyException(
          Kind.WRONG, "line %d of %s has %d bytes: %s", number, source, key.length, wanted());
    } catch (IllegalArgumentException notBase64) { // whose message shows a character of it
      throw new KeyException(
          Kind.WRONG, "line %d of %s is no Base64: %s", number, source, wanted());
    }
  }

  private static String wanted() {
    return "want 32 random bytes in Base64, as 'openssl rand -base64 32' prints them";
  }

  @Override
  public String wrap(byte[] secret) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    byte[] wrapped = new byte[WRAPPED_BYTES];
    System.arraycopy(nonce, 0, wrapped, 0, NONCE_BYTES);
    try {
      Cipher cipher = cipher(Cipher.ENCRYPT_MODE, keys.get(first), nonce);
      cipher.doFinal(secret, 0, secret.length, wrapped, NONCE_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a data key cannot be wrapped", e);
    }
    return prefix + first + ":" + Base64.getEncoder().encodeToString(wrapped);
  }

  @Override
  public byte[] unwrap(String text) {
    String[] parts = text.split(":", -1);
    // The prefix says where the key was kept. A saved cluster key is the same key in a key file.
    if (parts.length != 3
        || !(text.startsWith(prefix) || text.startsWith(WrappedKey.CLUSTER_PREFIX))) {
      throw new KeyException(
          Kind.WRONG,
          "the data key is wrapped by %s, and what is given is %s",
          text.substring(0, text.lastIndexOf(':')),
          source);
    }
    SecretKeySpec key = keys.get(parts[1]);
    if (key == null) {
      throw new KeyException(
          Kind.WRONG,
          "the data key is wrapped by key %s, and %s has %s",
          parts[1],
          source,
          String.join(", ", keys.keySet()));
    }
    return unwrap(key, parts[2]);
  }

  private byte[] unwrap(SecretKeySpec key, String bytes) {
    try {
      byte[] wrapped = Base64.getDecoder().decode(bytes);
      if (wrapped.length != WRAPPED_BYTES) {
        throw damaged();
      }
      byte[] nonce = java.util.Arrays.copyOf(wrapped, NONCE_BYTES);
      return cipher(Cipher.DECRYPT_MODE, key, nonce)
          .doFinal(wrapped, NONCE_BYTES, wrapped.length - NONCE_BYTES);
    } catch (GeneralSecurityException | IllegalArgumentException changed) {
      throw damaged();
    }
  }

  private static KeyException damaged() {
    return new KeyException(Kind.WRONG, "the wrapped data key in the volume's record is damaged");
  }

  private static Cipher cipher(int mode, SecretKeySpec key, byte[] nonce)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(TRANSFORMATION);
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    cipher.updateAAD(USE);
    return cipher;
  }

  @Override
  public Optional<String> renewed(String text) {
    return text.startsWith(prefix + first + ":")
        ? Optional.empty()
        : Optional.of(wrap(unwrap(text)));
  }
}
