package io.ashlar.sim;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.block.BlockRun;
import io.ashlar.block.Payload;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import io.ashlar.protocol.CoordinatorState;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.engine.StoreProbe;
import io.ashlar.store.engine.StoreProbe.Stored;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Blocks that rot on a disk, or cannot be read any more. All of them are on one node at a time, and
 * are mended by magic as soon as that node holds the only copy: a block whose last copy is gone is
 * gone, and proves nothing.
 */
final class SimDamage {
  private record Damaged(
      NodeId node, SimMedium medium, long block, long version, long offset, byte[] good) {}

  private final SimCluster cluster;
  private final SimRng rng;
  private final SimRng forgeries;
  private final List<Damaged> outstanding = new ArrayList<>();

  /** What the log moved as bad before it was mended. */
  private final List<Damaged> movedBad = new ArrayList<>();

  private boolean struck;
  private boolean honest;

  /** When each block was mended: by then a read may have found it damaged. */
  private final Map<Long, Long> mendedAt = new TreeMap<>();

  SimDamage(SimCluster cluster, SimRng rng) {
    this.cluster = cluster;
    this.rng = rng;
    this.forgeries = rng.fork("forgeries");
  }

  boolean any() {
    return !outstanding.isEmpty();
  }

  /** A copy that was carried on damaged differs in its digest, and that is right. */
  boolean everAny() {
    return struck;
  }

  /** Damage stays on the disks when an adoption gives their node another id. */
  private boolean isAt(Damaged damaged, SimNode node) {
    return cluster.node(damaged.node).id().equals(node.id());
  }

  /** Its blocks are nobody's any more. */
  void replicaDeleted(SimNode node) {
    outstanding.removeIf(it -> isAt(it, node));
    movedBad.removeIf(it -> isAt(it, node));
  }

  /** Whether this node's copy of the block is damaged, or, in this version, was moved as such. */
  boolean isOn(SimNode node, long block, long version) {
    return Stream.concat(
            outstanding.stream(), movedBad.stream().filter(it -> it.version == version))
        .anyMatch(it -> isAt(it, node) && it.block == block);
  }

  /**
   * Whether the last copy of one of these blocks was damaged while a request ran: it found it so
   * before it was mended.
   */
  boolean mendedSince(long start, long firstBlock, long count) {
    for (long block = firstBlock; block < firstBlock + count; block++) {
      if (mendedAt.getOrDefault(block, -1L) >= start || isBadInTheOnlyCopy(block)) {
        return true;
      }
    }
    return false;
  }

  /** Until it is written again, or another copy is there that has to answer. */
  private boolean isBadInTheOnlyCopy(long block) {
    return movedBad.stream()
        .filter(it -> it.block == block && cluster.node(it.node).up())
        .anyMatch(it -> isOnlyCopy(cluster.node(it.node)) && stillHas(it));
  }

  private boolean stillHas(Damaged damaged) {
    ReplicaStore store =
        cluster.node(damaged.node).engine().replica(SimCluster.VOLUME).orElseThrow();
    return StoreProbe.version(store, damaged.block) == damaged.version;
  }

  /**
   * Sometimes a member answers a coordinator that serves with other bytes than it was given, though
   * their checksum fits: its memory has changed them, or somebody who can write to its disks. Only
   * the tag of an encrypted block tells, and another member has to answer.
   */
  BlockRun forge(SimNode to, BlockRun run) {
    boolean serves =
        to.coordinator().filter(it -> it.state() == CoordinatorState.SERVING).isPresent();
    boolean others = cluster.records().possibleSets().stream().allMatch(set -> set.size() > 1);
    if (cluster.options().encrypted()
        && run.payload() != null
        && serves
        && others
        && !any()
        && !honest
        && forgeries.oneIn(8)) {
      // The same answer may come twice: its bytes are not ours to change.
      Payload forged = cluster.pool().lease(run.payload().lengthBytes());
      ByteBuffer bytes = forged.view();
      bytes.put(0, run.payload().view(), 0, bytes.capacity());
      int at = forgeries.nextInt(bytes.capacity());
      bytes.put(at, (byte) ~bytes.get(at));
      cluster.events().after(0, run::release);
      cluster.summary().forged++;
      for (int i = 0; i < run.count(); i++) {
        mendedAt.put(run.firstBlock() + i, cluster.events().now()); // the others may just leave
      }
      return new BlockRun(
          run.firstBlock(), run.kinds(), run.versions(), run.crcs(), run.seals(), forged);
    }
    return run;
  }

