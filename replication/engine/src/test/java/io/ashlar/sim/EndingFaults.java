package io.ashlar.sim;

import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.NodeId;
import io.ashlar.model.Snapshot;
import io.ashlar.protocol.Timing;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.engine.StoreProbe;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * What happens to a cluster that is whole again and has no load any more: faults that a run under
 * faults cannot tell from others, since there something always goes on.
 */
final class EndingFaults {
  private final SimCluster cluster;
  private final SimOperator operator;

  EndingFaults(SimCluster cluster, SimOperator operator) {
    this.cluster = cluster;
    this.operator = operator;
  }

  /**
   * A member's process dies, and the newest bytes of its log rot before it is back. It may come
   * back without writes that it has acknowledged, and believe that it is clean; its tail marks or a
   * rest prevent that, and otherwise a resync compares it with a surviving peer
   * (docs/internals/store.md#torn-or-corrupt). In half of the cases the coordinator dies as well,
   * so that nobody remembers.
   */
  void rottenEnd(SimRng end) {
    Membership membership = cluster.records().view().membership();
    NodeId consumer = membership.coordinator().orElseThrow().node();
    List<SimNode> others =
        membership.members().stream()
            .map(member -> cluster.node(member.node()))
            .filter(node -> !node.id().equals(consumer))
            .toList();
    if (cluster.options().copies() == 1 || !end.oneIn(2)) {
      return;
    }
    SimNode victim = others.get(end.nextInt(others.size()));
    if (!cluster.options().writeBack() && !cluster.options().tight()) {
      cluster.loadFor(SimCluster.SECOND / 10); // so that no witness batch follows the last write
      cluster.await("answered", () -> cluster.outstanding() == 0 && cluster.allWell());
    }
    long blocks = cluster.options().blocks();
    List<Long> disks = StoreProbe.diskIds(storeOf(victim), blocks);
    boolean atRest =
        disks.size() > 1 && !cluster.options().writeBack() && end.fork("rest").oneIn(3);
    if (atRest) {
      cluster.events().runUntil(cluster.events().now() + 2 * Timing.DEFAULT.selfSync());
    }
    boolean needsPeer = disks.size() > 1 && !cluster.options().writeBack() && !atRest;
    long drawn = disks.isEmpty() ? 0 : disks.get(end.nextInt(disks.size()));
    long disk = needsPeer ? withOldestTail(storeOf(victim), disks) : drawn;
    OptionalLong newest = StoreProbe.newestBlock(storeOf(victim), disk, blocks);
    if (newest.isEmpty()) {
      return;
    }
    long block = newest.getAsLong();
    boolean settled = StoreProbe.settledOffset(storeOf(victim), block).isPresent();
    cluster.note("rotten end at " + victim.id());
    OptionalLong offset = StoreProbe.offset(storeOf(victim), block);
    SimMedium medium = victim.diskOf(block).medium();
    long version = StoreProbe.version(storeOf(victim), block);
    long joinedBy = joinAttempt(victim);
    victim.kill();
    medium.flipBit(offset.orElseThrow(), 0);
    if (end.oneIn(2) && (!needsPeer || others.size() > 1)) {
      cluster.node(consumer).kill();
      cluster.node(consumer).start();
    }
    victim.start();
    if (cluster.options().writeBack() && StoreProbe.version(storeOf(victim), block) != version) {
      throw new SimFailure("block " + block + " was discarded as torn despite its tail mark");
    }
    if (StoreProbe.offset(storeOf(victim), block).equals(offset)) {
      medium.flipBit(offset.orElseThrow(), 0); // a later batch vouches for it: the damage is known
      cluster.summary().vouchedEnds += settled ? 0 : 1;
    } else if (!settled && isIntact(victim, medium, block, version)) {
      cluster.note("a rotten move was discarded, and the block is at its previous location");
    } else if (atRest || settled) {
      throw new SimFailure("block " + block + " rotted at rest, and was taken for torn in flight");
    } else {
      cluster.summary().rottenEnds++;
    }
    cluster.events().runUntil(cluster.events().now() + 5 * SimCluster.SECOND);
    cluster.await("healed after a rotten end", cluster::allWell);
    cluster.checks().membersAreEqual("after a rotten end");
    if (needsPeer && !cluster.options().tight() && joinAttempt(victim) == joinedBy) {
      throw new SimFailure("I29: the tail of " + victim.id() + " was not compared with a peer");
    }
  }

