package io.ashlar.sim;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.BlockSeal;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeView;
import io.ashlar.protocol.machine.ReplicaMachine;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.StoreEngine;
import io.ashlar.store.engine.StoreProbe;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * What must hold at certain moments of a run, seen from outside: promises, acknowledgements, joins.
 * It looks into the stores of all nodes at once, which no part of the cluster can.
 */
final class SimChecks {
  /** A copy as the map of one member has it. */
  private record Copy(long replica, BlockRun run) {}

  private final SimCluster cluster;

  /** Highest epoch that each node's replica has told anybody it has promised. */
  private final Map<NodeId, Integer> promised = new TreeMap<>();

  /** Since when the record has fewer copies in sync than writes need; MAX_VALUE: it has enough. */
  private long tooFewSince = Long.MAX_VALUE;

  /** Of each extent: the newest version that was acknowledged there. */
  private final Map<Long, Long> acknowledged = new HashMap<>();

  /** Of each key and version that a block was encrypted with. */
  private final Map<String, Long> tags = new HashMap<>();

  private boolean mayDiverge;
  private OptionalLong losingIndexPages = OptionalLong.empty();

  SimChecks(SimCluster cluster) {
    this.cluster = cluster;
  }

  // ---- promises

  void promiseAnswered(SimNode node, int epoch) {
    promised.merge(node.id(), epoch, Math::max);
  }

  /** Another replica may be made there, which has promised nothing yet. */
  void replicaDeleted(SimNode node) {
    promised.remove(node.id());
  }

  void renamed(NodeId from, NodeId to) {
    Optional.ofNullable(promised.remove(from)).ifPresent(it -> promised.put(to, it));
  }

  /** I2: what was promised is found on the disk by every later process. */
  void processStarted(SimNode node) {
    int found =
        node.replicas()
            .replica(SimCluster.VOLUME)
            .map(machine -> machine.meta().promise().epoch())
            .orElse(Integer.MAX_VALUE);
    int told = promised.getOrDefault(node.id(), 0);
    if (found < told) {
      throw new SimFailure(
          "I2: " + node.id() + " has told its promise of " + told + " and remembers " + found);
    }
  }

  // ---- images

  /** I41 holds a replica back only if writes were really lost. */
  void expectDivergence(boolean expected) {
    mayDiverge = expected;
  }

  // ---- keys

  /**
   * I20: a version, which is the nonce, stands for one encrypted block under each key, for ever.
   */
  void encryptedOnce(BlockRun run) {
    for (int i = 0; i < run.count(); i++) {
      BlockSeal seal = run.seal(i);
      boolean encrypted = seal != null && seal.keyId() != 0;
      if (encrypted != cluster.options().encrypted() && run.kinds()[i] == BlockKind.DATA) {
        throw new SimFailure("block " + (run.firstBlock() + i) + " is sent with seal " + seal);
      }
      if (encrypted) {
        String nonce = seal.keyId() + " " + run.versions()[i];
        Long tag = tags.putIfAbsent(nonce, seal.tagLow());
        if (tag != null && tag != seal.tagLow()) {
          throw new SimFailure("I20: two blocks were encrypted as " + nonce);
        }
      }
    }
  }

  // ---- copies

  /** I9: all in-sync members that are up have equal kinds of content, versions and bytes. */
  void membersAreEqual(String when) {
    List<Copy> copies = new ArrayList<>();
    for (Member member : cluster.records().view().membership().members()) {
      if (member.inSync()) {
        copyOf(member, 0, cluster.options().blocks()).ifPresent(copies::add);
      }
    }
    equal(copies, "I9 " + when);
  }

  /**
   * I6: a member has joined, nothing is in flight: it has what all others have. I14: it knows where
   * something was written while it was away, or a later resync from it would leave that out. What
   * the others know is no measure of that: they may take what is older for newer than it is, and
   * who knew better may be gone.
   */
  void joined(long replica) {
    equal(trustedCopies(0, cluster.options().blocks()), "I6 at a join");
    List<Member> members = cluster.records().view().membership().members();
    Member joined = members.stream().filter(it -> it.replica() == replica).findAny().orElseThrow();
    List<ReplicaStore> others = new ArrayList<>();
    for (Member other : members) {
      boolean counts = other != joined && other.inSync();
      if (counts && trusted(cluster.node(other.node()), other)) {
        storeOf(other).ifPresent(others::add);
      }
    }
    if (!others.isEmpty()) {
      storeOf(joined).ifPresent(its -> knowsExtentsOf(its, others));
    }
  }

