package io.ashlar.disk;

import java.io.IOException;

/** Decides how far a pool file grows. The methods with a size block, on an I/O thread. */
public interface FileSizePolicy {
  /** The file is extended to at least this size; 0 leaves it as it is. */
  long minBytes();

  /** Whether the file also grows as it fills. */
  boolean growsOnDemand();

  /** The size that a file of this size could reach on demand now. */
  long limitBytes(long fileBytes) throws IOException;

  /** A file that grows only to this size, or when an administrator enlarges it. */
  record Fixed(long minBytes) implements FileSizePolicy {
    @Override
    public boolean growsOnDemand() {
      return false;
    }

    @Override
    public long limitBytes(long fileBytes) {
      return fileBytes;
    }
  }
}