  /** Nothing is forged any more: a block is left that only one copy has intact. */
  void becomeHonest() {
    honest = true;
  }

  /** Damages a block that is not damaged yet. */
  void strike(SimNode node) {
    if (!mayStrike(node)) {
      return;
    }
    ReplicaStore store = node.engine().replica(SimCluster.VOLUME).orElseThrow();
    for (int i = 0; i < 50; i++) {
      long block = cluster.pickBlock(rng);
      OptionalLong offset = StoreProbe.settledOffset(store, block);
      if (offset.isPresent() && outstanding.stream().noneMatch(it -> it.block == block)) {
        damage(node, block, current(store, block), false);
        return;
      }
    }
  }

  private boolean mayStrike(SimNode node) {
    boolean elsewhere = outstanding.stream().anyMatch(it -> !isAt(it, node));
    Membership membership = cluster.records().view().membership();
    boolean member = membership.memberOn(node.id()).filter(Member::inSync).isPresent();
    return node.up() && !elsewhere && member && !isOnlyCopy(node);
  }

  /** Damages what only a snapshot still has of some block; false if there is none. */
  boolean strikeSnapshot(SimNode node) {
    if (!mayStrike(node)) {
      return false;
    }
    ReplicaStore store = node.engine().replica(SimCluster.VOLUME).orElseThrow();
    for (long block = 0; block < cluster.options().blocks(); block++) {
      Optional<Stored> kept = StoreProbe.settledInSnapshot(store, block);
      if (kept.isPresent()) {
        damage(node, block, kept.get(), false);
        return true;
      }
    }
    return false;
  }

  /**
   * Damages neighbours, each on another node, so that no copy has both; returns the first of them,
   * or -1 if there are none that it could be done to.
   */
  long strikeNeighbours(SimNode one, SimNode other) {
    ReplicaStore here = one.engine().replica(SimCluster.VOLUME).orElseThrow();
    ReplicaStore there = other.engine().replica(SimCluster.VOLUME).orElseThrow();
    for (long block = 0; block + 1 < cluster.options().blocks(); block++) {
      OptionalLong first = StoreProbe.settledOffset(here, block);
      OptionalLong second = StoreProbe.settledOffset(there, block + 1);
      if (first.isPresent() && second.isPresent()) {
        damage(one, block, current(here, block), true);
        damage(other, block + 1, current(there, block + 1), true);
        return block;
      }
    }
    return -1;
  }

  private static Stored current(ReplicaStore store, long block) {
    return StoreProbe.stored(store, block, StoreProbe.version(store, block)).orElseThrow();
  }

  /**
   * @param alone what is packed in the same pages stays good
   */
  private void damage(SimNode node, long block, Stored stored, boolean alone) {
    remember(node, block, stored);
    struck = true;
    SimDisk disk = node.diskOf(block);
    boolean shared = stored.lengthBytes() < BLOCK_BYTES;
    if (rng.oneIn(3) && !(shared && alone)) {
      cluster.summary().unreadable++;
      cluster.note("unreadable block " + block + " at " + node.id());
      ReplicaStore store = node.engine().replica(SimCluster.VOLUME).orElseThrow();
      StoreProbe.sharing(store, block, stored, cluster.options().blocks()).stream()
          .filter(other -> outstanding.stream().noneMatch(it -> it.block == other))
          .forEach(other -> remember(node, other, current(store, other)));
      disk.badSectors(stored.offset(), stored.lengthBytes());
    } else {
      cluster.summary().bitRot++;
      cluster.note("bit rot in block " + block + " at " + node.id());
      disk.medium().flipBit(stored.offset() + rng.nextInt(stored.lengthBytes()), rng.nextInt(8));
    }
  }

