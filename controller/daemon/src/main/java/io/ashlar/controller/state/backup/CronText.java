package io.ashlar.controller.state.backup;

import static com.google.common.base.Preconditions.checkArgument;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The spellings of robfig/cron, which Kubernetes and Velero use, beyond those of crontab(5). Pure.
 */
final class CronText {

  private static final Pattern ZONE = Pattern.compile("(?:CRON_)?TZ=(\\S*) +(.*)", Pattern.DOTALL);
  private static final Pattern AMOUNT =
      Pattern.compile("([0-9]{1,12}(?:\\.[0-9]{0,12})?|\\.[0-9]{1,12})(ns|us|µs|μs|ms|s|m|h)");
  private static final Pattern STAR = Pattern.compile("[*?](/\\+?0*1)?");
  private static final Pattern OPEN_WEEKDAYS = Pattern.compile("(?i)([0-6]|[a-z]{3})(/[0-9]+)");

  /** That of a Go duration. */
  private static final long INTERVAL_SECONDS_MAX = Long.MAX_VALUE / 1_000_000_000;

  private CronText() {}

  /** The zone of a {@code CRON_TZ=} or {@code TZ=} prefix, if there is one. */
  static Optional<String> zone(String text) {
    Matcher prefixed = ZONE.matcher(text.strip());
    return prefixed.matches()
        ? Optional.of(prefixed.group(1).isEmpty() ? "UTC" : prefixed.group(1))
        : Optional.empty();
  }

  static String withoutZone(String text) {
    Matcher prefixed = ZONE.matcher(text.strip());
    return prefixed.matches() ? prefixed.group(2) : text.strip();
  }

  /** A Go duration such as 1h30m, in whole seconds and at least one. */
  static long intervalSeconds(String duration) {
    Matcher amount = AMOUNT.matcher(duration);
    BigDecimal seconds = BigDecimal.ZERO;
    int end = duration.startsWith("+") ? 1 : 0;
    while (amount.region(end, duration.length()).lookingAt()) {
      String unit =
          switch (amount.group(2)) {
            case "h" -> "3600";
            case "m" -> "60";
            case "s" -> "1";
            case "ms" -> "1e-3";
            case "ns" -> "1e-9";
            default -> "1e-6";
          };
      seconds = seconds.add(new BigDecimal(amount.group(1)).multiply(new BigDecimal(unit)));
      end = amount.end();
    }
    checkArgument(
        end == duration.length()
            && seconds.signum() > 0
            && seconds.compareTo(BigDecimal.valueOf(INTERVAL_SECONDS_MAX)) <= 0,
        "invalid cron '@every %s': it needs a positive duration, such as 10m or 1h30m",
        duration);
    return Math.max(1, seconds.longValue());
  }

  /** See {@link Cron#portable}. */
  static String portable(String text) {
    String rest = withoutZone(text);
    String[] fields = rest.split("\\s+", -1);
    if (fields.length != 5) {
      return text;
    }
    String days = fields[2];
    String weekdays = fields[4];
    fields[2] = dayField(days, weekdays, "1-31");
    // For crontab(5), an open range of weekdays ends with a second Sunday.
    fields[4] =
        Stream.of(dayField(weekdays, days, "0-6").split(",", -1))
            .map(term -> OPEN_WEEKDAYS.matcher(term).matches() ? term.replace("/", "-6/") : term)
            .collect(Collectors.joining(","));
    if (fields[2].equals(days) && fields[4].equals(weekdays)) {
      return text;
    }
    return text.substring(0, text.lastIndexOf(rest)) + String.join(" ", fields);
  }

  /**
   * crontab(5) takes a field that starts with a star as unrestricted; robfig/cron one that has it
   * without a step.
   */
  private static String dayField(String field, String other, String range) {
    if (hasStar(field)) {
      return field.contains(",") ? "*" : field;
    }
    return field.startsWith("*/") && !hasStar(other) ? range + field.substring(1) : field;
  }

  static boolean hasStar(String field) {
    return Stream.of(field.split(",", -1)).anyMatch(STAR.asMatchPredicate());
  }
}
