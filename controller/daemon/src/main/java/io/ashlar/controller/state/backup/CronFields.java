package io.ashlar.controller.state.backup;

import static io.ashlar.model.Invariants.require;
import static java.util.Objects.requireNonNullElse;

import com.google.common.base.Splitter;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A five-field cron expression. A time that daylight saving skips runs late, and one that it
 * repeats runs once.
 */
final class CronFields implements Cron {
  private static final Pattern TERM =
      Pattern.compile("(?:[*?]|\\+?(\\w+)(?:-\\+?(\\w+))?)(?:/\\+?0*([1-9][0-9]{0,8}))?");

  /** February 29 can be eight years away. */
  private static final int YEARS_MAX = 9;

  private final String text;
  private final ZoneId zone;
  private final BitSet minutes;
  private final BitSet hours;
  private final BitSet days;
  private final BitSet months;
  private final BitSet weekdays;

  /** If both kinds of day are restricted, either one matches. */
  private final boolean eitherDay;

  CronFields(String text, ZoneId zone) {
    this.text = text;
    this.zone = zone;
    String[] fields = text.split("\\s+");
    expect(fields.length == 5, "it needs five fields");
    minutes = field(fields[0], 0, 59, "");
    hours = field(fields[1], 0, 23, "");
    days = field(fields[2], 1, 31, "");
    months = field(fields[3], 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec");
    weekdays = field(fields[4], 0, 7, "sun mon tue wed thu fri sat");
    eitherDay = isRestricted(fields[2]) && isRestricted(fields[4]);
  }

  private static boolean isRestricted(String days) {
    return !days.startsWith("*") && !(days.contains("?") && CronText.hasStar(days));
  }

  private BitSet field(String field, int min, int max, String names) {
    BitSet values = new BitSet();
    for (String term : Splitter.on(',').omitEmptyStrings().split(field)) {
      Matcher parts = TERM.matcher(term);
      expect(parts.matches(), "cannot parse '" + term + "'");
      int from = parts.group(1) == null ? min : value(parts.group(1), min, names);
      int openEnd = parts.group(1) == null || parts.group(3) != null ? max : from;
      int to = parts.group(2) == null ? openEnd : value(parts.group(2), min, names);
      expect(
          min <= from && from <= to && to <= max,
          "'%s' is not within %d-%d".formatted(term, min, max));
      int step = Integer.parseInt(requireNonNullElse(parts.group(3), "1"));
      for (int value = from; value <= to; value += step) {
        values.set(value);
      }
    }
    expect(!values.isEmpty(), "cannot parse '" + field + "'");
    return values;
  }

  private static int value(String word, int min, String names) {
    return word.matches("0*[0-9]{1,2}")
        ? Integer.parseInt(word)
        : min + List.of(names.split(" ")).indexOf(word);
  }

  private void expect(boolean condition, String otherwise) {
    require(
        condition,
        "invalid cron '%s': %s. Examples: '30 2 * * *', @hourly, '@every 10m'",
        text,
        otherwise);
  }

  @Override
  public long nextMillis(long afterMillis) {
    LocalDateTime time =
        LocalDateTime.ofInstant(Instant.ofEpochMilli(afterMillis), zone)
            .truncatedTo(ChronoUnit.MINUTES);
    int lastYear = time.getYear() + YEARS_MAX;
    while (true) {
      expect(time.getYear() <= lastYear, "no date matches");
      if (!matchesDay(time)) {
        time = time.truncatedTo(ChronoUnit.DAYS).plusDays(1);
      } else if (!hours.get(time.getHour())) {
        time = time.truncatedTo(ChronoUnit.HOURS).plusHours(1);
      } else if (!minutes.get(time.getMinute()) || millis(time) <= afterMillis) {
        time = time.plusMinutes(1);
      } else {
        return millis(time);
      }
    }
  }

  private long millis(LocalDateTime time) {
    return time.atZone(zone).toInstant().toEpochMilli();
  }

  private boolean matchesDay(LocalDateTime time) {
    int number = time.getDayOfWeek().getValue();
    boolean weekday = weekdays.get(number) || weekdays.get(number % 7);
    boolean day = days.get(time.getDayOfMonth());
    return months.get(time.getMonthValue()) && (eitherDay ? day || weekday : day && weekday);
  }
}
