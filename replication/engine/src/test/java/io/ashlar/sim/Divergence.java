package io.ashlar.sim;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.ComparisonProgress;
import io.ashlar.model.DivergenceRules;
import io.ashlar.store.ReplicaStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * In-sync replicas silently forget writes, as after a revert of their disks. Comparisons must count
 * exactly the blocks that differ, also under load and interruptions, and keeping any replica must
 * give all its content (I42). The volume may be a linked clone of a source that has diverged too.
 */
final class Divergence {
  /** In different groups, windows and shards. */
  private static final long[] EXTENTS = {0, 1, 5, 4_100, 3_000_000};

  private static final int HOT_BLOCKS = 12;

  private record Block(long version, long stamp) {}

  private final LiveCluster cluster;
  private final SimRng rng;
  private final List<LiveNode> nodes;

  /** A source first. */
  private final List<LiveVolume> volumes = new ArrayList<>();

  private final Set<LiveNode> forgetful = new HashSet<>();

  private LiveVolume volume;
  private long ids;

  Divergence(SimRng rng, DiskProfile disk, LinkProfile link, int replicas) {
    this.rng = rng;
    cluster = new LiveCluster(rng, disk, link, 0);
    cluster.skewNanosMax = rng.oneIn(2) ? 0 : LiveCluster.SECOND / 50;
    nodes = cluster.nodes.subList(0, replicas);
    volume = cluster.volume(replicas);
    volumes.add(volume);
  }

  void run(boolean cloned) {
    churn(10);
    expectIdentical();
    forgetWrites();
    if (cloned) {
      volume = volume.linkedClone(volume.snapshot(Integer.MAX_VALUE));
      volumes.getFirst().detach();
      volumes.add(volume);
      forgetWrites();
    }
    churn(rng.nextInt(12));
    expectDifferences();
    repair(nodes.get(rng.nextInt(nodes.size())));
    for (LiveVolume each : volumes) {
      volume = each;
      volume.attach(nodes.getFirst());
      expectIdentical();
      volume.verify();
    }
  }

  // ---- load

  private void churn(int steps) {
    for (int i = 0; i < steps; i++) {
      change();
      volume.awaitRequests(30);
    }
  }

  /** Returns with writes in flight. */
  private void change() {
    long extent = EXTENTS[rng.nextInt(EXTENTS.length)] * EXTENT_BLOCKS;
    long block = extent + rng.nextInt(HOT_BLOCKS - 4);
    switch (rng.nextInt(14)) {
      case 0 -> volume.trim(extent, EXTENT_BLOCKS);
      case 1, 2 -> volume.trim(block, 1 + rng.nextInt(4));
      case 3, 4 -> {
        volume.awaitRequests(30);
        volume.snapshot(Integer.MAX_VALUE);
      }
      case 5 -> volume.thinSnapshots(1 + rng.nextInt(4));
      default -> volume.write(block, 1 + rng.nextInt(4));
    }
  }

  // ---- the fault

  /** Each chosen replica gets back what an extent held some writes ago. */
  private void forgetWrites() {
    for (int count = 1 + rng.nextInt(3); count > 0; count--) {
      LiveNode node = nodes.get(rng.nextInt(nodes.size()));
      forgetful.add(node);
      ReplicaStore store = volume.store(node);
      long first = EXTENTS[rng.nextInt(EXTENTS.length)] * EXTENT_BLOCKS;
      BlockRun old = read(store, first);
      churn(rng.nextInt(6));
      if (rng.oneIn(4)) {
        volume.trim(first, EXTENT_BLOCKS);
      } else {
        volume.write(first + rng.nextInt(HOT_BLOCKS - 4), 4);
      }
      volume.awaitRequests(30);
      cluster.pass(6); // the writes become durable and leave the tail, which a takeover would copy
      boolean[] done = {false};
      store.replace(old, Long.MAX_VALUE, _ -> store.vouch(_ -> done[0] = true));
      cluster.await("reverting blocks", 10, () -> done[0]);
    }
  }

  // ---- what the replicas really hold

  private BlockRun read(ReplicaStore store, long address) {
    BlockRun[] found = {null};
    store.read(address, HOT_BLOCKS, (_, run) -> found[0] = run);
    cluster.await("a read", 10, () -> found[0] != null);
    return found[0];
  }

