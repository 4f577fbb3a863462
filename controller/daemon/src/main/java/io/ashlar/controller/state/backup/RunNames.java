package io.ashlar.controller.state.backup;

import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A schedule's snapshots and backups are named after it and the time at which the run was due. */
public final class RunNames {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Pattern SUFFIX =
      Pattern.compile("-([0-9]{8}-[0-9]{6})(-[0-9a-f]{8}|@vol-.*)");

  private RunNames() {}

  public static String of(String schedule, long dueMillis) {
    return schedule + "-" + STAMP.format(Instant.ofEpochMilli(dueMillis));
  }

  /** The same for all members of a group. Empty if the name is not of this schedule. */
  public static Optional<Instant> due(String schedule, String name) {
    if (!name.startsWith(schedule)) {
      return Optional.empty();
    }
    Matcher suffix = SUFFIX.matcher(name.substring(schedule.length()));
    try {
      return suffix.matches() ? Optional.of(instant(suffix.group(1))) : Optional.empty();
    } catch (DateTimeException noDate) {
      return Optional.empty();
    }
  }

  /** Retention parses every snapshot's name, for which a formatter is too slow. */
  private static Instant instant(String stamp) {
    return LocalDateTime.of(
            Integer.parseInt(stamp, 0, 4, 10),
            Integer.parseInt(stamp, 4, 6, 10),
            Integer.parseInt(stamp, 6, 8, 10),
            Integer.parseInt(stamp, 9, 11, 10),
            Integer.parseInt(stamp, 11, 13, 10),
            Integer.parseInt(stamp, 13, 15, 10))
        .toInstant(ZoneOffset.UTC);
  }

  public static Stream<VolumeSnapshot> snapshotsOf(String schedule, VolumeRecord volume) {
    return volume.snapshots().all().stream()
        .filter(it -> !it.hidden() && due(schedule, it.name()).isPresent());
  }
}
