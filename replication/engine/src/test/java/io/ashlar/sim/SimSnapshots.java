package io.ashlar.sim;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.Snapshot;
import io.ashlar.runtime.VolumeCoordinator;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Whoever asks for snapshots of the volume and deletes them again. At the end every in-sync member
 * holds the same of each, and that is what a read of the whole volume at one moment between
 * question and answer could have returned.
 */
final class SimSnapshots {
  private static final long SECOND = 1_000_000_000L;
  private static final int KEPT_MAX = 5;

  /** What a replica promises to its coordinator. */
  private static final long PROMISED_BYTES = 8L << 20;

  /** When it was asked for; when it was known to be there. */
  private static final class Asked {
    final long start;
    long end = Long.MAX_VALUE;

    Asked(long start) {
      this.start = start;
    }
  }

  private final SimCluster cluster;
  private final SimRng rng;
  private final Map<Integer, Asked> asked = new TreeMap<>();
  private final Map<Integer, Snapshot> deleted = new TreeMap<>();
  private int numbers;
  private Snapshot last;
  private Map<Long, Long> lastHeld = Map.of();
  private boolean waiting;

  /** The last look at them is under way: the one who deletes them has to leave them alone. */
  private boolean checking;

  SimSnapshots(SimCluster cluster, SimRng rng) {
    this.cluster = cluster;
    this.rng = rng;
  }

  void start() {
    cluster.events().after(rng.between(SECOND / 20, 4 * SECOND), this::next);
  }

  private void next() {
    if (checking) {
      return;
    }
    lookAtRecord();
    List<Snapshot> there = cluster.records().view().membership().snapshots();
    if (there.size() > rng.nextInt(KEPT_MAX)) {
      delete(there.get(rng.nextInt(there.size())));
    }
    Optional<VolumeCoordinator> serving = cluster.serving();
    boolean whole =
        !cluster.options().cloned() || cluster.source().isLinked() || !cluster.source().isNeeded();
    if (!waiting && serving.isPresent() && cluster.loadOn() && whole && fitsOnOneDisk()) {
      take(serving.get());
    }
    if (cluster.loadOn()) {
      start();
    }
  }

  /**
   * Whether a node with a single disk could hold it all once every block is written over: else a
   * copy might never come back there (seed 612 was such a case). Part of the disk is the store's
   * own, and part is promised to the stream of writes.
   */
  private boolean fitsOnOneDisk() {
    long volume = (long) cluster.options().blocks() * Blocks.BLOCK_BYTES;
    long usable = cluster.options().diskBytes() / 3 * 2 - PROMISED_BYTES;
    return cluster.records().view().membership().members().stream()
        .filter(member -> member.inSync() && cluster.node(member.node()).up())
        .allMatch(
            member -> cluster.node(member.node()).engine().space().liveBytes() + volume <= usable);
  }

  private void take(VolumeCoordinator coordinator) {
    numbers++;
    int number = cluster.isAged() ? SimAge.snapshotNumber(numbers) : numbers;
    waiting = true;
    asked.put(number, new Asked(cluster.events().now()));
    coordinator.takeSnapshot(
        number,
        taken -> {
          waiting = false;
          cluster.summary().snapshots += taken.isPresent() ? 1 : 0;
          cluster.note("snapshot " + number + ": " + taken);
          lookAtRecord();
        });
  }

  private void delete(Snapshot snapshot) {
    cluster.note("delete " + snapshot);
    cluster
        .records()
        .change(old -> MembershipRules.withoutSnapshot(old, snapshot.number()))
        .ifPresent(view -> cluster.serving().ifPresent(VolumeCoordinator::recordMayHaveChanged));
    deleted.put(snapshot.number(), snapshot);
    cluster.events().after(SECOND, () -> askLate(snapshot.number()));
  }

  /** A request for it that was long on its way: the number must not get another content. */
  private void askLate(int number) {
    List<Snapshot> there = cluster.records().view().membership().snapshots();
    if (!there.isEmpty() && there.getLast().number() > number) {
      cluster
          .serving()
          .ifPresent(coordinator ->
              coordinator.takeSnapshot(
                  number, taken -> cluster.note("late " + number + ": " + taken)));
    }
  }

