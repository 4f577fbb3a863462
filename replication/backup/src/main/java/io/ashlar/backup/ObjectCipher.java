package io.ashlar.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.codec.DataKey;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Deterministic authenticated encryption of a repository's objects: see "Encryption" in
 * docs/internals/backup-format.md. Thread-safe.
 *
 * <p>Invariant: an object's AES key is derived from its place and content, so no key encrypts two
 * different messages, and the nonce can be constant.
 */
final class ObjectCipher {
  private static final int SEED_BYTES = 32;
  private static final int TAG_BYTES = 16;
  static final int OVERHEAD_BYTES = TAG_BYTES + SEED_BYTES;
  private static final String HMAC = "HmacSHA256";
  private static final byte FOR_SEED = 1;
  private static final byte FOR_KEY = 2;
  private static final GCMParameterSpec NONCE =
      new GCMParameterSpec(TAG_BYTES * Byte.SIZE, new byte[12]);

  private final SecretKeySpec key;

  ObjectCipher(DataKey key) {
    this.key = new SecretKeySpec(key.secret(), HMAC);
  }

  /**
   * In place. The buffer needs {@link #OVERHEAD_BYTES} of capacity beyond its limit.
   *
   * @param place the object's key without its hash
   */
  void encrypt(String place, ByteBuffer content) {
    try {
      Mac mac = mac(FOR_SEED);
      mac.update((place + "\0").getBytes(UTF_8));
      mac.update(content.duplicate());
      byte[] seed = mac.doFinal();
      ByteBuffer plain = content.duplicate();
      ByteBuffer out = content.limit(content.limit() + OVERHEAD_BYTES).duplicate();
      cipher(Cipher.ENCRYPT_MODE, place, seed).doFinal(plain, out);
      out.put(seed);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every JDK has AES-GCM", impossible);
    }
  }

  /** In place. False if the content was not encrypted with this key for this place. */
  boolean decrypt(String place, ByteBuffer content) {
    if (content.remaining() < OVERHEAD_BYTES) {
      return false;
    }
    byte[] seed = new byte[SEED_BYTES];
    int end = content.limit() - SEED_BYTES;
    content.get(end, seed);
    try {
      cipher(Cipher.DECRYPT_MODE, place, seed)
          .doFinal(content.duplicate().limit(end), content.duplicate());
      content.limit(end - TAG_BYTES);
      return true;
    } catch (AEADBadTagException forged) {
      return false;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every JDK has AES-GCM", impossible);
    }
  }

  private Cipher cipher(int mode, String place, byte[] seed) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, new SecretKeySpec(mac(FOR_KEY).doFinal(seed), "AES"), NONCE);
    cipher.updateAAD(place.getBytes(UTF_8));
    return cipher;
  }

  private Mac mac(byte use) throws GeneralSecurityException {
    Mac mac = Mac.getInstance(HMAC);
    mac.init(key);
    mac.update(use);
    return mac;
  }
}
