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
  /** A listed object; the time is the storage's. */
  record Listed(String key, Instant modified) {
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

  @Override
  default void close() {}
}
