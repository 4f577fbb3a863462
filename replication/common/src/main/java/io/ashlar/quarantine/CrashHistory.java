package io.ashlar.quarantine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The parts that have ended a node's daemon. A repeat quarantines a part until the daemon is
 * stopped gracefully, so a restart or an upgrade retries it. Pure.
 *
 * @param crashes the latest of each part, oldest first
 */
public record CrashHistory(List<Crash> crashes) {
  public static final CrashHistory EMPTY = new CrashHistory(List.of());

  /** A rarer crash costs less as a restart than as an outage of the part. */
  public static final Duration REPEAT_WINDOW = Duration.ofMinutes(10);

  public static final int CRASHES_MAX = 256;
  public static final int REASON_CHARS_MAX = 300;

  private static final Pattern LINE =
      Pattern.compile("(COORDINATOR|REPLICA|DISK) (\\S+) (quarantined|suspect) (\\d{1,18}) (.*)");

  /**
   * @param atMillis by the node's wall clock
   * @param reason the exception, and where it was thrown
   */
  public record Crash(Culprit culprit, boolean quarantined, long atMillis, String reason) {
    public Crash {
      atMillis = Math.max(0, atMillis);
      reason = reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX));
      reason = reason.replaceAll("[^ -~]", "?");
    }
  }

  public CrashHistory {
    crashes = List.copyOf(crashes);
  }

  public CrashHistory after(Culprit culprit, Throwable failure, long nowMillis) {
    List<Crash> next = new ArrayList<>();
    boolean repeated = false;
    for (Crash crash : crashes) {
      if (!crash.quarantined && Math.abs(nowMillis - crash.atMillis) > REPEAT_WINDOW.toMillis()) {
        continue;
      }
      if (crash.culprit.equals(culprit)) {
        repeated = true;
      } else {
        next.add(crash);
      }
    }
    next.add(new Crash(culprit, repeated, nowMillis, describe(failure)));
    return new CrashHistory(next.subList(Math.max(0, next.size() - CRASHES_MAX), next.size()));
  }

  /** After a graceful stop. One more crash within the window renews a quarantine. */
  public CrashHistory retried(long nowMillis) {
    return new CrashHistory(
        quarantined().stream()
            .map(crash -> new Crash(crash.culprit, false, nowMillis, crash.reason))
            .toList());
  }

  public List<Crash> quarantined() {
    return crashes.stream().filter(Crash::quarantined).toList();
  }

  public boolean isQuarantined(Culprit culprit) {
    return crashes.stream().anyMatch(crash -> crash.quarantined && crash.culprit.equals(culprit));
  }

  private static String describe(Throwable failure) {
    Throwable cause = Optional.ofNullable(failure.getCause()).orElse(failure);
    String place = "";
    for (StackTraceElement frame : cause.getStackTrace()) {
      if (frame.getClassName().startsWith("io.ashlar.")
          && !frame.getClassName().endsWith(".Invariants")) {
        place = " at %s:%d".formatted(frame.getFileName(), frame.getLineNumber());
        break;
      }
    }
    String message = cause.getMessage() == null ? "" : ": " + cause.getMessage();
    return cause.getClass().getSimpleName() + place + message;
  }

  /** Skips what it cannot read, which at worst costs the daemon two more crashes. */
  public static CrashHistory parse(String text) {
    List<Crash> crashes = new ArrayList<>();
    for (String line : text.lines().limit(CRASHES_MAX).toList()) {
      Matcher fields = LINE.matcher(line);
      if (fields.matches()) {
        crashes.add(
            new Crash(
                new Culprit(Culprit.Kind.valueOf(fields.group(1)), fields.group(2)),
                fields.group(3).equals("quarantined"),
                Long.parseLong(fields.group(4)),
                fields.group(5)));
      }
    }
    return new CrashHistory(crashes);
  }

  public String text() {
    return crashes.stream()
        .map(crash ->
            "%s %s %s %d %s\n"
                .formatted(
                    crash.culprit.kind(),
                    crash.culprit.id(),
                    crash.quarantined ? "quarantined" : "suspect",
                    crash.atMillis,
                    crash.reason))
        .collect(Collectors.joining());
  }
}
