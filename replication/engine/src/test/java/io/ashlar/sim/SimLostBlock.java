package io.ashlar.sim;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.BlockRequest.Status;
import io.ashlar.block.Payload;
import io.ashlar.model.Address;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.Snapshot;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.engine.StoreProbe;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/**
 * While a member is away a block rots on the others. That must not keep it from coming back. If
 * only one of them has it damaged, the member gets it from another one at once. If all have, and it
 * has that version itself, everybody gets it from there. Else the block is lost: whoever reads it
 * is told so, until it is written anew.
 */
final class SimLostBlock {
  private record Answer(Status status, byte[] data) {}

  /** Above every number that {@link SimSnapshots} uses. */
  private static final int SNAPSHOT = 100_000;

  private final SimCluster cluster;
  private final SimOperator operator;
  private final SimRng rng;

  SimLostBlock(SimCluster cluster, SimOperator operator, SimRng rng) {
    this.cluster = cluster;
    this.operator = operator;
    this.rng = rng;
  }

  void happen() {
    int replicas = cluster.options().copies() - 1;
    boolean holdsWrites = cluster.options().mode().copiesToWrite(replicas) > replicas;
    if (replicas == 0 || holdsWrites || cluster.options().tight()) {
      return;
    }
    List<SimNode> members =
        cluster.records().view().membership().members().stream()
            .map(member -> cluster.node(member.node()))
            .toList();
    List<SimNode> others = members.stream().filter(it -> it != cluster.consumer()).toList();
    SimNode away = others.get(rng.nextInt(others.size()));
    long[] had = versions(away);
    away.kill();
    cluster.loadFor(rng.between(3 * SimCluster.SECOND, 5 * SimCluster.SECOND));
    cluster.await("answered", () -> cluster.outstanding() == 0);
    if (cluster.records().view().membership().memberOn(away.id()).filter(Member::inSync).isPresent()
        || cluster.serving().isEmpty()) {
      away.start();
      return; // nothing was written
    }
    List<SimNode> there = members.stream().filter(it -> it != away).toList();
    boolean one = there.size() > 1 && rng.oneIn(3);
    OptionalLong found = pick(there, had, one || rng.oneIn(2));
    if (found.isEmpty()) {
      away.start();
      return;
    }
    long block = found.getAsLong();
    cluster.damage().becomeHonest();
    byte[] before = request(Kind.READ, block, null).data;
    if (Arrays.equals(before, new byte[BLOCK_BYTES])) {
      away.start();
      return; // nobody loses zeros: their checksum, and a page without anything, are all it takes
    }
    boolean lost = !one && StoreProbe.version(storeOf(there.getFirst()), block) != had[(int) block];
    List<SimNode> rotten = one ? List.of(there.get(rng.nextInt(there.size()))) : there;
    cluster.note("block " + block + " rots on " + rotten.size() + " of " + there.size());
    rotten.forEach(node -> rot(node, block));
    long lostBefore = cluster.summary().lostAtJoins;
    away.start();
    cluster.await("whole again without a block", cluster::allWell);
    if (one && cluster.summary().lostAtJoins > lostBefore) {
      throw new SimFailure("block " + block + " came damaged, and another copy was intact");
    }
    lost = lost && staysLost(block, before);
    if (lost) {
      cluster.summary().lostBlocks++;
    } else {
      require(block, request(Kind.READ, block, null), before);
      cluster.summary().savedBlocks++;
    }
    cluster.await("good on all copies", () -> members.stream().allMatch(it -> hasGood(it, block)));
    cluster.checks().membersAreEqual("after a block was lost");
    if (lost) {
      cancelRollback(block);
    }
  }

  private long[] versions(SimNode node) {
    return cluster.checks().peek(storeOf(node), 0, cluster.options().blocks()).versions();
  }

  /** One whose bytes can rot on each of these nodes without that the log takes it for torn. */
  private OptionalLong pick(List<SimNode> nodes, long[] had, boolean changed) {
    List<Long> candidates = new ArrayList<>();
    for (long block = 0; block < had.length; block++) {
      long at = block;
      boolean its = StoreProbe.version(storeOf(nodes.getFirst()), block) != had[(int) block];
      if (its == changed
          && nodes.stream()
              .allMatch(node -> StoreProbe.settledOffset(storeOf(node), at).isPresent())) {
        candidates.add(block);
      }
    }
    return candidates.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(candidates.get(rng.nextInt(candidates.size())));
  }

  private static ReplicaStore storeOf(SimNode node) {
    return node.engine().replica(SimCluster.VOLUME).orElseThrow();
  }

