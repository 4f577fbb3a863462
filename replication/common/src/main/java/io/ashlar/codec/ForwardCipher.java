package io.ashlar.codec;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Encrypts the data on one forwarding connection with AES-256-GCM, so that an encrypted volume's
 * plaintext never leaves a node. The key is the connection's own, and the nonce is the request's
 * id, which carries data in only one direction (I20). Belongs to one thread.
 */
public final class ForwardCipher {
  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;

  private final PayloadPool pool;

  /** Both null for an unencrypted volume, whose data passes unchanged. */
  private final SecretKey key;

  private final Cipher cipher;

  public ForwardCipher(
      Optional<VolumeKey> volumeKey, long openerSalt, long acceptorSalt, PayloadPool pool) {
    this.pool = pool;
    this.key = volumeKey.map(it -> it.data().ofConnection(openerSalt, acceptorSalt)).orElse(null);
    try {
      this.cipher = key == null ? null : Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no AES-GCM", e);
    }
  }

  /** Takes the data over. */
  public Payload encrypt(long request, long offsetBytes, Payload data) {
    return key == null
        ? data
        : transform(Cipher.ENCRYPT_MODE, request, offsetBytes, data, data.lengthBytes() + TAG_BYTES)
            .orElseThrow();
  }

  /** Takes the data over. Empty if it is not authentic, or has another length. */
  public Optional<Payload> decrypt(long request, long offsetBytes, long lengthBytes, Payload data) {
    if (lengthBytes == 0 || data.lengthBytes() != lengthBytes + (key == null ? 0 : TAG_BYTES)) {
      data.release();
      return Optional.empty();
    }
    return key == null
        ? Optional.of(data)
        : transform(Cipher.DECRYPT_MODE, request, offsetBytes, data, (int) lengthBytes);
  }

  private Optional<Payload> transform(
      int mode, long request, long offsetBytes, Payload input, int outputBytes) {
    Payload output = pool.lease(outputBytes);
    try {
      byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(request).array();
      cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
      cipher.updateAAD(ByteBuffer.allocate(Long.BYTES).putLong(offsetBytes).array());
      cipher.doFinal(input.view(), output.view());
      return Optional.of(output);
    } catch (AEADBadTagException forged) {
      output.release();
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM failed", e);
    } finally {
      input.release();
    }
  }
}
