package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;

/** Sizes for people. */
final class Sizes {
  private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB"};

  private Sizes() {}

  /** With three digits at least that count: {@code 64 MiB}, {@code 1.50 GiB}. */
  static String text(long bytes) {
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
  static String text(JsonNode bytes) {
    return bytes.isNumber() ? text(bytes.asLong()) : "-";
  }
}