  private void rot(SimNode node, long block) {
    long offset = StoreProbe.offset(storeOf(node), block).orElseThrow();
    int bytes = StoreProbe.storedBytes(storeOf(node), block);
    node.diskOf(block).medium().flipBit(offset + rng.nextInt(bytes), rng.nextInt(8));
  }

  /**
   * Reads fail until the block is overwritten. Returns false if a log replay has brought back
   * exactly the original bytes, from another location.
   */
  private boolean staysLost(long block, byte[] original) {
    requireError(block);
    if (rng.oneIn(2)) {
      cluster.nodes().forEach(SimNode::kill);
      cluster.nodes().forEach(SimNode::start);
      cluster.await("served without a block", cluster::allWell);
      Answer read = request(Kind.READ, block, null);
      if (read.status != Status.IO_ERROR) {
        require(block, read, original);
        return false;
      }
    }
    cluster.serving().orElseThrow().takeSnapshot(snapshotNumber(), taken -> {});
    cluster.await("snapshot taken", () -> membership().snapshot(snapshotNumber()).isPresent());
    overwrite(block);
    return true;
  }

  /** The snapshot holds the lost block, and one more that a rollback could rewrite (I22). */
  private void cancelRollback(long lost) {
    long other = (lost + 1) % cluster.options().blocks();
    byte[] current = overwrite(other);
    reattachAfter(
        old -> MembershipRules.rollingBack(old, snapshotNumber()).withRollbackUnstarted(true));
    cluster.await(
        "rollback blocked",
        () ->
            cluster
                .serving()
                .filter(it -> it.machine().waitingFor().contains("cancel-rollback"))
                .isPresent());
    cluster.events().runUntil(cluster.events().now() + rng.between(0, 3 * SimCluster.SECOND));
    if (!membership().canCancelRollback()) {
      throw new SimFailure("I22: a rollback that needs a lost block has started");
    }
    reattachAfter(MembershipRules::rollbackCancelled);
    cluster.await("served after a cancelled rollback", cluster::allWell);
    require(other, request(Kind.READ, other, null), current);
  }

  private void reattachAfter(UnaryOperator<Membership> change) {
    operator.detach();
    cluster.await("detached", operator::isDetached);
    cluster.records().change(old -> change.apply(EndingFaults.without(old)));
    operator.attachAgain();
  }

  private Membership membership() {
    return cluster.records().view().membership();
  }

  private byte[] overwrite(long block) {
    byte[] bytes = new byte[BLOCK_BYTES];
    Stamps.fill(ByteBuffer.wrap(bytes), BLOCK_BYTES, cluster.nextStamp());
    Payload data = cluster.pool().lease(BLOCK_BYTES);
    data.view().put(bytes);
    Answer written = request(Kind.WRITE, block, data);
    if (written.status != Status.OK) {
      throw new SimFailure("writing block " + block + " gave " + written.status);
    }
    require(block, request(Kind.READ, block, null), bytes);
    return bytes;
  }

  private void requireError(long block) {
    Answer read = request(Kind.READ, block, null);
    if (read.status != Status.IO_ERROR) {
      throw new SimFailure("block " + block + " is on no copy, and was read: " + read.status);
    }
  }

  private static void require(long block, Answer read, byte[] wanted) {
    if (read.status != Status.OK || !Arrays.equals(read.data, wanted)) {
      throw new SimFailure("block " + block + " was read with " + read.status + ", or is another");
    }
  }

  private Answer request(Kind kind, long block, Payload data) {
    BlockDevice device = cluster.serving().orElseThrow();
    long session = device.openSession();
    Answer[] answer = new Answer[1];
    device.submit(
        session,
        new BlockRequest(
            kind,
            block * BLOCK_BYTES,
            BLOCK_BYTES,
            false,
            data,
            (status, read) -> answer[0] = new Answer(status, bytes(read))));
    cluster.await("answered", () -> answer[0] != null);
    device.endSession(session);
    return answer[0];
  }

  private static byte[] bytes(Payload data) {
    if (data == null) {
      return null;
    }
    byte[] bytes = new byte[data.lengthBytes()];
    data.view().get(bytes);
    data.release();
    return bytes;
  }

  private boolean hasGood(SimNode node, long block) {
    boolean[] good = new boolean[1];
    storeOf(node)
        .read(
            block,
            1,
            (result, run) -> {
              good[0] = run != null && run.kinds()[0] != BlockKind.CORRUPT;
              if (run != null) {
                run.release();
              }
            });
    cluster.events().runUntil(cluster.events().now() + SimCluster.SECOND / 10);
    return good[0];
  }

  private int snapshotNumber() {
    return cluster.isAged() ? Snapshot.NUMBER_MAX - Address.TAG_MAX / 2 : SNAPSHOT;
  }
}