  private long joinAttempt(SimNode node) {
    return cluster
        .records()
        .view()
        .membership()
        .memberOn(node.id())
        .map(Member::joinAttempt)
        .orElse(-1L);
  }

  /** A loss there does not show in the replica's highest version. */
  private long withOldestTail(ReplicaStore store, List<Long> disks) {
    return Collections.min(
        disks,
        Comparator.comparingLong(disk ->
            StoreProbe.newestBlock(store, disk, cluster.options().blocks()).stream()
                .map(block -> StoreProbe.version(store, block))
                .findFirst()
                .orElse(Long.MAX_VALUE)));
  }

  /** True after a discarded move, but not after a discarded write or repair. */
  private static boolean isIntact(SimNode node, SimMedium medium, long block, long version) {
    ReplicaStore store = storeOf(node);
    OptionalLong offset = StoreProbe.offset(store, block);
    if (offset.isEmpty() || StoreProbe.version(store, block) != version) {
      return false;
    }
    byte[] stored = new byte[StoreProbe.storedBytes(store, block)];
    medium.read(offset.getAsLong(), stored);
    CRC32C crc = new CRC32C();
    crc.update(stored);
    return (int) crc.getValue() == StoreProbe.peek(store, block, 1).crcs()[0];
  }

  private static ReplicaStore storeOf(SimNode node) {
    return node.engine().replica(SimCluster.VOLUME).orElseThrow();
  }

  /** What nobody reads is found damaged all the same, and made good by another copy. */
  void rotUnread(SimRng rot) {
    SimNode victim = cluster.nodes().get(rot.nextInt(cluster.nodes().size()));
    for (int i = 0; i < 3; i++) {
      cluster.damage().strike(victim);
    }
    awaitRepairs("repaired");
    if (cluster.damage().strikeSnapshot(victim)) {
      awaitRepairs("repaired in a snapshot");
      cluster.summary().rottenSnapshots++;
    }
    rotAcross();
  }

  private void awaitRepairs(String what) {
    cluster.await(what, cluster.damage()::allRepaired);
    cluster.damage().mendAll();
  }

  /** No copy is good, but of each block there is a good one. */
  private void rotAcross() {
    List<SimNode> inSync =
        cluster.records().view().membership().members().stream()
            .filter(Member::inSync)
            .map(member -> cluster.node(member.node()))
            .toList();
    long first =
        cluster.options().copies() == 2
            ? cluster.damage().strikeNeighbours(inSync.get(0), inSync.get(1))
            : -1;
    if (first >= 0) {
      cluster.consumer().client().orElseThrow().readBlocks(first, 2);
      cluster.await("read", () -> cluster.outstanding() == 0);
      awaitRepairs("repaired");
      cluster.summary().rottenAcross++;
    }
  }

  /**
   * A volume that nobody uses has everything on its disks, and every copy knows that it has: after
   * a power loss of everything it is served at once, with all its copies.
   */
  void powerCut() {
    operator.detach();
    cluster.await("detached", operator::isDetached);
    cluster.summary().powerCuts++;
    cluster.note("power cut");
    cluster.nodes().forEach(SimNode::powerLoss);
    cluster.nodes().forEach(SimNode::start);
    Membership before = cluster.records().view().membership();
    long joining = before.members().stream().filter(member -> !member.inSync()).count();
    operator.attachAgain();
    cluster.await("served after a power cut", cluster::allWell);
    if (cluster.records().view().membership().epoch() > before.epoch() + 2 + joining) {
      throw new SimFailure(
          "after a power cut the members were not taken as they are: " + cluster.describe());
    }
  }

