package io.ashlar.controller.platform;

import java.util.Optional;

/**
 * How full a file system is.
 *
 * @param availableBytes to an unprivileged user
 */
public record FileSystemUse(long usedBytes, long availableBytes, long usedInodes, long freeInodes) {
  private static final int FULL_PERCENT = 98;

  /** What it has run out of, or nearly, as the predicate of a sentence. */
  public Optional<String> shortage() {
    // Space comes first, since XFS makes its inodes from free space.
    if (percent(usedBytes, availableBytes) >= FULL_PERCENT && availableBytes < 1L << 30) {
      return Optional.of("is out of space, with %d KiB free".formatted(availableBytes >> 10));
    }
    if (percent(usedInodes, freeInodes) >= FULL_PERCENT && freeInodes < 10_000) {
      return Optional.of(
          "is out of inodes, with %d of %d free".formatted(freeInodes, usedInodes + freeInodes));
    }
    return Optional.empty();
  }

  /** Of its space as {@code df} shows it, or of its inodes if that is more. */
  public double percent() {
    return Math.max(percent(usedBytes, availableBytes), percent(usedInodes, freeInodes));
  }

  private static double percent(long used, long free) {
    return used == 0 ? 0 : 100.0 * used / (used + free);
  }
}
