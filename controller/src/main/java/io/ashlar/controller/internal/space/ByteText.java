package io.ashlar.controller.internal.space;

import java.util.Locale;

/** Amounts of space in messages. */
public final class ByteText {
  private static final String[] UNITS = {"GiB", "TiB", "PiB"};

  private ByteText() {}

  /** Rounded up, so that providing the stated amount is enough. */
  public static String of(long bytes) {
    if (bytes < 1L << 30) {
      return Math.ceilDiv(Math.max(0, bytes), 1L << 20) + " MiB";
    }
    int unit =
        Math.min(UNITS.length - 1, (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10 - 3);
    double amount = (double) bytes / (1L << (30 + 10 * unit));
    return String.format(Locale.ROOT, "%.1f %s", Math.ceil(amount * 10) / 10, UNITS[unit]);
  }
}