  /** The volume gets back what a snapshot has, whoever dies meanwhile; and the snapshot stays. */
  void rollBack(SimRng rng, SimSnapshots snapshots) {
    List<Snapshot> there = cluster.records().view().membership().snapshots();
    if (there.isEmpty()) {
      return;
    }
    Snapshot wanted = there.get(rng.nextInt(there.size()));
    operator.detach();
    cluster.await("detached", operator::isDetached);
    cluster.note("roll back to " + wanted);
    boolean dryRun = rng.fork("dry run").oneIn(2);
    cluster
        .records()
        .change(old ->
            MembershipRules.rollingBack(without(old), wanted.number())
                .withRollbackUnstarted(dryRun));
    operator.attachAgain();
    if (rng.oneIn(2)) {
      cluster.events().runUntil(cluster.events().now() + rng.between(0, SimCluster.SECOND / 20));
      SimNode victim = cluster.nodes().get(rng.nextInt(cluster.nodes().size()));
      victim.kill();
      victim.start();
    }
    cluster.await("rolled back", () -> cluster.allWell() && isRolledBack());
    cluster.summary().rollbacks++;
    cluster.checks().membersAreEqual("after a rollback");
    snapshots.requireVolumeIs(wanted);
  }

  static Membership without(Membership old) {
    return old.withAttachment(Optional.empty(), old.generation() + 1);
  }

  private boolean isRolledBack() {
    return cluster.records().view().membership().rollback() == 0;
  }

  /**
   * Every copy of a volume in use loses its power, or only all disks do, and fail. The volume is
   * served again, with all its copies and everything that was flushed. If its user's machine goes
   * on, what he has written and not flushed may be gone while he still counts on it: then his
   * attachment is over.
   */
  void powerLossInUse(SimRng rng) {
    cluster.loadFor(rng.between(0, 2 * SimCluster.SECOND));
    SimNode consumer = cluster.consumer();
    Membership before = cluster.records().view().membership();
    boolean onlyDisks = rng.fork("only disks").oneIn(3);
    boolean livesOn = onlyDisks || (before.memberOn(consumer.id()).isEmpty() && rng.oneIn(2));
    cluster.note(
        (onlyDisks ? "failure of all disks" : "power loss of all")
            + (livesOn ? ", in use; the user's machine goes on" : ", in use"));
    if (onlyDisks) {
      cluster.summary().failedInUse++;
      failAllDisks();
    } else {
      cluster.summary().darkInUse++;
      List<SimNode> dark =
          cluster.nodes().stream().filter(node -> !livesOn || node != consumer).toList();
      dark.forEach(SimNode::powerLoss);
      dark.forEach(SimNode::start);
    }
    cluster.events().runUntil(cluster.events().now() + 3 * SimCluster.SECOND); // it shows
    // On full disks a copy cannot come back before somebody deletes something.
    cluster.await(
        "served after all copies lost their power in use",
        () -> cluster.options().tight() ? cluster.serving().isPresent() : cluster.allWell());
    long generation = cluster.records().view().membership().generation();
    if (livesOn != generation > before.generation()) {
      throw new SimFailure(
          "generation "
              + before.generation()
              + " became "
              + generation
              + ", user lives="
              + livesOn);
    }
    cluster.checks().membersAreEqual("after a power loss in use");
    cluster.checks().flushedIsThere();
  }

  /** Their processes notice it, and the next ones find them working, without what was in caches. */
  private void failAllDisks() {
    cluster.await(
        "answered", () -> cluster.outstanding() == 0); // reads may fail with the last disk
    List<SimNode> holders =
        cluster.nodes().stream()
            .filter(node -> node.engine().replica(SimCluster.VOLUME).isPresent())
            .toList();
    holders.forEach(node -> node.disks().breakAll());
    holders.forEach(node -> storeOf(node).sync(ignored -> {}));
    cluster.await(
        "every disk known for broken",
        () -> holders.stream().allMatch(node -> node.engine().failed()));
    cluster.events().runUntil(cluster.events().now() + SimCluster.SECOND / 100);
    holders.forEach(SimNode::kill);
    holders.forEach(SimNode::start);
  }

