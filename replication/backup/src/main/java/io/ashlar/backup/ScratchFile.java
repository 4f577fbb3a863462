package io.ashlar.backup;

import io.ashlar.codec.DataKey;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A temporary file without a name, so that a crash leaves nothing behind. Its content is encrypted
 * with AES-CTR, under a key that is only in memory. Thread-safe.
 */
public final class ScratchFile implements AutoCloseable {
  private static final int AES_BLOCK_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final SecretKeySpec key;
  private final Path directory;
  private final FileChannel file;

  public ScratchFile(Path directory) {
    this.directory = directory;
    byte[] secret = new byte[DataKey.BYTES];
    RANDOM.nextBytes(secret);
    key = new SecretKeySpec(secret, "AES");
    try {
      Path path = Files.createTempFile(directory, "ashlar-", ".scratch");
      file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
      Files.delete(path);
    } catch (IOException failed) {
      throw failure(failed);
    }
  }

  /** For bytes that are written once. */
  public void write(long offset, ByteBuffer content) {
    write(0, offset, content);
  }

  /**
   * @param generation must differ between writes of the same bytes, which would otherwise share
   *     their key stream
   */
  public void write(long generation, long offset, ByteBuffer content) {
    ByteBuffer left = ByteBuffer.allocate(content.remaining());
    crypt(generation, offset, content.slice(), left.duplicate());
    try {
      while (left.hasRemaining()) {
        file.write(left, offset + left.position());
      }
    } catch (IOException failed) {
      throw failure(failed);
    }
  }

  /** Of bytes that were written once. */
  public ByteBuffer read(long offset, ByteBuffer content) {
    return read(0, offset, content);
  }

  /** Fills the buffer from position 0 to its limit, and returns it flipped. */
  public ByteBuffer read(long generation, long offset, ByteBuffer content) {
    try {
      while (content.hasRemaining()) {
        if (file.read(content, offset + content.position()) < 0) {
          throw new EOFException();
        }
      }
    } catch (IOException failed) {
      throw failure(failed);
    }
    content.flip();
    crypt(generation, offset, content.duplicate(), content.duplicate());
    return content;
  }

  private void crypt(long generation, long offset, ByteBuffer from, ByteBuffer to) {
    try {
      Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(
          Cipher.ENCRYPT_MODE,
          key,
          new IvParameterSpec(
              ByteBuffer.allocate(AES_BLOCK_BYTES)
                  .putLong(generation)
                  .putLong(offset / AES_BLOCK_BYTES)
                  .array()));
      var _ = cipher.update(new byte[(int) (offset % AES_BLOCK_BYTES)]);
      cipher.doFinal(from, to);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("OpenJDK has AES-CTR", impossible);
    }
  }

  private BackupException failure(IOException cause) {
    return BackupException.permanent("cannot use scratch space in %s: %s", directory, cause);
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException failed) {
      throw failure(failed);
    }
  }
}
