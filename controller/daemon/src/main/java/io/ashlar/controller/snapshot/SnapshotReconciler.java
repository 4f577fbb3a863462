package io.ashlar.controller.snapshot;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.replica.MissingCoordinator;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.SourceLink;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.env.Clock;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has coordinators take pending snapshots and propagate deletions. Replicas identify a snapshot by
 * number, so each number is requested from only one coordinator instance, recorded beforehand: two
 * could take it at different points in time. Runs on the volume's reconcile thread.
 */
public final class SnapshotReconciler {
  private static final Logger log = LoggerFactory.getLogger(SnapshotReconciler.class);
  private static final Duration RETRY = Duration.ofMillis(500);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
  private static final Duration UNUSED_MAX = Duration.ofMinutes(1);

  private final Cluster cluster;
  private final Clock clock;
  private final SnapshotRelease release;

  /** When each hidden snapshot was first seen unused, by this controller's clock. */
  private final Map<Hidden, Unused> unusedSince = new ConcurrentHashMap<>();

  private record Unused(String group, long nanos) {}

  private record Hidden(VolumeId volume, long number) {}

  public SnapshotReconciler(Cluster cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
    this.release = new SnapshotRelease(cluster, clock);
  }

  /** The volume is being deleted. */
  public void forget(VolumeId volume) {
    unusedSince.keySet().removeIf(snapshot -> snapshot.volume().equals(volume));
  }

  public boolean wanted(VolumeRecord record) {
    return record.exists()
        && (SnapshotChanges.needCoordinator(record)
            || !transientSnapshots(record).isEmpty()
            || !SnapshotChanges.tidied(record).equals(record));
  }

  /** The hidden snapshots, except those that linked clones hold for the time being. */
  private List<VolumeSnapshot> transientSnapshots(VolumeRecord record) {
    List<VolumeSnapshot> hidden =
        record.snapshots().all().stream().filter(VolumeSnapshot::hidden).toList();
    if (hidden.isEmpty()) {
      return hidden;
    }
    Set<Integer> held =
        cluster
            .cloneSources()
            .linkedTo(record.id())
            .map(it -> it.source().orElseThrow().snapshot())
            .collect(Collectors.toSet());
    return hidden.stream().filter(it -> !held.contains(it.number())).toList();
  }

  public Step step(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    VolumeRecord tidied = withoutUnused(SnapshotChanges.tidied(record));
    if (!tidied.equals(record)) {
      cluster.volumes().swap(volume, tidied);
      return Step.AGAIN;
    }
    if (!SnapshotChanges.needCoordinator(record)) {
      return hidden(volume);
    }
    if (SourceLink.blocksSnapshots(record)) {
      return Step.after(RETRY, "the clone is still being filled");
    }
    Optional<CoordinatorRef> coordinator =
        record.membership().coordinator().filter(ref -> cluster.nodes().isReachable(ref.node()));
    if (coordinator.isEmpty()) {
      SnapshotChanges.next(record).ifPresent(_ -> MissingCoordinator.open(cluster, record));
      return Step.after(POLL_INTERVAL, "its snapshots wait for a coordinator");
    }
    try {
      Optional<VolumeSnapshot> next = SnapshotChanges.next(record);
      return next.isPresent()
          ? take(volume, next.get(), coordinator.get())
          : tell(volume, coordinator.get());
    } catch (AgentException failed) {
      if (failed.kind() != AgentException.Kind.UNREACHABLE) {
        MissingCoordinator.open(cluster, record);
      }
      return Step.after(RETRY, "%s", failed.getMessage());
    }
  }

  /** Drops the deleted snapshots that no clone or rollback needs. */
  private VolumeRecord withoutUnused(VolumeRecord record) {
    VolumeRecord next = record;
    for (VolumeSnapshot snapshot : record.snapshots().all()) {
      if (snapshot.isGoing() && release.isUnused(record, snapshot.number())) {
        next = SnapshotChanges.deleted(next, snapshot.number());
      }
    }
    return next;
  }

  /** Reveals a committed group's snapshot, or deletes one that was taken for a clone. */
  private Step hidden(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    List<VolumeSnapshot> hidden = transientSnapshots(record);
    for (VolumeSnapshot snapshot : hidden) {
      if (snapshot.isOfGroup() && isShown(snapshot.group())) {
        VolumeRecord shown = SnapshotChanges.shown(record, snapshot.group());
        if (!shown.equals(record)) {
          cluster.volumes().swap(volume, shown);
          return Step.AGAIN;
        }
      }

      if (!snapshot.isGoing() && isOver(record, snapshot)) {
        cluster.volumes().swap(volume, SnapshotChanges.going(record, snapshot.number()));
        return Step.AGAIN;
      }
    }
    return hidden.isEmpty()
        ? Step.DONE
        : Step.after(POLL_INTERVAL, "its clones are still being filled");
  }

  /** Whether the group was committed: its creator published at least one of its snapshots. */
  private boolean isShown(String group) {
    return cluster.volumes().listFor("snapshots", group).stream()
        .flatMap(volume -> volume.value().snapshots().all().stream())
        .anyMatch(each -> each.group().equals(group) && !each.hidden());
  }

  /** A snapshot taken for a clone expires if the clone is not created soon. */
  private boolean isOver(VolumeRecord record, VolumeSnapshot snapshot) {
    // The cache suffices: a clone that it lacks still keeps a going snapshot.
    List<VolumeRecord> made =
        cluster
            .cloneSources()
            .among(cluster.volumes().cached().all())
            .madeFrom(record.id(), snapshot.number())
            .toList();
    Hidden key = new Hidden(record.id(), snapshot.number());
    if (made.isEmpty()) {
      // Each retry of a group renews it, or the members of a slow group would expire in turn.
      Unused since =
          unusedSince.compute(
              key,
              (_, old) ->
                  old != null && old.group().equals(snapshot.group())
                      ? old
                      : new Unused(snapshot.group(), clock.nanos()));
      return clock.nanos() - since.nanos() > UNUSED_MAX.toNanos();
    }
    unusedSince.remove(key);
    return made.stream().noneMatch(VolumeRecord::needsSource);
  }

  private Step take(Versioned<VolumeRecord> volume, VolumeSnapshot wanted, CoordinatorRef ref)
      throws AgentException {
    VolumeRecord record = volume.value();
    if (wanted.coordinator() != ref.instance()) {
      renumber(volume, wanted);
    } else if (cluster.agents().takeSnapshot(ref, record.id(), wanted.number())) {
      log.info("snapshot taken volume={} number={}", record.id(), wanted.number());
    } else {
      // If the record has changed it may be there, and this does nothing.
      renumber(volume, wanted);
    }
    return Step.AGAIN;
  }

  private void renumber(Versioned<VolumeRecord> volume, VolumeSnapshot wanted) {
    cluster
        .volumes()
        .swap(
            volume,
            SnapshotChanges.wanted(
                volume.value(),
                wanted.name(),
                wanted.hidden(),
                wanted.group(),
                cluster.platform().epochMillis()));
  }

  /**
   * The coordinator reloads the record and forwards the deletion to its replicas before it closes.
   */
  private Step tell(Versioned<VolumeRecord> volume, CoordinatorRef ref) throws AgentException {
    VolumeRecord record = volume.value();
    cluster.agents().openCoordinator(ref.node(), record.id());
    cluster
        .volumes()
        .swap(volume, record.withSnapshots(record.snapshots().withDeletionUntold(false)));
    return Step.AGAIN;
  }
}
