package io.ashlar.controller.reconcile;

import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.env.Clock;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has coordinators take the snapshots that are wanted, and tell members of those that are not. Each
 * number is asked of one coordinator instance only: two might take it at different moments, and
 * copies know a snapshot by its number. So the record says whom it was asked of before it is, and
 * another instance gets another number. A detached volume's coordinator is opened by {@link
 * DetachedRepair}.
 */
final class SnapshotKeeping {
  private static final Logger log = LoggerFactory.getLogger(SnapshotKeeping.class);
  private static final Duration RETRY = Duration.ofMillis(500);
  private static final Duration LOOK_AGAIN = Duration.ofSeconds(2);
  private static final Duration UNUSED_MAX = Duration.ofMinutes(1);

  private final Cluster cluster;
  private final Clock clock;

  /** When each was first seen without a use, by our own clock: whoever made it may have another. */
  private final Map<Hidden, Long> unusedSinceNanos = new ConcurrentHashMap<>();

  private record Hidden(VolumeId volume, long number) {}

  SnapshotKeeping(Cluster cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  /** The volume is being deleted. */
  void forget(VolumeId volume) {
    unusedSinceNanos.keySet().removeIf(snapshot -> snapshot.volume().equals(volume));
  }

  boolean wanted(VolumeRecord record) {
    return record.exists()
        && (SnapshotChanges.needCoordinator(record)
            || record.snapshots().all().stream().anyMatch(VolumeSnapshot::hidden)
            || !SnapshotChanges.tidied(record).equals(record));
  }

  Step step(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    VolumeRecord tidied = SnapshotChanges.tidied(record);
    if (!tidied.equals(record)) {
      cluster.volumes().swap(volume, tidied);
      return Step.AGAIN;
    }
    if (!SnapshotChanges.needCoordinator(record)) {
      return hidden(volume);
    }
    if (record.needsSource()) {
      return Step.after(RETRY, "its copies have yet to take over what it was made from");
    }
    Optional<CoordinatorRef> coordinator =
        record.membership().coordinator().filter(ref -> cluster.nodes().isReachable(ref.node()));
    if (coordinator.isEmpty()) {
      return Step.after(LOOK_AGAIN, "its snapshots wait for a coordinator");
    }
    try {
      Optional<VolumeSnapshot> next = SnapshotChanges.next(record);
      return next.isPresent()
          ? take(volume, next.get(), coordinator.get())
          : tell(volume, coordinator.get());
    } catch (AgentException failed) {
      return Step.after(RETRY, "%s", failed.getMessage());
    }
  }

  /** Of those that no user has, the first that nobody needs goes. */
  private Step hidden(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    List<VolumeSnapshot> hidden =
        record.snapshots().all().stream().filter(VolumeSnapshot::hidden).toList();
    for (VolumeSnapshot snapshot : hidden) {
      if (snapshot.isOfGroup() && isShown(snapshot.group())) {
        VolumeRecord shown = SnapshotChanges.shown(record, snapshot.group());
        if (!shown.equals(record)) {
          cluster.volumes().swap(volume, shown);
          return Step.AGAIN;
        }
      }
      if (snapshot.isGoing() && !cluster.isNeeded(record, snapshot.number())) {
        cluster.volumes().swap(volume, SnapshotChanges.deleted(record, snapshot.number()));
        return Step.AGAIN;
      }
      if (!snapshot.isGoing() && isOver(record, snapshot)) {
        cluster.volumes().swap(volume, SnapshotChanges.going(record, snapshot.number()));
        return Step.AGAIN;
      }
    }
    return hidden.isEmpty()
        ? Step.DONE
        : Step.after(LOOK_AGAIN, "volumes that were made from it take over what they need");
  }

  /** Whoever made the group was sure of it, and did not get round to all of its snapshots. */
  private boolean isShown(String group) {
    return cluster.volumes().listFor("snapshots", group).stream()
        .flatMap(volume -> volume.value().snapshots().all().stream())
        .anyMatch(each -> each.group().equals(group) && !each.hidden());
  }

  /** Whoever takes one for a new volume makes that soon after. */
  private boolean isOver(VolumeRecord record, VolumeSnapshot snapshot) {
    List<VolumeRecord> made = cluster.madeFrom(record.id(), snapshot.number()).toList();
    Hidden key = new Hidden(record.id(), snapshot.number());
    if (made.isEmpty()) {
      long since = unusedSinceNanos.computeIfAbsent(key, first -> clock.nanos());
      return clock.nanos() - since > UNUSED_MAX.toNanos();
    }
    unusedSinceNanos.remove(key);
    return made.stream().noneMatch(VolumeRecord::needsSource);
  }

  private Step take(Versioned<VolumeRecord> volume, VolumeSnapshot wanted, CoordinatorRef ref)
      throws AgentException {
    VolumeRecord record = volume.value();
    if (wanted.coordinator() != ref.instance()) {
      askAnew(volume, wanted);
    } else if (cluster.agents().takeSnapshot(ref, record.id(), wanted.number())) {
      log.info("snapshot taken volume={} number={}", record.id(), wanted.number());
    } else {
      // If the record has changed it may be there, and this does nothing.
      askAnew(volume, wanted);
    }
    return Step.AGAIN;
  }

  private void askAnew(Versioned<VolumeRecord> volume, VolumeSnapshot wanted) {
    cluster
        .volumes()
        .swap(
            volume,
            SnapshotChanges.wanted(
                volume.value(),
                wanted.name(),
                wanted.hidden(),
                wanted.group(),
                System.currentTimeMillis()));
  }

  /** It reads the record again, and tells every member in its stream before it can end. */
  private Step tell(Versioned<VolumeRecord> volume, CoordinatorRef ref) throws AgentException {
    VolumeRecord record = volume.value();
    cluster.agents().openCoordinator(ref.node(), record.id());
    cluster
        .volumes()
        .swap(volume, record.withSnapshots(record.snapshots().withDeletionUntold(false)));
    return Step.AGAIN;
  }
}