  private void knowsExtentsOf(ReplicaStore joined, List<ReplicaStore> others) {
    // It had everything up to there when the resync began, and forgets that only later.
    long base =
        joined
            .meta()
            .incomplete()
            .orElseThrow(() -> new SimFailure("I6: it forgot too early that it was half copied"))
            .base();
    acknowledged.forEach((extent, written) -> {
      long known = StoreProbe.extentVersion(joined, extent);
      // A promotion may have undone it: then the others do not know of it either.
      boolean counts =
          others.stream().allMatch(it -> StoreProbe.extentVersion(it, extent) >= written);
      if (known < written && written > base && counts) {
        throw new SimFailure(
            String.format(
                "I14: replica %x joined, has version %x for extent %s, where %x was written",
                joined.meta().replica(), known, extent, written));
      }
    });
  }

  // ---- failure mode

  void recordChanged(VolumeView view, long now) {
    for (Member member : view.membership().members()) {
      if (!member.inSync()) {
        cluster.node(member.node()).setReverted(false);
      }
      if (!mayDiverge && view.membership().durable().isDiverged(member.incarnation())) {
        throw new SimFailure("I41: no write was lost, and a replica is held back: " + view);
      }
    }
    boolean enough = view.membership().inSyncCount() >= view.copiesToWrite();
    tooFewSince = enough ? Long.MAX_VALUE : Math.min(tooFewSince, now);
  }

  /** A write that began when too few copies were in sync waits until there are enough. */
  void acknowledgedSince(long begin) {
    if (begin > tooFewSince) {
      throw new SimFailure(
          "acknowledged with fewer copies than the failure mode asks for: "
              + cluster.records().view());
    }
  }

  /**
   * I3: at the moment of an acknowledgement every member that the record may name holds the write.
   *
   * @param holdsData whether the blocks hold data now, if that is known
   * @param crcs one of which each block has, if it is known
   */
  void acknowledged(
      long firstBlock, int count, Optional<Boolean> holdsData, Optional<Set<Integer>> crcs) {
    List<Copy> copies = trustedCopies(firstBlock, count);
    equal(copies, "I3 at an acknowledgement");
    for (Copy copy : copies) {
      for (int i = 0; i < count; i++) {
        boolean isData = copy.run.kinds()[i] == BlockKind.DATA;
        boolean wrongKind = holdsData.isPresent() && isData != holdsData.get();
        if (wrongKind || (crcs.isPresent() && !crcs.get().contains(copy.run.crcs()[i]))) {
          throw new SimFailure(
              String.format(
                  "I3: block %s is acknowledged, and replica %s holds %s %x",
                  firstBlock + i, copy.replica, copy.run.kinds()[i], copy.run.versions()[i]));
        }
        acknowledged.merge((firstBlock + i) / EXTENT_BLOCKS, copy.run.versions()[i], Math::max);
      }
    }
  }

  /**
   * Of every member that is in sync, or will be if a compare-and-set under way succeeds. One that
   * has lost power, or is not complete, is known for it and need not have everything.
   */
  private List<Copy> trustedCopies(long firstBlock, int count) {
    List<Copy> copies = new ArrayList<>();
    List<SortedSet<Long>> sets = cluster.records().possibleSets();
    for (Member member : cluster.records().view().membership().members()) {
      boolean named = sets.stream().anyMatch(set -> set.contains(member.replica()));
      if (named && trusted(cluster.node(member.node()), member)) {
        copyOf(member, firstBlock, count).ifPresent(copies::add);
      }
    }
    return copies;
  }

  // ---- power

  /**
   * I11: if everything lost its power now, each in-sync member would still have on its disk
   * whatever was flushed. Nothing happens to the cluster: copies of the disks are looked at.
   */
  void survivesBlackout(SimRng rng) {
    for (Member member : cluster.records().view().membership().members()) {
      if (member.inSync() && !cluster.node(member.node()).isReverted()) {
        survivesPowerLoss(cluster.node(member.node()), rng);
      }
    }
  }

  private void survivesPowerLoss(SimNode node, SimRng rng) {
    SimEvents events = new SimEvents();
    List<SimDisk> disks = new ArrayList<>();
    for (SimMedium medium : node.disks().working()) {
      disks.add(new SimDisk(medium.withoutPower(rng), events, rng));
    }
    StoreEngine engine =
        cluster.openEngine(
            disks.stream().map(disk -> HostedDisk.on(events::after, disk)).toList(),
            disks.stream().map(disk -> SimDisks.blankMemory()).toList(),
            events::after,
            node.roster().copy());
    events.runUntil(events.now() + SimCluster.SECOND);
    ReplicaStore store = engine.replica(SimCluster.VOLUME).orElseThrow();
    int unitBytes = cluster.options().unitBytes();
    boolean complete = store.isComplete(); // or it knows that it lacks what a disk had
    for (long block = 0; complete && block < cluster.options().blocks(); block++) {
      long at = block;
      store.read(
          block,
          1,
          (result, run) -> {
            if (store.meta().source().isPresent() && run.has(BlockKind.UNMAPPED)) {
              cluster.source().checkInherited(node, at);
            } else {
              survived(node, at, unitBytes, cluster.opened(run));
            }
          });
    }
    events.runUntil(events.now() + 10 * SimCluster.SECOND);
    engine.close();
  }

