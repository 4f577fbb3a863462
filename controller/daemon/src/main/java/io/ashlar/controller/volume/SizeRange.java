package io.ashlar.controller.volume;

import io.ashlar.model.Blocks;

/**
 * The sizes that a caller accepts.
 *
 * @param requiredBytes 0 for no minimum
 * @param limitBytes 0 for no maximum
 */
public record SizeRange(long requiredBytes, long limitBytes) {
  /** The default size, or that of the source. */
  public static final SizeRange ANY = new SizeRange(0, 0);

  public static SizeRange atLeast(long bytes) {
    return new SizeRange(bytes, 0);
  }

  /**
   * This size, up to the rounding of all sizes. One above the maximum is refused when it is used.
   */
  public static SizeRange exactly(long bytes) {
    return bytes > Blocks.VOLUME_BYTES_MAX
        ? atLeast(bytes)
        : new SizeRange(bytes, Sizes.roundUp(bytes, Sizes.UNIT));
  }

  /** With a minimum of at least {@code bytes}. */
  public SizeRange raisedTo(long bytes) {
    return new SizeRange(Math.max(requiredBytes, bytes), limitBytes);
  }

  public boolean contains(long bytes) {
    return bytes >= requiredBytes && (limitBytes == 0 || bytes <= limitBytes);
  }
}
