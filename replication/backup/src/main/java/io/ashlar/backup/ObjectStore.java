package io.ashlar.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A bucket or directory. Reads and listings must reflect every completed write. Thread-safe;
 * failures are {@link BackupException}s.
 */
public interface ObjectStore extends AutoCloseable {
  /**
   * A listed object.
   *
   * @param modified by the storage's clock
   * @param bytes negative if unknown
   * @param revision changes with every write, as an ETag does; empty if unknown
   * @param archived in a storage class that cannot be read without a restore
   */
  record Listed(String key, Instant modified, long bytes, String revision, boolean archived) {

    /** No object is empty. An expected size of 0 is an unknown one. */
    boolean mayHaveSize(long expected) {
      return bytes != 0 && (bytes < 0 || expected == 0 || bytes == expected);
    }

    String name() {
      return key.substring(key.lastIndexOf('/') + 1);
    }
  }

  /** Consumes the content of an object. May be called again after a broken connection. */
  interface Reader<T> {
    T read(InputStream content) throws IOException;
  }

  /** Stores the remaining bytes atomically and durably. Leaves the buffer's position alone. */
  void put(String key, ByteBuffer content);

  /** Empty if there is no such object. */
  <T> Optional<T> get(String key, Reader<T> reader);

  /** Streams the objects whose keys begin with the prefix. The visitor may delete them. */
  void list(String prefix, Consumer<Listed> visitor);

  /** A missing object is no error. */
  void delete(String key);

  /** Whether the storage finds and repairs silent corruption by itself, as object stores do. */
  default boolean verifiesContent() {
    return true;
  }

  @Override
  default void close() {}
}
