package io.ashlar.controller.protection.rewind;

import io.ashlar.backup.history.Reversion;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.recovery.CatalogPublisher;
import io.ashlar.controller.snapshot.SnapshotService;
import io.ashlar.controller.state.Counters;
import io.ashlar.controller.state.Exclusion;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.Rewind;
import io.ashlar.controller.state.RollbackJob;
import io.ashlar.controller.state.ScaledWorkload;
import io.ashlar.controller.state.Sha256;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.SnapshotTerms;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Carries out rewinds: vacates the volumes, takes the safety snapshots, waits for the rollbacks,
 * and ends the hold. Each step is recorded first, so that any leader can continue.
 *
 * <p>A group commits in two phases. Once all members are prepared, the first one's record gets its
 * rollback, or else a failure. The others follow it, and all are held until the last is rolled
 * back.
 */
public final class RewindReconciler {

  /** Linux's default for acregmax and acdirmax. */
  private static final Duration NFS_CACHE_TIME = Duration.ofSeconds(60);

  private static final Duration LISTING_TIME = Duration.ofMinutes(5);

  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Cluster cluster;
  private final Optional<ClaimObjects> claims;
  private final Events events;
  private final VolumeHolds holds;

  public RewindReconciler(Cluster cluster, Optional<ClaimObjects> claims, Events events) {
    this.cluster = cluster;
    this.claims = claims;
    this.events = events;
    this.holds = new VolumeHolds(cluster, claims);
  }

  /** For each unfinished rewind, the key of its first unfinished volume. */
  public List<String> active() {
    return cluster.volumes().cached().withTerm(Rewind.TERM).stream()
        .filter(volume ->
            Rewind.members(volume.value(), id -> cluster.cachedVolume(id.value())).stream()
                .takeWhile(it -> !it.id().equals(volume.value().id()))
                .allMatch(it -> Rewind.unfinished(it).isEmpty()))
        .map(Versioned::key)
        .toList();
  }

  public Step step(String key) {
    List<Versioned<VolumeRecord>> members =
        cluster
            .volumes()
            .get(key)
            .filter(it -> Rewind.unfinished(it.value()).isPresent())
            .map(this::members)
            .orElse(List.of());
    if (members.isEmpty() || !members.stream().allMatch(it -> cluster.isVerified(it.value()))) {
      return Step.DONE;
    }
    Optional<Versioned<VolumeRecord>> unreversed =
        members.stream()
            .filter(it -> of(it).phase() == Rewind.Phase.STARTING && of(it).failure().isEmpty())
            .findFirst();
    if (unreversed.isPresent() && of(members.getFirst()).failure().equals(Rewind.CANCELLED)) {
      return reverse(unreversed.get());
    }
    Optional<Versioned<VolumeRecord>> preparing =
        members.stream().filter(it -> of(it).precedesRollback()).findFirst();
    if (preparing.isEmpty()) {
      return finish(members);
    }
    Versioned<VolumeRecord> first = members.getFirst();
    Rewind decision = of(first);
    if (decision
        .group()
        .filter(it -> !it.volumes().getFirst().equals(first.value().id()))
        .isPresent()) {
      return fail(preparing.get(), "its request was interrupted");
    }
    if (!decision.precedesRollback()) {
      return decision.failure().isEmpty()
          ? rollBack(preparing.get(), true)
          : fail(preparing.get(), decision.failure());
    }
    return members.stream()
        .map(it -> of(it).failure())
        .filter(it -> !it.isEmpty())
        .findFirst()
        .map(it -> fail(first, it))
        .orElseGet(() ->
            holds.attempt(
                decision.requestedMillis(), () -> prepare(members), it -> fail(first, it)));
  }

  private List<Versioned<VolumeRecord>> members(Versioned<VolumeRecord> volume) {
    Optional<Rewind.Group> group = of(volume).group();
    return group.isEmpty()
        ? List.of(volume)
        : group.get().volumes().stream()
            .flatMap(id -> cluster.volume(id).stream())
            .filter(it -> it.value().rewind().flatMap(Rewind::group).equals(group))
            .toList();
  }

  private static Rewind of(Versioned<VolumeRecord> volume) {
    return volume.value().rewind().orElseThrow();
  }

  private Step reverse(Versioned<VolumeRecord> member) {
    cluster
        .volumes()
        .swap(member, RollbackTransitions.reverse(member.value(), cluster.platform().epochMillis()))
        .ifPresent(it -> CatalogPublisher.publishNow(cluster, it));
    return Step.AGAIN;
  }