  /**
   * All machines are switched off in order while the volume is in use: that is no power loss, and
   * every copy knows.
   */
  void switchedOffInOrder(SimRng rng) {
    cluster.loadFor(rng.between(0, SimCluster.SECOND));
    cluster.note("all machines are switched off in order");
    int inSync = cluster.records().view().membership().inSyncCount();
    cluster.nodes().forEach(node -> node.stop(node::powerLoss));
    cluster.await("off", () -> cluster.nodes().stream().noneMatch(SimNode::up));
    if (cluster.records().view().membership().inSyncCount() < inSync
        && !cluster.options().tight()) {
      throw new SimFailure("a shutdown of all machines evicted a replica: " + cluster.describe());
    }
    cluster.nodes().forEach(SimNode::start);
    for (Member member : cluster.records().view().membership().members()) {
      boolean clean =
          cluster.node(member.node()).replicas().replica(SimCluster.VOLUME).orElseThrow().clean();
      if (member.inSync() && !clean) {
        throw new SimFailure(member.node() + " was switched off in order, and counts as unclean");
      }
    }
    cluster.await("served after all were switched off", cluster::allWell);
    cluster.checks().membersAreEqual("after all were switched off");
    cluster.summary().switchedOff++;
  }

  /**
   * A member's process is replaced in order, so quickly that its coordinator goes on with it; then
   * the machine loses its power, and the coordinator that knows what it had dies as well.
   */
  void powerLossAfterAnOrderlyEnd(SimRng rng) {
    SimNode consumer = cluster.consumer();
    List<SimNode> others =
        cluster.records().view().membership().members().stream()
            .map(member -> cluster.node(member.node()))
            .filter(node -> node != consumer)
            .toList();
    if (cluster.options().copies() == 1) {
      return;
    }
    SimNode victim = others.get(rng.nextInt(others.size()));
    cluster.note(victim.id() + " ends in order, comes back, and loses its power");
    victim.stop(victim::start);
    cluster.loadFor(rng.between(SimCluster.SECOND / 2, 2 * SimCluster.SECOND));
    victim.powerLoss();
    consumer.kill();
    victim.start();
    consumer.start();
    cluster.events().runUntil(cluster.events().now() + 3 * SimCluster.SECOND); // it shows
    cluster.await(
        "healed after an orderly end",
        () -> cluster.options().tight() ? cluster.serving().isPresent() : cluster.allWell());
    cluster.checks().membersAreEqual("after an orderly end and a power loss");
  }

  /**
   * The copies that are in sync are gone, and one that was left behind becomes the volume. Then
   * they come back after all: what they have and the volume has not must go. So must a snapshot
   * that was taken meanwhile, since nobody has left what it held.
   */
  void promoteWhoWasLeftBehind(SimRng rng, SimSnapshots snapshots) {
    int replicas = cluster.options().copies() - 1;
    boolean holdsWrites = cluster.options().mode().copiesToWrite(replicas) > replicas;
    if (replicas == 0 || holdsWrites || cluster.options().tight()) {
      return;
    }
    SimNode consumer = cluster.consumer();
    List<SimNode> holders =
        cluster.records().view().membership().members().stream()
            .map(member -> cluster.node(member.node()))
            .toList();
    List<SimNode> others = holders.stream().filter(node -> node != consumer).toList();
    SimNode behind = others.get(rng.nextInt(others.size()));
    cluster.note(behind.id() + " is left behind");
    behind.kill();
    cluster.loadFor(rng.between(3 * SimCluster.SECOND, 5 * SimCluster.SECOND));
    Member left = cluster.records().view().membership().memberOn(behind.id()).orElseThrow();
    if (left.inSync()) {
      throw new SimFailure(behind.id() + " is not there, and still in sync");
    }
    snapshots.takeOneMore();
    operator.detach();
    cluster.await("detached", operator::isDetached);
    holders.stream().filter(SimNode::up).forEach(SimNode::kill);
    behind.start();
    cluster.note(behind.id() + " becomes the volume");
    cluster.records().change(old -> MembershipRules.promoted(old, left.replica()));
    operator.attachAgain(behind);
    cluster.await("served by who was left behind", () -> cluster.serving().isPresent());
    snapshots.requireNothingElseInTheLast(left);
    holders.stream().filter(node -> !node.up()).forEach(SimNode::start);
    cluster.await("in sync with who was left behind", cluster::allWell);
    cluster.checks().membersAreEqual("after a promotion");
    cluster.summary().promotions++;
  }
}
