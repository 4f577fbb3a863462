package io.ashlar.store.pool;

import io.ashlar.env.Roster;
import io.ashlar.env.Roster.Known;
import io.ashlar.model.VolumeId;
import io.ashlar.store.LogReplica;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the durable {@link Roster} equal to the disks in use, one write at a time. Invariant: a
 * change that a failed disk missed completes only after that disk has left the roster, so it is
 * recognized as stale if it returns. Loop thread only, after opening.
 */
final class RosterWriter {
  private final DiskPool pool;
  private final Roster roster;

  private Known kept;

  /** Until recovery ends, replicas may not have recorded that failed disks lost unsynced writes. */
  private boolean settled;

  private boolean keeping;
  private final ArrayDeque<Runnable> whenKept = new ArrayDeque<>();

  RosterWriter(DiskPool pool, Roster roster) {
    this.pool = pool;
    this.roster = roster;
  }

  /** Removes the absent disks from the roster, and returns it. Blocking. */
  Known open(Map<VolumeId, Map<PoolDisk, LogReplica>> found, List<Long> present)
      throws IOException {
    Optional<Known> known = roster.known();
    if (known.isEmpty()) {
      OpeningChecks.refuseHalfPools(found, present);
    }
    List<Long> stayed = new ArrayList<>(known.map(Known::disks).orElse(present));
    stayed.retainAll(present);
    if (stayed.isEmpty() && found.isEmpty() && known.isPresent()) {
      OpeningChecks.refuseToBeginAnew(known.get());
    }
    int epoch = Math.max(known.map(Known::epoch).orElse(0), OpeningChecks.highestEpoch(found));
    Known before = known.orElse(new Known(0, List.of()));
    kept = new Known(epoch, before.disks(), before.failed());
    if (!stayed.equals(kept.disks())) {
      kept = kept.with(stayed, kept.failed());
      roster.keepNow(kept);
    }
    return kept;
  }

  void recoveryFinished() {
    settled = true;
  }

  int epoch() {
    return kept.epoch();
  }

  void comeIntoUse(List<PoolDisk> ready) {
    ready.forEach(PoolDisk::comesIntoUse);
    keepRoster();
  }

  /**
   * Persists changes. If all disks have failed, the last ones stay listed: they have the newest
   * data.
   */
  void keepRoster() {
    List<Long> inUse = pool.disks().stream().filter(PoolDisk::isInUse).map(PoolDisk::id).toList();
    List<Long> now = pool.failed() ? kept.disks() : inUse;
    boolean haveFailed = pool.failed() || (kept.failed() && !settled);
    if (keeping || pool.isClosed() || (now.equals(kept.disks()) && haveFailed == kept.failed())) {
      return;
    }
    kept = kept.with(now, haveFailed);
    keeping = true;
    roster.keep(kept, this::rosterKept);
  }

  private void rosterKept() {
    keeping = false;
    if (pool.isClosed()) {
      return;
    }
    keepRoster();
    while (!keeping && !whenKept.isEmpty()) {
      whenKept.poll().run();
    }
  }

  /** Runs the task once the durable roster excludes all failed disks, possibly inside the call. */
  void whenRosterIsKept(Runnable task) {
    if (keeping) {
      whenKept.add(task);
    } else {
      task.run();
    }
  }

  /** The lowest metadata sequence of the current roster epoch. */
  long firstSequence() {
    return (long) kept.epoch() << Integer.SIZE;
  }
}
