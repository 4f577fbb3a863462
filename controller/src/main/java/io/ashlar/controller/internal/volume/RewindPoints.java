package io.ashlar.controller.internal.volume;

import io.ashlar.controller.internal.history.Branch;
import io.ashlar.controller.internal.history.ClaimHistory;
import io.ashlar.controller.internal.history.RestorePoint;
import io.ashlar.controller.internal.request.Checks;
import io.ashlar.controller.internal.snapshot.TakenSnapshot;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Durations;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the snapshot that a user means by a name or a time. Pure. */
public final class RewindPoints {
  private static final Map<String, String> UNITS =
      Map.of("(seconds?|secs?)", "s", "(minutes?|mins?)", "m", "(hours?|hrs?)", "h", "days?", "d");

  private RewindPoints() {}

  /**
   * A snapshot, which may be of an earlier volume of the claim.
   *
   * @param closer a point that is nearer to the requested time, but is no snapshot
   */
  record Found(TakenSnapshot snapshot, Optional<RestorePoint> closer) {}

  /** A snapshot's name or id takes precedence; a time selects the claim's data at that time. */
  static Found resolve(ClaimHistory history, String volumeId, String text, Instant now) {
    Branch own = history.branch(volumeId).orElseThrow();
    Predicate<RestorePoint> isSnapshot = it -> it.kind() == RestorePoint.Kind.SNAPSHOT;
    Optional<RestorePoint> named =
        Stream.concat(Stream.of(own), history.branches().stream())
            .flatMap(
                it ->
                    it
                        .newest(
                            isSnapshot.and(
                                point -> point.name().equals(text) || point.id().equals(text)))
                        .stream())
            .findFirst();
    if (named.isPresent()) {
      return new Found(taken(history, named.get()), Optional.empty());
    }
    Instant time = requireTime(text, now, "neither a snapshot of this volume nor");
    Optional<RestorePoint> best = history.at(own, time.toEpochMilli(), RestorePoint::isReadable);
    RestorePoint snapshot =
        history
            .at(own, time.toEpochMilli(), isSnapshot)
            .orElseThrow(
                () ->
                    new RefusedException(
                        RefusedException.Kind.WRONG_STATE,
                        "the volume has no snapshot from %s or earlier: %s",
                        time.truncatedTo(ChronoUnit.SECONDS),
                        best.map(RewindPoints::advice)
                            .or(
                                () ->
                                    own.points().stream()
                                        .filter(isSnapshot)
                                        .findFirst()
                                        .map(
                                            it ->
                                                it.millis() > time.toEpochMilli()
                                                    ? "its oldest is from "
                                                        + Instant.ofEpochMilli(it.millis())
                                                    : "a rewind had discarded the data of those"
                                                        + " that are left"))
                            .orElse("take snapshots regularly with 'ashlar schedule set'")));
    return new Found(taken(history, snapshot), best.filter(isSnapshot.negate()));
  }

  /** How to get a point that is no snapshot. */
  static String advice(RestorePoint point) {
    return "the closest to that time is %s; 'ashlar %s restore %s' restores it"
        .formatted(point.describe(), point.backup().isPresent() ? "backup" : "trash", point.id());
  }

  private static TakenSnapshot taken(ClaimHistory history, RestorePoint point) {
    VolumeRecord volume = history.branch(point.volume()).flatMap(Branch::record).orElseThrow();
    return new TakenSnapshot(volume, volume.snapshots().numbered(point.number()).orElseThrow());
  }

  /** An age, or a time in the past. */
  public static Instant requireTime(String text, Instant now) {
    return requireTime(text, now, "not");
  }

  private static Instant requireTime(String text, Instant now, String negation) {
    Instant time =
        time(text, now)
            .orElseThrow(
                () ->
                    Checks.invalid(
                        "'%s' is %s a time such as '10m ago' or 2026-03-01T14:30:00Z, with its"
                            + " zone",
                        text, negation));
    if (time.isAfter(now)) {
      throw Checks.invalid("%s is in the future: check the time zone", time);
    }
    return time;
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