  private Step prepare(List<Versioned<VolumeRecord>> members) {
    if (of(members.getFirst())
        .group()
        .filter(it -> it.volumes().size() > members.size())
        .isPresent()) {
      return VolumeHolds.waitFor("its request has not reached every volume");
    }
    members.forEach(it -> holds.requireUsable(it.value()));
    List<Versioned<VolumeRecord>> stopping =
        members.stream().filter(it -> of(it).phase() == Rewind.Phase.STOPPING).toList();
    if (!stopping.isEmpty()) {
      return stop(stopping);
    }
    Map<VolumeRecord, VolumeSnapshot> targets = new LinkedHashMap<>();
    for (Versioned<VolumeRecord> member : members) {
      VolumeRecord record = member.value();
      if (!isSaved(record, of(member))) {
        return write(member, record.withRewind(of(member).in(Rewind.Phase.STOPPING)));
      }
      if (SnapshotChanges.next(record).isPresent()) {
        return VolumeHolds.waitFor("the safety snapshot is not taken");
      }
      if (record.snapshots().deletionUntold()
          || record.snapshots().all().stream()
              .anyMatch(it -> it.isGoing() && !cluster.isNeeded(record, it.number()))) {
        return VolumeHolds.waitFor("deleted snapshots are not released");
      }
      targets.put(record, target(member));
    }
    targets.keySet().forEach(it -> holds.requireNoMigration(it, Exclusion.Request.REWIND));
    if (members.size() > 1) {
      new Rollbacks(cluster).requireSpace(targets, LISTING_TIME);
      // After a store restore, the catalogs tell the other members to follow the first.
      members.forEach(it -> CatalogPublisher.requirePublished(cluster, it));
    }
    return rollBack(members.getFirst(), false);
  }

  /**
   * The safety snapshots follow the last pod's end, so that they have every write and one instant.
   */
  private Step stop(List<Versioned<VolumeRecord>> members) {
    for (Versioned<VolumeRecord> member : members) {
      Rewind rewind = of(member);
      List<ScaledWorkload> workloads = holds.workloadsToStop(member.value());
      if (rewind.workloads().isEmpty() && !workloads.isEmpty()) {
        return write(member, member.value().withRewind(rewind.withWorkloads(workloads)));
      }
      rewind.workloads().forEach(it -> claims.orElseThrow().stop(it));
    }
    List<String> waits = members.stream().flatMap(it -> holds.vacate(it).stream()).toList();
    if (!waits.isEmpty()) {
      return VolumeHolds.waitFor(waits.getFirst());
    }
    members.forEach(it -> write(it, saving(it.value(), of(it))));
    return Step.AGAIN;
  }

  /** False if the rollback would discard writes that no snapshot has. */
  private static boolean isSaved(VolumeRecord record, Rewind rewind) {
    boolean saved =
        rewind.safetySnapshot().isEmpty()
            ? record.membership().rollback() != 0 || rewind.unsaved().isPresent()
            : record.snapshots().named(rewind.safetySnapshot(), false).isPresent();
    return saved
        && !RollbackTransitions.isInUse(record)
        && record.membership().generation() == rewind.generation();
  }

  private static VolumeSnapshot target(Versioned<VolumeRecord> volume) {
    return volume
        .value()
        .snapshots()
        .numbered(of(volume).snapshot())
        .orElseThrow(() ->
            new RefusedException(
                RefusedException.Kind.NOT_FOUND,
                "snapshot '%s' no longer exists",
                of(volume).snapshotName()));
  }

  private Step rollBack(Versioned<VolumeRecord> volume, boolean committed) {
    VolumeRecord record = volume.value();
    if (record.membership().snapshot(of(volume).snapshot()).isEmpty()) {
      return fail(volume, "snapshot '%s' no longer exists".formatted(of(volume).snapshotName()));
    }
    if (SnapshotChanges.next(record).isPresent()) {
      return VolumeHolds.waitFor("a snapshot is being taken");
    }
    new Rollbacks(cluster)
        .request(
            record,
            target(volume),
            LISTING_TIME,
            committed,
            change ->
                cluster
                    .volumes()
                    .swap(
                        volume,
                        change.apply(record).withRewind(of(volume).in(Rewind.Phase.STARTING))));
    return Step.AGAIN;
  }

