package io.ashlar.controller.sim;

import io.ashlar.controller.state.RecoveredSnapshots;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.model.VolumeId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Retention expires the oldest snapshots of its own schedule, and nothing else. */
final class RetentionChecks {
  static final String SCHEDULE = "auto";
  static final int MONTHS = 2;

  private final World world;
  private final int keep;

  /** By volume: the scheduled snapshots that were there after the last round, oldest first. */
  private final Map<VolumeId, List<String>> scheduled = new HashMap<>();

  /** The users' snapshots from before a restore of the store. */
  private final Map<ModelClaim, Set<String>> suspended = new HashMap<>();

  RetentionChecks(World world, int keep) {
    this.world = world;
    this.keep = keep;
  }

  /** A promotion drops the snapshots that its replica lacks. */
  void forget(ModelClaim claim) {
    suspend(claim);
    suspended.remove(claim);
  }

  /** A restored record lacks the newer snapshots until it is verified. */
  void suspend(ModelClaim claim) {
    suspended.computeIfAbsent(claim, _ -> new TreeSet<>()).addAll(claim.snapshots);
    claim.snapshots.clear();
    scheduled.remove(claim.volume.id);
  }

  /** Call once the records are verified. A full catalog costs a snapshot only its name. */
  void checkRecovered(VolumeRecord record) {
    Optional<ModelClaim> claim = world.claimOf(record.id());
    if (claim.isEmpty() || !claim.get().volume.wanted || !suspended.containsKey(claim.get())) {
      return;
    }
    Set<String> missing = suspended.remove(claim.get());
    taken(record).forEach(missing::remove);
    Violation.require(
        missing.size() <= RecoveredSnapshots.of(record).size(),
        "a restore of the store has cost %s its snapshots %s",
        claim.get().name,
        missing);
  }

  static List<String> taken(VolumeRecord record) {
    return record.snapshots().all().stream()
        .filter(it -> !it.hidden() && SnapshotChanges.isTaken(record, it))
        .sorted(Comparator.comparingInt(VolumeSnapshot::number))
        .map(VolumeSnapshot::name)
        .toList();
  }

  private static List<String> ofSchedule(List<String> names) {
    return names.stream().filter(it -> it.matches(SCHEDULE + "-\\d{8}-\\d{6}.*")).toList();
  }

  /** The run that was due last in each of the newest months. */
  private static List<String> monthly(List<String> oldestFirst) {
    Map<String, String> byMonth = new LinkedHashMap<>();
    oldestFirst.stream()
        .sorted(Comparator.reverseOrder())
        .forEach(it -> byMonth.putIfAbsent(it.substring(0, (SCHEDULE + "-yyyymm").length()), it));
    return byMonth.values().stream().limit(MONTHS).toList();
  }

  void check() {
    scheduled.keySet().removeIf(world.trash::contains);
    suspended.keySet().removeIf(it -> world.trash.contains(it.volume.id));
    for (ModelClaim claim : world.claims) {
      if (claim.volume != null && claim.volume.wanted && !world.trash.contains(claim.volume.id)) {
        world.record(claim.name).ifPresent(record -> check(claim, taken(record)));
      }
    }
  }

  private void check(ModelClaim claim, List<String> names) {
    Violation.require(
        names.containsAll(claim.snapshots),
        "a user's snapshot of %s is gone: %s, not %s",
        claim.name,
        names,
        claim.snapshots);
    List<String> now = ofSchedule(names);
    List<String> before =
        Objects.requireNonNullElse(scheduled.put(claim.volume.id, now), List.of());
    List<String> all = Stream.concat(before.stream(), now.stream()).distinct().toList();
    Violation.require(
        now.containsAll(all.subList(Math.max(0, all.size() - keep), all.size())),
        "retention has deleted one of the newest %d snapshots of %s: %s, was %s",
        keep,
        claim.name,
        now,
        before);
    Violation.require(
        now.containsAll(monthly(all)),
        "retention has deleted a monthly snapshot of %s: %s, was %s",
        claim.name,
        now,
        before);
    world.counters.merge("snapshots_expired", (long) all.size() - now.size(), Long::sum);
  }

  /** Once the cluster is calm. */
  boolean isBounded(VolumeRecord record) {
    long pending =
        record.snapshots().all().stream()
            .filter(
                it -> it.name().startsWith(SCHEDULE + "-2") && !SnapshotChanges.isTaken(record, it))
            .count();
    List<String> names = ofSchedule(taken(record));
    // A restored store repeats an older run. The tier then holds another snapshot than the newest.
    boolean newestIsMonthly = names.isEmpty() || names.getLast().equals(Collections.max(names));
    return names.size() <= keep + MONTHS - (newestIsMonthly ? 1 : 0) && pending <= 1;
  }
}
