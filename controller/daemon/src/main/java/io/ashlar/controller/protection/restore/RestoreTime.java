package io.ashlar.controller.protection.restore;

import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.protection.rewind.RewindPoints;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the time that a user wants data from, in the user's time zone. Pure. */
public final class RestoreTime {
  private static final Pattern LOCAL =
      Pattern.compile(
          "(?:(\\d{4}-\\d\\d-\\d\\d)[ t]|([a-z]+) (?:at )?)?(\\d{1,2}):(\\d\\d)(?::(\\d\\d))?");

  private RestoreTime() {}

  /**
   * Empty if the text is no time, so that it may be the name of a snapshot or a backup.
   *
   * @throws RefusedException if it is ambiguous, impossible or in the future
   */
  public static Optional<Instant> parse(String text, ZoneId zone, Instant now) {
    if (RewindPoints.isAge(text) || RewindPoints.timestamp(text).isPresent()) {
      return Optional.of(RewindPoints.requireTime(text, now));
    }
    Matcher parts = LOCAL.matcher(text.strip().toLowerCase(Locale.ROOT).replaceAll("\\s+", " "));
    if (!parts.matches()) {
      return Optional.empty();
    }
    LocalDateTime local;
    try {
      LocalTime time =
          LocalTime.of(
              Integer.parseInt(parts.group(3)),
              Integer.parseInt(parts.group(4)),
              Integer.parseInt(Objects.toString(parts.group(5), "0")));
      local =
          parts.group(1) != null
              ? LocalDate.parse(parts.group(1)).atTime(time)
              : onDay(
                  Objects.toString(parts.group(2), "today"),
                  time,
                  LocalDateTime.ofInstant(now, zone));
    } catch (DateTimeException impossible) {
      throw Checks.invalid("'%s' is not a possible time: %s", text, impossible.getMessage());
    }
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
    if (offsets.size() != 1) {
      throw Checks.invalid(
          "%s occurs %s in %s, because the clocks changed: add an offset, as in %s",
          local,
          offsets.isEmpty() ? "never" : "twice",
          zone,
          local.atZone(zone).toOffsetDateTime());
    }
    return Optional.of(
        RewindPoints.requireTime(local.toInstant(offsets.getFirst()).toString(), now));
  }

  private static LocalDateTime onDay(String day, LocalTime time, LocalDateTime now) {
    LocalDate today = now.toLocalDate();
    if (day.equals("today")) {
      return today.atTime(time);
    }
    if (day.equals("yesterday")) {
      return today.minusDays(1).atTime(time);
    }
    DayOfWeek weekday =
        Stream.of(DayOfWeek.values())
            .filter(it -> day.length() >= 3 && it.name().toLowerCase(Locale.ROOT).startsWith(day))
            .findFirst()
            .orElseThrow(() -> Checks.invalid("'%s' is not today, yesterday or a weekday", day));
    LocalDate previous = today.with(TemporalAdjusters.previous(weekday));
    if (today.getDayOfWeek() == weekday && time.isBefore(now.toLocalTime())) {
      throw Checks.invalid(
          "'%s %s' could be today or a week ago: say 'today %s' or '%s %s'",
          day, time, time, previous, time);
    }
    return previous.atTime(time);
  }
}
