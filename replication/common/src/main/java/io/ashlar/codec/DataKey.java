package io.ashlar.codec;

import static io.ashlar.model.Invariants.require;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The secret of an encrypted volume, 256 random bits, from which the keys of its blocks are
 * derived. It is in the memory of whoever attaches the volume and nowhere else; what is stored of
 * it is wrapped (io.ashlar.keys). It never shows in a text. Immutable.
 */
public final class DataKey {
  public static final int BYTES = 32;

  private static final String KDF_NAME = "HKDF-SHA256";
  private static final String CIPHER = "AES";
  private static final String OF_BLOCKS = "ashlar block 1";
  private static final String OF_CHECK = "ashlar check 1";
  private static final String OF_LINKS = "ashlar links 1";
  private static final String OF_STORE = "ashlar store 1";
  private static final int CHECK_BYTES = 8;

  private final byte[] secret;

  /**
   * @param secret is copied
   */
  public DataKey(byte[] secret) {
    require(secret.length == BYTES, "a data key of %s bytes, want %s", secret.length, BYTES);
    this.secret = secret.clone();
  }

  /** A copy, for those that wrap it or keep it in memory for a later process. */
  public byte[] secret() {
    return secret.clone();
  }

  /**
   * Tells whether a key is the right one, as 16 hex digits, and nothing else about it: it is
   * derived like a key of blocks, for no other use.
   */
  public String check() {
    return HexFormat.of().formatHex(derived(new byte[0], info(OF_CHECK, 0, ""), CHECK_BYTES));
  }

  /**
   * The AES-256 key of the blocks that one coordinator instance wrote in one epoch (RFC 5869).
   *
   * @param salt of the instance
   * @param origin volume that the blocks were written to
   */
  SecretKey ofBlocks(int salt, int epoch, String origin) {
    byte[] salted = ByteBuffer.allocate(Integer.BYTES).putInt(salt).array();
    try {
      return kdf()
          .deriveKey(
              CIPHER,
              HKDFParameterSpec.ofExtract()
                  .addIKM(secret)
                  .addSalt(salted)
                  .thenExpand(info(OF_BLOCKS, epoch, origin), BYTES));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("no key can be derived: " + e.getMessage(), e);
    }
  }

  /** The AES-256 key of one connection that forwards the volume's requests. */
  public SecretKey ofConnection(long openerSalt, long acceptorSalt) {
    byte[] salt =
        ByteBuffer.allocate(2 * Long.BYTES).putLong(openerSalt).putLong(acceptorSalt).array();
    return new SecretKeySpec(derived(salt, info(OF_LINKS, 0, ""), BYTES), CIPHER);
  }

  /** The key of a backup repository. It reveals nothing of this one. */
  public DataKey ofRepository() {
    return new DataKey(derived(new byte[0], info(OF_STORE, 0, ""), BYTES));
  }

  private byte[] derived(byte[] salt, byte[] info, int lengthBytes) {
    try {
      return kdf()
          .deriveData(
              HKDFParameterSpec.ofExtract()
                  .addIKM(secret)
                  .addSalt(salt)
                  .thenExpand(info, lengthBytes));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("no key can be derived: " + e.getMessage(), e);
    }
  }

  private static KDF kdf() throws GeneralSecurityException {
    return KDF.getInstance(KDF_NAME);
  }

  /** All labels are of one length, so that no two of these are equal. */
  private static byte[] info(String label, int epoch, String origin) {
    byte[] use = label.getBytes(StandardCharsets.US_ASCII);
    byte[] volume = origin.getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(use.length + Integer.BYTES + volume.length)
        .put(use)
        .putInt(epoch)
        .put(volume)
        .array();
  }

  @Override
  public String toString() {
    return "data key";
  }
}