  private void lookAtRecord() {
    for (Snapshot snapshot : cluster.records().view().membership().snapshots()) {
      Asked its = asked.get(snapshot.number());
      its.end = Math.min(its.end, cluster.events().now());
      if (!deleted.getOrDefault(snapshot.number(), snapshot).equals(snapshot)) {
        throw new SimFailure(
            String.format(
                "%s was deleted, and is back as %s", deleted.get(snapshot.number()), snapshot));
      }
    }
  }

  /** All members are in sync, and nothing is under way. */
  void check() {
    checking = true;
    lookAtRecord();
    for (Snapshot snapshot : cluster.records().view().membership().snapshots()) {
      Map<Long, Long> first = null;
      for (Member member : cluster.records().view().membership().members()) {
        Map<Long, Long> stamps = read(snapshot, snapshot.number(), member);
        if (first != null) {
          compare(snapshot, member, first, stamps);
        }
        first = stamps;
      }
    }
  }

  /** After everything else: what the volume holds is what the snapshot does. */
  void requireVolumeIs(Snapshot snapshot) {
    for (Member member : cluster.records().view().membership().members()) {
      Map<Long, Long> then = read(snapshot, snapshot.number(), member);
      Map<Long, Long> now = read(snapshot, 0, member);
      compare(snapshot, member, then, now);
    }
  }

  /** After everything else, too; {@link #requireNothingElseInTheLast} looks at it. */
  void takeOneMore() {
    take(cluster.serving().orElseThrow());
    cluster.await("taken", () -> !waiting);
    Membership now = cluster.records().view().membership();
    last = now.snapshots().getLast();
    Member holder = now.members().stream().filter(Member::inSync).findFirst().orElseThrow();
    lastHeld = read(last, last.number(), holder);
  }

  /** If it is still there, it is what it was. */
  void requireNothingElseInTheLast(Member member) {
    if (cluster.records().view().membership().snapshots().contains(last)) {
      compare(last, member, lastHeld, read(last, last.number(), member));
    }
  }

  private static void compare(
      Snapshot snapshot, Member member, Map<Long, Long> first, Map<Long, Long> stamps) {
    for (Map.Entry<Long, Long> unit : stamps.entrySet()) {
      Long other = first.get(unit.getKey());
      if (other != null && !other.equals(unit.getValue())) {
        throw new SimFailure(
            String.format(
                "I16: unit %s of %s is %s at replica %s and %s at another one",
                unit.getKey(), snapshot, unit.getValue(), member.replica(), other));
      }
    }
  }

  /**
   * Stamps by unit; without blocks that rot, which is not what this looks for.
   *
   * @param from number of the snapshot, or 0 for the volume
   */
  private Map<Long, Long> read(Snapshot snapshot, int from, Member member) {
    ReplicaStore store =
        cluster.node(member.node()).replicas().store(SimCluster.VOLUME).orElseThrow();
    Map<Long, Long> stamps = new TreeMap<>();
    List<Long> answered = new ArrayList<>();
    int blocks = cluster.options().blocks();
    for (long block = 0; block < blocks; block++) {
      long at = block;
      store.read(
          Address.of(from, block),
          1,
          (result, stored) -> {
            if (result != Result.OK) {
              throw new SimFailure("I16: " + member.replica() + " has no " + snapshot);
            }
            answered.add(at);
            take(snapshot, at, cluster.opened(stored), stamps);
          });
    }
    cluster.await("answered for " + snapshot, () -> answered.size() == blocks);
    return stamps;
  }

  private void take(Snapshot snapshot, long block, BlockRun run, Map<Long, Long> stamps) {
    int unitBytes = cluster.options().unitBytes();
    int units = Blocks.BLOCK_BYTES / unitBytes;
    boolean rotten = run.kinds()[0] == BlockKind.CORRUPT && cluster.options().damage();
    Asked its = asked.get(snapshot.number());
    for (int i = 0; i < units && !rotten; i++) {
      long unit = block * units + i;
      long stamp = SimChecks.stampIn(run, unit, i, unitBytes);
      stamps.put(unit, stamp);
      cluster.history().readDone(unit, stamp, its.start, its.end);
    }
    run.release();
  }
}
