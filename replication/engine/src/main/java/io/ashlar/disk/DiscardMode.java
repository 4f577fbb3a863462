package io.ashlar.disk;

import java.util.Locale;

/** Which disks get discards for their free segments. */
public enum DiscardMode {
  NONE,
  DEVICES,
  /** Also files. A hole gives up its allocation, so a full host file system can fail the disk. */
  ALL;

  public boolean covers(boolean device) {
    return this == ALL || (this == DEVICES && device);
  }

  public static DiscardMode parse(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "none", "off", "false" -> NONE;
      case "devices" -> DEVICES;
      case "all" -> ALL;
      default ->
          throw new IllegalArgumentException(
              "Invalid --discard '%s'. Use devices, all or none.".formatted(text));
    };
  }
}
