package io.ashlar.controller.protection.standby.follow;

import io.ashlar.backup.history.HistoryNotes;
import io.ashlar.backup.history.Reversion;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.Cron;
import io.ashlar.controller.state.backup.TargetRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides what a standby applies next, and whether it is stuck or old. Pure.
 *
 * @param target empty if it was deleted
 * @param backups of the source volume in that target
 * @param usable whether a backup and the rest of its group are complete and undamaged
 */
public record Standby(
    Restore restore,
    Optional<TargetRecord> target,
    List<BackupRecord> backups,
    Predicate<BackupRecord> usable,
    Optional<Successor> successor) {
  /** Two missed runs, and one interval for the upload and for applying it. */
  private static final int INTERVALS_ALLOWED = 3;

  private static final Duration SLACK = Duration.ofMinutes(1);

  /** For a source whose backups show no schedule. */
  private static final Duration DEFAULT_AGE_MAX = Duration.ofDays(2);

  /** The newest usable backup, if it is newer than the applied one. */
  public Optional<BackupRecord> next() {
    return newest(ofSuccessor().filter(usable)).or(() -> newest(newer().filter(usable)));
  }

  /** The volume whose backups it is to apply from now on. */
  public String followed() {
    return ofSuccessor().findAny().map(BackupRecord::volumeId).orElse(restore.source().volume());
  }

  private Stream<BackupRecord> ofSuccessor() {
    return successor.stream().flatMap(it -> kept(it.backups()));
  }

  private Stream<BackupRecord> newer() {
    int applied = restore.applied().map(Restore.Applied::snapshot).orElse(0);
    return kept(backups).filter(it -> it.snapshot() > applied);
  }

  private static Stream<BackupRecord> kept(List<BackupRecord> ofOneVolume) {
    List<Reversion> reversions = reversions(ofOneVolume);
    return ofOneVolume.stream().filter(it -> !Reversion.isDiscarded(it.snapshot(), reversions));
  }

  private static List<Reversion> reversions(List<BackupRecord> ofOneVolume) {
    return HistoryNotes.reversions(
        ofOneVolume.stream().flatMap(it -> it.notes().stream()).toList());
  }

  /** Whether a rewind or a resync of the source has discarded that snapshot of it. */
  public boolean isDiscarded(int snapshot) {
    return Reversion.isDiscarded(snapshot, reversions(backups));
  }

  /** Whether its source has discarded the data that it holds, and has no later backup. */
  public boolean holdsDiscardedData() {
    return restore.applied().isPresent()
        && isDiscarded(restore.applied().get().snapshot())
        && next().isEmpty();
  }

  /** Why it does not end up with the source's newest data; empty if it does. */
  public Optional<String> loss() {
    Optional<String> damage = skipped();
    if (damage.isPresent() || !holdsDiscardedData()) {
      return damage;
    }
    Optional<BackupRecord> earlier = newest(kept(backups).filter(usable));
    return Optional.of(
        "its source has discarded the data that it holds, and has made no backup since%s"
            .formatted(
                earlier.isEmpty()
                    ? ""
                    : "; backup %s has the data from before".formatted(earlier.get().id())));
  }

  private static Optional<BackupRecord> newest(Stream<BackupRecord> backups) {
    return backups.max(Comparator.comparingInt(BackupRecord::snapshot));
  }

  /** Names a damaged backup that is newer than any that the standby holds or can apply. */
  public Optional<String> skipped() {
    String volume = followed();
    int reachable =
        next().filter(it -> it.volumeId().equals(volume)).map(BackupRecord::snapshot).orElse(0);
    return newest(
            Stream.concat(ofSuccessor(), newer())
                .filter(it -> it.volumeId().equals(volume))
                .filter(it -> it.damaged() && it.snapshot() > reachable))
        .map(it ->
            "the newer backup '%s' is damaged: %s".formatted(it.manifest().name(), it.problem()));
  }

  /** Why it does not follow its source's claim to another volume. */
  public Optional<String> sourceReplaced() {
    return successor.flatMap(Successor::obstacle);
  }

  /** It holds no backup, and there is none to apply. */
  public boolean hasNothingToHold() {
    return restore.applied().isEmpty() && restore.applying().isEmpty() && next().isEmpty();
  }

  /** Why the standby cannot catch up with its source; empty if it can. */
  public Optional<String> obstacle() {
    String name = restore.source().target();
    if (target.isEmpty()) {
      return Optional.of("its target '%s' does not exist; add it again".formatted(name));
    }
    if (!target.get().available() && !target.get().message().isEmpty()) {
      return Optional.of(
          "its target '%s' is unavailable: %s".formatted(name, target.get().message()));
    }
    if (restore.attempt().keepsFailing()) {
      return Optional.of(restore.attempt().message());
    }
    if (hasNothingToHold()) {
      return sourceReplaced()
          .or(this::skipped)
          .or(() -> Optional.of("it holds no backup, and the target has no usable one"));
    }
    return sourceReplaced().or(this::loss);
  }

  /** For how long its data has been older than {@link #ageMax}; zero until it holds a backup. */
  public Duration overdue(long nowMillis) {
    return restore
        .applied()
        .map(it -> Duration.ofMillis(nowMillis - it.createdMillis()).minus(ageMax()))
        .filter(Duration::isPositive)
        .orElse(Duration.ZERO);
  }

  /** Describes an overdue standby. */
  public Optional<String> lateness(long nowMillis) {
    return restore
        .applied()
        .filter(_ -> overdue(nowMillis).isPositive())
        .map(it ->
            "its data is from %s, and %s"
                .formatted(
                    Instant.ofEpochMilli(it.createdMillis()).truncatedTo(ChronoUnit.SECONDS),
                    next().isPresent()
                        ? "a newer backup is not applied yet"
                        : "the target has no newer usable backup"));
  }

  /**
   * The schedule may be in another cluster, so its interval is read from its backups. The longest
   * one allows for nights and weekends.
   */
  public Duration ageMax() {
    List<BackupRecord> scheduled =
        backups.stream().filter(it -> !it.manifest().schedule().isEmpty()).toList();
    return scheduled.stream()
        .collect(Collectors.groupingBy(it -> it.manifest().schedule()))
        .values()
        .stream()
        .flatMap(it -> newest(it.stream()).stream())
        // Of several schedules the most frequent counts, unless it had stopped before the newest
        // backup.
        .filter(it ->
            it.createdMillis()
                    + INTERVALS_ALLOWED * 1000 * it.manifest().intervalSeconds().orElse(0L)
                >= newest(scheduled.stream()).orElseThrow().createdMillis())
        .flatMap(it -> it.manifest().intervalSeconds().stream())
        .min(Long::compare)
        .map(Duration::ofSeconds)
        .or(() -> longestGap(scheduled))
        .map(interval ->
            interval
                .multipliedBy(INTERVALS_ALLOWED)
                .plusSeconds(target.map(it -> it.spec().pollSeconds()).orElse(0))
                .plus(SLACK))
        .orElse(DEFAULT_AGE_MAX);
  }

  /** A standby in this state, beside the backups that it follows, from the caches. */
  public static Standby of(BackupRecords catalog, VolumeRecord volume, Restore standby) {
    Restore.Source source = standby.source();
    return new Standby(
        standby,
        catalog.targets.cached().get(source.target()).map(Versioned::value),
        catalog.ofVolume(source.volume(), source.target()).toList(),
        catalog::isUsable,
        Successor.of(catalog, volume, source));
  }

  /** Empty unless the volume is a standby. */
  public static Optional<Standby> of(BackupRecords catalog, VolumeRecord volume) {
    return RestoreChanges.active(volume)
        .filter(it -> it.follows() && volume.visible())
        .map(it -> of(catalog, volume, it));
  }

  /** For {@link io.ashlar.backup.Manifest#intervalSeconds}. */
  public static long intervalSeconds(Cron times, long nowMillis) {
    long longest = 0;
    long from = nowMillis;
    for (int run = 0; run < INTERVALS_ALLOWED; run++) {
      long next = times.nextMillis(from);
      longest = Math.max(longest, next - from);
      from = next;
    }
    return Math.ceilDiv(longest, 1000);
  }

  /** For backups up to 0.3.0, which do not state their interval. */
  private static Optional<Duration> longestGap(List<BackupRecord> scheduled) {
    String schedule = newest(scheduled.stream()).map(it -> it.manifest().schedule()).orElse("");
    long[] times =
        scheduled.stream()
            .filter(it -> it.manifest().schedule().equals(schedule))
            .mapToLong(BackupRecord::createdMillis)
            .sorted()
            .toArray();
    return IntStream.range(1, times.length)
        .mapToObj(i -> Duration.ofMillis(times[i] - times[i - 1]))
        .max(Comparator.naturalOrder());
  }
}
