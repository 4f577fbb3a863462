package io.ashlar.node.frontend;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A Linux version, for behaviour that the kernel has no feature flag for. */
public record KernelVersion(int major, int minor) {
  private static final Pattern RELEASE = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})");

  public static KernelVersion running() {
    return parse(System.getProperty("os.version"));
  }

  /** Parses the output of "uname -r". An unknown format counts as older than any version. */
  static KernelVersion parse(String release) {
    Matcher match = RELEASE.matcher(release);
    return match.lookingAt()
        ? new KernelVersion(Integer.parseInt(match.group(1)), Integer.parseInt(match.group(2)))
        : new KernelVersion(0, 0);
  }

  public boolean isAtLeast(int otherMajor, int otherMinor) {
    return major > otherMajor || (major == otherMajor && minor >= otherMinor);
  }
}
