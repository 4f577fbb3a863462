package io.ashlar.controller.internal.volume;

import io.ashlar.controller.internal.request.Checks;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.internal.RecoveredSnapshots;
import io.ashlar.model.Durations;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Finds the snapshot that a user means by a name or a time. Pure. */
final class RewindPoints {
  private static final Map<String, String> UNITS =
      Map.of("(seconds?|secs?)", "s", "(minutes?|mins?)", "m", "(hours?|hrs?)", "h", "days?", "d");

  private RewindPoints() {}

  /** A snapshot's name or id takes precedence; a time selects the newest snapshot up to then. */
  static VolumeSnapshot resolve(VolumeRecord volume, String text, Instant now) {
    List<VolumeSnapshot> taken =
        volume.snapshots().all().stream()
            .filter(it -> !it.hidden() && SnapshotChanges.isTaken(volume, it))
            .toList();
    Optional<VolumeSnapshot> named =
        taken.stream()
            .filter(
                it ->
                    it.name().equals(text) || SnapshotIds.of(volume.id(), it.number()).equals(text))
            .findFirst();
    if (named.isPresent()) {
      return named.get();
    }
    Instant time =
        time(text, now)
            .orElseThrow(
                () ->
                    Checks.invalid(
                        "'%s' is neither a snapshot of this volume nor a time such as '10m ago' or"
                            + " 2026-03-01T14:30:00Z, with its zone",
                        text));
    if (time.isAfter(now)) {
      throw Checks.invalid("%s is in the future: check the time zone", time);
    }
    // A recovered snapshot has the time of the recovery, and older content.
    List<VolumeSnapshot> dated =
        taken.stream()
            .filter(it -> !RecoveredSnapshots.isRecovered(it))
            .sorted(Comparator.comparingLong(VolumeSnapshot::createdMillis))
            .toList();
    return dated.reversed().stream()
        .filter(it -> it.createdMillis() <= time.toEpochMilli())
        .findFirst()
        .orElseThrow(
            () ->
                new RefusedException(
                    RefusedException.Kind.WRONG_STATE,
                    "the volume has no snapshot from %s or earlier: %s",
                    time.truncatedTo(ChronoUnit.SECONDS),
                    dated.isEmpty()
                        ? "take snapshots regularly with 'ashlar schedule set'"
                        : "its oldest is from " + created(dated.getFirst())));
  }

  private static Instant created(VolumeSnapshot snapshot) {
    return Instant.ofEpochMilli(snapshot.createdMillis());
  }

  static Optional<Instant> time(String text, Instant now) {
    String age = text.strip().toLowerCase(Locale.ROOT).replaceFirst("ago$", "").replace(" ", "");
    for (Map.Entry<String, String> unit : UNITS.entrySet()) {
      age = age.replaceAll("(?<=[0-9])" + unit.getKey() + "(?![a-z])", unit.getValue());
    }
    try {
      return Optional.of(now.minus(Durations.parse(age)));
    } catch (IllegalArgumentException notAnAge) {
      return timestamp(text);
    }
  }

  private static Optional<Instant> timestamp(String text) {
    String iso =
        text.strip()
            .toUpperCase(Locale.ROOT)
            .replaceFirst(" ?UTC$", "Z")
            .replaceFirst(" ", "T")
            .replace(" ", "");
    try {
      return Optional.of(OffsetDateTime.parse(iso).toInstant());
    } catch (DateTimeParseException invalid) {
      return Optional.empty();
    }
  }
}
