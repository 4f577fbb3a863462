package io.ashlar.controller.state.backup;

import io.ashlar.model.Durations;
import io.ashlar.model.StoredAs;

/** The part of a schedule that decides what it deletes. A tier that is off is 0. */
public record RetentionRules(
    @StoredAs("target") String target,
    @StoredAs("timeZone") String timeZone,
    @StoredAs("keep") int keep,
    @StoredAs("hourly") int hourly,
    @StoredAs("daily") int daily,
    @StoredAs("weekly") int weekly,
    @StoredAs("monthly") int monthly,
    @StoredAs("expireDeleted") String expireDeleted,
    @StoredAs("skipUnchanged") boolean skipUnchanged,
    @StoredAs("drill") String drill) {
  /** Of a valid spec. */
  public static RetentionRules of(ScheduleSpec spec) {
    return new RetentionRules(
        spec.target(),
        spec.timeZone(),
        spec.keep(),
        spec.keepHourly().orElse(0),
        spec.keepDaily().orElse(0),
        spec.keepWeekly().orElse(0),
        spec.keepMonthly().orElse(0),
        spec.expireDeleted().orElse(""),
        spec.skipUnchanged().isPresent(),
        spec.drill().orElse(""));
  }

  /** Whether these keep at least what the others keep. */
  boolean cover(RetentionRules other) {
    return target.equals(other.target)
        && timeZone.equals(other.timeZone)
        && keep >= other.keep
        && hourly >= other.hourly
        && daily >= other.daily
        && weekly >= other.weekly
        && monthly >= other.monthly
        && keepDeletedMillis() >= other.keepDeletedMillis()
        && (other.skipUnchanged || !skipUnchanged)
        && (other.drill.isEmpty() || !drill.isEmpty());
  }

  private long keepDeletedMillis() {
    return expireDeleted.isEmpty() ? Long.MAX_VALUE : Durations.parse(expireDeleted).toMillis();
  }

  /** As options of {@code ashlar schedule set}. */
  public String options() {
    return (option("target", target)
            + option("time-zone", timeZone)
            + option("keep", keep)
            + option("keep-hourly", hourly)
            + option("keep-daily", daily)
            + option("keep-weekly", weekly)
            + option("keep-monthly", monthly)
            + option("expire-deleted", expireDeleted)
            + option("drill", drill)
            + (skipUnchanged ? " --skip-unchanged" : ""))
        .strip();
  }

  private static String option(String name, Object value) {
    return value.equals(0) || value.equals("") ? "" : " --" + name + " " + value;
  }
}
