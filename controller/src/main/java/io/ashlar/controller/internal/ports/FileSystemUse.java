package io.ashlar.controller.internal.ports;

/**
 * How full a file system is.
 *
 * @param availableBytes to an unprivileged user
 */
public record FileSystemUse(long usedBytes, long availableBytes, long usedInodes, long freeInodes) {
  /** Of its space as {@code df} shows it, or of its inodes if that is more. */
  public double percent() {
    return Math.max(percent(usedBytes, availableBytes), percent(usedInodes, freeInodes));
  }

  private static double percent(long used, long free) {
    return used == 0 ? 0 : 100.0 * used / (used + free);
  }
}
