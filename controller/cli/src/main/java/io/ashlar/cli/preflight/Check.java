package io.ashlar.cli.preflight;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The result of one preflight check. */
public record Check(String subject, String name, Result result, String detail, String remedy) {
  /** The names appear in the output. */
  public enum Result {
    ok,
    warning,
    failed
  }

  /** A failure prevents Ashlar from working. */
  static Check required(String subject, String name, boolean passed, String detail, String remedy) {
    return new Check(
        subject, name, passed ? Result.ok : Result.failed, detail, passed ? "" : remedy);
  }

  public static Check advised(
      String subject, String name, boolean passed, String detail, String remedy) {
    return new Check(
        subject, name, passed ? Result.ok : Result.warning, detail, passed ? "" : remedy);
  }

  Check about(String other) {
    return new Check(other, name, result, detail, remedy);
  }

  /** For versions such as {@code 6.8.0-45-generic} or {@code v1.33.1}; false if unparseable. */
  static boolean isAtLeast(String version, int major, int minor) {
    Matcher numbers = Pattern.compile("v?(\\d{1,6})\\.(\\d{1,6})").matcher(version);
    return numbers.lookingAt()
        && Arrays.compare(
                new int[] {Integer.parseInt(numbers.group(1)), Integer.parseInt(numbers.group(2))},
                new int[] {major, minor})
            >= 0;
  }
}
