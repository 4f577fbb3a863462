package io.ashlar.codec;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.block.BlockSeal;
import io.ashlar.block.Codec;
import io.ashlar.model.Version;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Encrypts single blocks with AES-256-GCM (NIST SP 800-38D) and checks and decrypts them. Why no
 * key meets a nonce twice is argued in docs/guides/encryption.md: the nonce is the block's version,
 * and the key is one of this coordinator instance and this epoch.
 *
 * <p>Works in arrays of its own, because the JDK allocates and copies more for direct buffers.
 * Belongs to one thread.
 */
public final class BlockCipher {
  /** Keys of blocks that are kept derived; to derive one takes longer than to decrypt a block. */
  static final int KEYS_MAX = 512;

  private static final String TRANSFORMATION = "AES/GCM/NoPadding";
  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;

  /** The key of some blocks, and their volume's id, which goes into what is authenticated. */
  private record Derived(int keyId, int epoch, SecretKey key, byte[] origin) {}

  private final VolumeKey volume;
  private final int keyId;
  private final Cipher encryptor;
  private final Cipher decryptor;

  /** The least recently used one goes first. */
  private final Map<Long, Derived> keys =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Derived> eldest) {
          return size() > KEYS_MAX;
        }
      };

  /** Most blocks are of the same key as the one before. */
  private Derived last;

  private final byte[] input = new byte[BLOCK_BYTES + TAG_BYTES];
  private final byte[] output = new byte[BLOCK_BYTES + TAG_BYTES];
  private final ByteBuffer result = ByteBuffer.wrap(output);

  /**
   * @param instance number of the coordinator instance, random: its upper half becomes the salt of
   *     the keys that it encrypts with, and their id in the seals
   */
  public BlockCipher(VolumeKey volume, long instance) {
    this.volume = volume;
    this.keyId = keyIdOf(instance);
    try {
      this.encryptor = Cipher.getInstance(TRANSFORMATION);
      this.decryptor = Cipher.getInstance(TRANSFORMATION);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no " + TRANSFORMATION, e);
    }
  }

  /** 0 is the id of no key. */
  static int keyIdOf(long instance) {
    int upper = (int) (instance >>> Integer.SIZE);
    return upper == 0 ? 1 : upper;
  }

  /** Holds what {@link #encrypt} made, and nothing after the next call of any method. */
  ByteBuffer encrypted() {
    return result;
  }

  /**
   * Encrypts what is to be stored of a block into {@link #encrypted}, as long as it was before. No
   * version may come twice.
   *
   * @param codec how it was made smaller
   */
  BlockSeal encrypt(long block, long version, Codec codec, ByteBuffer from, int at, int length) {
    Derived key = key(keyId, Version.epoch(version));
    from.get(at, input, 0, length);
    try {
      start(encryptor, Cipher.ENCRYPT_MODE, key, block, version, codec, length);
      encryptor.doFinal(input, 0, length, output, 0);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("block " + block + " cannot be encrypted", e);
    }
    return new BlockSeal(
        codec, length, keyId, result.getLong(length), result.getLong(length + Long.BYTES));
  }

  /**
   * Decrypts the stored bytes of a block.
   *
   * @return them, from index 0, until the next call of any method; null if they, or anything that
   *     is said about them, are not what was encrypted
   */
  ByteBuffer decrypt(long block, long version, BlockSeal seal, ByteBuffer stored, int from) {
    Derived key = key(seal.keyId(), Version.epoch(version));
    int length = seal.storedBytes();
    stored.get(from, input, 0, length);
    ByteBuffer.wrap(input).putLong(length, seal.tagHigh()).putLong(length + 8, seal.tagLow());
    try {
      start(decryptor, Cipher.DECRYPT_MODE, key, block, version, seal.codec(), length);
      decryptor.doFinal(input, 0, length + TAG_BYTES, output, 0);
      return result;
    } catch (AEADBadTagException e) {
      return null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("block " + block + " cannot be decrypted", e);
    }
  }

  private static void start(
      Cipher cipher, int mode, Derived key, long block, long version, Codec codec, int length)
      throws GeneralSecurityException {
    byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(version).array();
    cipher.init(mode, key.key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    cipher.updateAAD(
        ByteBuffer.allocate(2 * Long.BYTES + 1 + Short.BYTES + key.origin.length)
            .putLong(block)
            .putLong(version)
            .put((byte) codec.code())
            .putShort((short) length)
            .put(key.origin)
            .array());
  }

  private Derived key(int ofKeyId, int epoch) {
    if (last == null || last.keyId != ofKeyId || last.epoch != epoch) {
      long name = (long) ofKeyId << Integer.SIZE | epoch;
      last = keys.computeIfAbsent(name, any -> derive(ofKeyId, epoch));
    }
    return last;
  }

  private Derived derive(int ofKeyId, int epoch) {
    String origin = volume.origin(epoch).value();
    return new Derived(
        ofKeyId,
        epoch,
        volume.data().ofBlocks(ofKeyId, epoch, origin),
        origin.getBytes(StandardCharsets.US_ASCII));
  }
}
