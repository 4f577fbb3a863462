package io.ashlar.controller.backup;

import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A schedule's snapshots and backups are named after it and the time at which the run was due. */
final class RunNames {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Pattern SUFFIX =
      Pattern.compile("-([0-9]{8}-[0-9]{6})(-[0-9a-f]{8}|@vol-.*)");

  private RunNames() {}

  static String of(String schedule, long dueMillis) {
    return schedule + "-" + STAMP.format(Instant.ofEpochMilli(dueMillis));
  }

  /** The same for all members of a group. Empty if the name is not of this schedule. */
  static Optional<Instant> due(String schedule, String name) {
    if (!name.startsWith(schedule)) {
      return Optional.empty();
    }
    Matcher suffix = SUFFIX.matcher(name.substring(schedule.length()));
    try {
      return suffix.matches()
          ? Optional.of(STAMP.parse(suffix.group(1), Instant::from))
          : Optional.empty();
    } catch (DateTimeParseException noDate) {
      return Optional.empty();
    }
  }

  static Stream<VolumeSnapshot> snapshotsOf(String schedule, VolumeRecord volume) {
    return volume.snapshots().all().stream()
        .filter(it -> !it.hidden() && due(schedule, it.name()).isPresent());
  }
}
