package io.ashlar.cli.internal.view;

import java.util.Locale;
import java.util.Optional;

/** Formats byte counts. */
public final class Sizes {
  private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB"};

  private Sizes() {}

  /** With at least three significant digits, unless exact: {@code 64 MiB}, {@code 1.50 GiB}. */
  public static String text(long bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= 1024 && unit < UNITS.length - 1) {
      value /= 1024;
      unit++;
    }
    String digits =
        value == Math.rint(value)
            ? String.format(Locale.ROOT, "%.0f", value)
            : String.format(Locale.ROOT, value < 10 ? "%.2f" : "%.1f", value);
    return digits + " " + UNITS[unit];
  }

  /** A dash if the size is not known. */
  static String text(Optional<Long> bytes) {
    return bytes.map(Sizes::text).orElse("-");
  }

  /** What is not free, divided into data and reserve. */
  static String used(long totalBytes, long freeBytes, long reservedBytes) {
    return "%s of data, %s reserved for the index"
        .formatted(text(totalBytes - freeBytes - reservedBytes), text(reservedBytes));
  }
}
