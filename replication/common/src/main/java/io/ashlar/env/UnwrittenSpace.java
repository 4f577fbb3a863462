package io.ashlar.env;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * The parts of a pool file that are allocated but have never been written. The first write to such
 * a part changes the file's metadata, so its sync also commits the host's journal.
 */
public interface UnwrittenSpace {
  record Range(long offsetBytes, long lengthBytes) {
    public Range movedBy(long bytes) {
      return new Range(offsetBytes + bytes, lengthBytes);
    }
  }

  /**
   * Finds the first unwritten part of a range, in whole pages. The result is only a hint: that part
   * may hold data. Completes on the loop, never inside the call.
   */
  void findFirst(Range within, Consumer<Optional<Range>> done);
}