  /** The content that a pending rollback replaces was saved, or given up, when it was requested. */
  private VolumeRecord saving(VolumeRecord record, Rewind rewind) {
    long generation = record.membership().generation();
    if (record.membership().rollback() != 0 || rewind.unsaved().isPresent()) {
      return record.withRewind(rewind.saving("", generation));
    }
    SnapshotService.requirePossible(record, true);
    long now = cluster.platform().epochMillis();
    if (rewind.group().isPresent()) {
      String group = rewind.group().get().id();
      String member =
          SnapshotTerms.memberName(safetyName(rewind.requestedMillis(), group), record.id());
      VolumeRecord cleared =
          SnapshotChanges.inGroup(record, group)
              .map(it -> SnapshotChanges.going(record, it.number()))
              .orElse(record);
      return SnapshotChanges.wanted(cleared, member, false, group, now)
          .withRewind(rewind.saving(member, generation));
    }
    String name = safetyName(now, SnapshotIds.of(record.id(), Counters.nextSnapshotNumber(record)));
    return SnapshotChanges.wanted(record, name, false, "", now)
        .withRewind(rewind.saving(name, generation));
  }

  /** Names are unique in the cluster. */
  private static String safetyName(long millis, String unique) {
    return "before-rewind-%s-%s"
        .formatted(STAMP.format(Instant.ofEpochMilli(millis)), Sha256.hex(unique).substring(0, 8));
  }

  private Step finish(List<Versioned<VolumeRecord>> members) {
    List<Versioned<VolumeRecord>> held =
        members.stream().filter(it -> Rewind.unfinished(it.value()).isPresent()).toList();
    if (held.stream().anyMatch(this::awaitsRollback)) {
      return VolumeHolds.waitFor("the rollback is in progress");
    }
    if (held.stream().anyMatch(it -> hasNfsCaches(it.value()))) {
      return VolumeHolds.waitFor("NFS clients may have cached the discarded files");
    }
    List<String> waits = held.stream().flatMap(it -> holds.release(it.value()).stream()).toList();
    if (!waits.isEmpty()) {
      return VolumeHolds.waitFor(waits.getFirst());
    }
    // The first member ends first, because a cancellation competes for its record.
    for (Versioned<VolumeRecord> member : held) {
      if (!end(member, of(member))) {
        break;
      }
    }
    return Step.AGAIN;
  }

  /** A reversal that is blocked does not hold the other volumes. */
  private boolean awaitsRollback(Versioned<VolumeRecord> member) {
    return RollbackJob.isRunning(member.value())
        && (of(member).failure().isEmpty()
            || RollbackJob.blockingReason(member.value())
                .or(() -> holds.unusable(member.value()))
                .isEmpty());
  }

  /** A waiting pod can keep its node's NFS mount, with the attributes and names in its cache. */
  private boolean hasNfsCaches(VolumeRecord volume) {
    Rewind rewind = volume.rewind().orElseThrow();
    long stoppedMillis =
        VolumeHistory.of(volume).reversions().stream()
            .mapToLong(Reversion::atMillis)
            .reduce(rewind.requestedMillis(), Math::max);
    return volume.shared()
        && rewind.failure().isEmpty()
        && Math.abs(cluster.platform().epochMillis() - stoppedMillis) < NFS_CACHE_TIME.toMillis()
        && !holds.usersOf(volume).pods().isEmpty();
  }

  private boolean end(Versioned<VolumeRecord> volume, Rewind rewind) {
    rewind.workloads().forEach(it -> claims.orElseThrow().start(it));
    VolumeRecord record = volume.value();
    if (cluster
        .volumes()
        .swap(volume, record.withRewind(rewind.in(Rewind.Phase.ENDED)))
        .isPresent()) {
      boolean pending = record.membership().rollback() != 0;
      events.volume(
          record.id(),
          rewind.failure().isEmpty()
              ? Events.normal(
                  pending ? "RewindPending" : "Rewound",
                  "The volume %s to snapshot %s.%s",
                  pending ? "is not yet rewound" : "was rewound",
                  rewind.snapshotName(),
                  rewind.safetySnapshot().isEmpty()
                      ? ""
                      : " To undo that, rewind to " + rewind.safetySnapshot() + ".")
              : Events.warning(
                  "RewindFailed", "The volume was not rewound: %s.", rewind.failure()));
      return true;
    }
    return false;
  }

  private Step fail(Versioned<VolumeRecord> volume, String reason) {
    return write(volume, Rewind.abandoned(volume.value(), reason));
  }

  private Step write(Versioned<VolumeRecord> volume, VolumeRecord next) {
    var _ = cluster.volumes().swap(volume, next);
    return Step.AGAIN;
  }
}
