package io.ashlar.node.frontend.driver;

import io.ashlar.model.VolumeId;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies one device of an attachment.
 *
 * @param token random, and stored in the kernel's device: indexes are reused
 */
public record DeviceId(VolumeId volume, long generation, long token) {
  private static final Pattern FORMAT = Pattern.compile("([^@]+)@(\\d+)@([0-9a-f]{16})");

  /** The inverse of {@link #toString}; empty for any other text. */
  public static Optional<DeviceId> parse(String text) {
    Matcher match = FORMAT.matcher(text);
    if (!match.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new DeviceId(
              new VolumeId(match.group(1)),
              Long.parseLong(match.group(2)),
              HexFormat.fromHexDigitsToLong(match.group(3))));
    } catch (IllegalArgumentException foreign) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return volume + "@" + generation + "@" + HexFormat.of().toHexDigits(token);
  }
}