  /** The data blocks of the volume and its snapshots, by address. */
  private Map<Long, Block> content(LiveVolume of, LiveNode node) {
    Map<Long, Block> content = new HashMap<>();
    for (int view : of.views()) {
      for (long extent : EXTENTS) {
        long first = Address.of(view, extent * EXTENT_BLOCKS);
        BlockRun run = read(of.store(node), first);
        for (int i = 0; i < run.count(); i++) {
          if (run.kinds()[i] == BlockKind.DATA) {
            long stamp = run.payload().view().getLong(run.payloadOffset(i));
            content.put(first + i, new Block(run.versions()[i], stamp));
          }
        }
        run.release();
      }
    }
    return content;
  }

  private int differingBlocks() {
    Map<Long, Block> first = content(volume, nodes.getFirst());
    Set<Long> blocks = new HashSet<>();
    for (LiveNode node : nodes.subList(1, nodes.size())) {
      Map<Long, Block> other = content(volume, node);
      Stream.concat(first.keySet().stream(), other.keySet().stream())
          .filter(address -> !Objects.equals(first.get(address), other.get(address)))
          .forEach(address -> blocks.add(Address.block(address)));
    }
    return blocks.size();
  }

  // ---- checks

  private void expectIdentical() {
    for (int round = 0; round < 4; round++) {
      ComparisonProgress result = compare(true);
      cluster.expect(!result.differs(), "I42: a false difference: " + result);
    }
  }

  /** Writes and resyncs only ever remove differences. */
  private void expectDifferences() {
    int before = differingBlocks();
    ComparisonProgress found = compare(false);
    expectNoAdviceForStaleReplica(found);
    long idle = found.differingBlocks();
    cluster.expect(idle == before, "I42: %d blocks differ, not %d".formatted(before, idle));
    long loaded = compare(true).differingBlocks();
    int after = differingBlocks();
    cluster.expect(
        after <= loaded && loaded <= before,
        "I42: %d blocks differed at first and %d at last, not %d".formatted(before, after, loaded));
  }

  /** The status advises keeping the replica that lacks the fewest blocks. */
  private void expectNoAdviceForStaleReplica(ComparisonProgress found) {
    if (forgetful.size() > 1) {
      return;
    }
    long stale = found.sides().get(nodes.indexOf(forgetful.iterator().next())).missingBlocks();
    cluster.expect(
        found.sides().stream().allMatch(it -> it.missingBlocks() <= stale),
        "the only stale replica seems to lack less than a current one: " + found);
  }

  private ComparisonProgress compare(boolean disturbed) {
    awaitInSync(volume);
    ComparisonProgress progress =
        ComparisonProgress.start(++ids, LongStream.rangeClosed(1, nodes.size()).boxed().toList());
    for (int step = 0; !progress.isFinished(); step++) {
      cluster.atMost("steps of a comparison", step, 2_000);
      if (disturbed) {
        change();
      }
      progress = volume.compare(progress);
      cluster.events.runUntil(cluster.events.now() + rng.between(0, LiveCluster.SECOND / 25));
      if (disturbed && rng.oneIn(40)) {
        volume.awaitRequests(30);
        interrupt();
      }
    }
    volume.awaitRequests(30);
    awaitInSync(volume);
    cluster.expect(progress.unreadableExtents() == 0, "extents were skipped: " + progress);
    return progress;
  }

  private void interrupt() {
    if (rng.oneIn(2)) {
      volume.detach();
      volume.attach(nodes.getFirst());
    } else {
      nodes.getLast().kill();
      nodes.getLast().start();
      cluster.pass(1);
    }
  }

  private void awaitInSync(LiveVolume of) {
    cluster.await(
        "a resync",
        120,
        () ->
            nodes.stream()
                .allMatch(it -> of.isInSync(it) && of.store(it).meta().incomplete().isEmpty()));
  }

  // ---- the repair

  /** A clone is repaired before its source or after it. */
  private void repair(LiveNode kept) {
    volume.detach();
    for (LiveVolume each : volumes) {
      Map<Long, Long> stamps = new HashMap<>();
      content(each, kept).forEach((address, block) -> stamps.put(address, block.stamp()));
      each.expectContent(stamps);
    }
    for (LiveVolume each : rng.oneIn(2) ? volumes : volumes.reversed()) {
      volume = each;
      volume.change(old -> DivergenceRules.keeping(old, kept.replica));
      volume.attach(kept);
      churn(rng.nextInt(4));
      LiveNode other = nodes.get((nodes.indexOf(kept) + 1) % nodes.size());
      if (rng.oneIn(3)) {
        other.kill();
        other.start();
        cluster.pass(1);
      }
      awaitInSync(volume);
      volume.verify();
      volume.detach();
      cluster.pass(1);
    }
  }
}