  /** I11: after a power loss of everything each copy has what was flushed. */
  void flushedIsThere() {
    int unitBytes = cluster.options().unitBytes();
    List<Member> members = cluster.records().view().membership().members();
    for (Member member : members.stream().filter(Member::inSync).toList()) {
      SimNode node = cluster.node(member.node());
      ReplicaStore store = node.replicas().store(SimCluster.VOLUME).orElseThrow();
      for (long block = 0; block < cluster.options().blocks(); block++) {
        long at = block;
        store.read(at, 1, (result, run) -> survived(node, at, unitBytes, cluster.opened(run)));
      }
      cluster.events().runUntil(cluster.events().now() + 10 * SimCluster.SECOND);
    }
  }

  private void survived(SimNode node, long block, int unitBytes, BlockRun run) {
    int units = BLOCK_BYTES / unitBytes;
    boolean damaged = cluster.damage().isOn(node, block, run.versions()[0]);
    for (int i = 0; i < units && !damaged; i++) {
      long unit = block * units + i;
      long stamp = stampIn(run, unit, i, unitBytes);
      cluster.history().checkSurvivor("the disk of " + node.id(), unit, stamp);
    }
    run.release();
  }

  /** Stamp of one unit of a run of one block, which is not sealed. */
  static long stampIn(BlockRun run, long unit, int index, int unitBytes) {
    return switch (run.kinds()[0]) {
      case DATA -> Stamps.of(unit, run.payload().view(index * unitBytes, unitBytes));
      case CORRUPT ->
          throw new SimFailure(
              String.format("unit %s is corrupt, version %x", unit, run.versions()[0]));
      case TOMBSTONE, UNMAPPED -> 0;
    };
  }

  // ---- who counts

  /** Clean, and either whole or joined by the attempt that the record knows. */
  static boolean trusted(SimNode node, Member member) {
    Optional<ReplicaMachine> machine = node.replicas().replica(SimCluster.VOLUME);
    return machine.isPresent()
        && !node.isReverted()
        && machine.get().clean()
        && node.replicas().store(SimCluster.VOLUME).orElseThrow().isComplete()
        && (machine.get().whole()
            || machine.get().meta().incomplete().get().attempt() == member.joinAttempt());
  }

  private Optional<Copy> copyOf(Member member, long firstBlock, int count) {
    return storeOf(member).map(it -> new Copy(member.replica(), peek(it, firstBlock, count)));
  }

  private Optional<? extends ReplicaStore> storeOf(Member member) {
    SimNode node = cluster.node(member.node());
    // Of a broken disk a map that is not in memory is lost, which this would be the first to
    // notice.
    return node.up() && node.disks().allWork()
        ? node.engine().replica(SimCluster.VOLUME)
        : Optional.empty();
  }

  BlockRun peek(ReplicaStore store, long firstBlock, int count) {
    BlockRun own = StoreProbe.peek(store, firstBlock, count);
    return store.meta().source().isPresent() ? cluster.source().under(own) : own;
  }

  /** While set, this replica may know that it has lost an index page, and await its repair. */
  void expectLostIndexPages(OptionalLong replica) {
    losingIndexPages = replica;
  }

  private boolean awaitsRepair(Copy copy, int index) {
    return copy.run.isUnknown(index) && losingIndexPages.equals(OptionalLong.of(copy.replica));
  }

  private void equal(List<Copy> copies, String when) {
    for (int i = 1; i < copies.size(); i++) {
      compare(copies.getFirst(), copies.get(i), when);
    }
  }

  private void compare(Copy left, Copy right, String when) {
    BlockRun a = left.run;
    BlockRun b = right.run;
    for (int i = 0; i < a.count(); i++) {
      boolean dataA = a.kinds()[i] == BlockKind.DATA;
      boolean dataB = b.kinds()[i] == BlockKind.DATA;
      boolean same =
          dataA == dataB
              && (!dataA || (a.versions()[i] == b.versions()[i] && a.crcs()[i] == b.crcs()[i]));
      if (!same && !awaitsRepair(left, i) && !awaitsRepair(right, i)) {
        throw new SimFailure(
            String.format(
                "%s: block %s is %s %x at replica %s and %s %x at replica %s",
                when,
                a.firstBlock() + i,
                a.kinds()[i],
                a.versions()[i],
                left.replica,
                b.kinds()[i],
                b.versions()[i],
                right.replica));
      }
    }
  }
}
