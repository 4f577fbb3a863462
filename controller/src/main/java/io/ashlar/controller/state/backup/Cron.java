package io.ashlar.controller.state.backup;

import static io.ashlar.model.Invariants.require;

import java.time.Duration;
import java.time.ZoneId;
import java.util.Locale;

/**
 * The times of a schedule: five crontab(5) fields, a macro such as {@code @daily}, or {@code @every
 * 10m}.
 */
@FunctionalInterface
public interface Cron {
  /** The first time strictly after this one. */
  long nextMillis(long afterMillis);

  static Cron parse(String text, String zone) {
    require(
        zone.equals("UTC")
            || ZoneId.getAvailableZoneIds().contains(zone)
            || zone.matches("[-+](0[0-9]|1[0-4])(:[0-5][0-9]){1,2}"),
        "unknown time zone '%s'. Examples: Europe/Berlin, +02:00",
        zone);
    String lower = text.strip().toLowerCase(Locale.ROOT);
    if (lower.matches("@every [1-9][0-9]{0,5}[smh]")) {
      long period = Duration.parse("PT" + lower.substring("@every ".length())).toMillis();
      return after -> (after / period + 1) * period;
    }
    return new CronFields(
        switch (lower) {
          case "@hourly" -> "0 * * * *";
          case "@daily", "@midnight" -> "0 0 * * *";
          case "@weekly" -> "0 0 * * 0";
          case "@monthly" -> "0 0 1 * *";
          case "@yearly", "@annually" -> "0 0 1 1 *";
          default -> lower;
        },
        ZoneId.of(zone));
  }
}