  /** What it holds is still good. */
  private void remember(SimNode node, long block, Stored stored) {
    byte[] good = new byte[stored.lengthBytes()];
    SimMedium medium = node.diskOf(block).medium();
    medium.read(stored.offset(), good);
    outstanding.add(new Damaged(node.id(), medium, block, stored.version(), stored.offset(), good));
  }

  /**
   * A resync has recorded a block as lost. That is right only if it could reach no copy but the
   * damaged one; the target then has the damage too.
   */
  void lostInResyncOf(SimNode target) {
    if (!any()) {
      return;
    }
    SimNode source = cluster.node(outstanding.getFirst().node);
    boolean alone =
        cluster.records().view().membership().members().stream()
            .filter(Member::inSync)
            .map(it -> cluster.node(it.node()))
            .filter(it -> it != source && it != target)
            .allMatch(it -> !it.up() || isCutOff(it, source) || isCutOff(it, target));
    if (alone && outstanding.stream().allMatch(it -> isAt(it, source))) {
      for (Damaged it : outstanding) {
        movedBad.add(new Damaged(target.id(), it.medium, it.block, it.version, it.offset, it.good));
      }
      mendAll();
    }
  }

  private boolean isCutOff(SimNode one, SimNode other) {
    return cluster.network().isCut(one.id(), other.id())
        || cluster.network().isCut(other.id(), one.id());
  }

  /** Something has changed: the damaged copy may have become the last one. */
  void look() {
    if (any() && isOnlyCopy(cluster.node(outstanding.getFirst().node))) {
      mendAll();
    }
  }

  /** No other member can be trusted with the data, in some set that the record may come to hold. */
  private boolean isOnlyCopy(SimNode node) {
    Membership membership = cluster.records().view().membership();
    return cluster.records().possibleSets().stream()
        .anyMatch(set ->
            membership.members().stream()
                .filter(it -> set.contains(it.replica()) && !it.node().equals(node.id()))
                .noneMatch(it ->
                    cluster.node(it.node()).up()
                        && SimChecks.trusted(cluster.node(it.node()), it)));
  }

  /** Every damaged copy was found, read or not, and is good again, or not needed any more. */
  boolean allRepaired() {
    return outstanding.stream().allMatch(this::isRepaired);
  }

  /** Nor is anything bad that was mended when the log had moved it already, and moves it again. */
  boolean allGood() {
    return allRepaired() && movedBad.stream().allMatch(this::isGood);
  }

  private boolean isRepaired(Damaged damaged) {
    SimNode node = cluster.node(damaged.node);
    boolean here =
        stored(node, damaged).filter(it -> it.offset() == damaged.offset).isPresent()
            && node.diskOf(damaged.block).medium() == damaged.medium;
    return !here && isGood(damaged);
  }

  private boolean isGood(Damaged damaged) {
    SimNode node = cluster.node(damaged.node);
    Optional<Stored> stored = stored(node, damaged);
    byte[] found = new byte[damaged.good.length];
    stored.ifPresent(it -> node.diskOf(damaged.block).medium().read(it.offset(), found));
    return stored.isEmpty() || Arrays.equals(found, damaged.good);
  }

  /** Empty if it is not needed any more: written anew, or the replica is being deleted. */
  private static Optional<Stored> stored(SimNode node, Damaged damaged) {
    return node.engine()
        .replica(SimCluster.VOLUME)
        .flatMap(store -> StoreProbe.stored(store, damaged.block, damaged.version));
  }

  void mendAll() {
    for (Damaged damaged : outstanding) {
      SimNode node = cluster.node(damaged.node);
      node.disks().heal();
      mendedAt.put(damaged.block, cluster.events().now());
      Optional<Stored> stored = stored(node, damaged);
      if (stored.isPresent()) {
        long offset = stored.get().offset();
        node.diskOf(damaged.block).medium().poke(offset, damaged.good);
        if (offset != damaged.offset) {
          // The log has moved it as a bad one: good bytes do not make it good, only another copy.
          movedBad.add(damaged);
        }
      }
    }
    outstanding.clear();
  }
}
