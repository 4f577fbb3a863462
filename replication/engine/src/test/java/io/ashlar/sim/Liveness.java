package io.ashlar.sim;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.model.Blocks;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Workloads that must finish within bounds on any hardware. A seed draws one, and its hardware. */
final class Liveness {
  /** What happens to a rebuild every ten seconds. */
  enum Interruption {
    NOTHING,
    TARGET_RESTART,
    SOURCE_RESTART,
    MOVE,
    DETACH,
    TARGET_POWER_LOSS
  }

  final SimRng rng;
  private final DiskProfile disk;
  private final LinkProfile link;

  Liveness(SimRng rng, DiskProfile disk, LinkProfile link) {
    this.rng = rng;
    this.disk = disk;
    this.link = link;
  }

  static SimSummary run(long seed) {
    SimRng rng = new SimRng(seed);
    Liveness run = new Liveness(rng, DiskProfile.draw(rng), LinkProfile.draw(rng));
    boolean alone = rng.oneIn(4);
    try {
      int special = Workload.of(seed) == Workload.DIVERGENCE ? -2 : -1;
      switch (Workload.of(seed) != Workload.LIVENESS ? special : rng.nextInt(20)) {
        case -2 -> new Divergence(rng, run.disk, run.link, 2 + rng.nextInt(2)).run(rng.oneIn(2));
        case -1 -> new FamilyChurn(rng, run.disk, run.link).run();
        case 0 -> run.scatteredReads(alone ? 1 : 1 + rng.nextInt(4));
        case 1 -> run.bulkWrites(alone ? 1 : 2 + rng.nextInt(5));
        case 2 -> run.stall(rng.oneIn(2));
        case 3 -> run.catchUp();
        case 4 -> run.rebuildWithSnapshots(1 + rng.nextInt(20));
        case 5 -> run.trimmedVolume();
        case 6, 7, 8 -> new SweepChurn(run.cluster(0)).run();
        case 12, 13, 14 -> new SweepChurn(run.cluster(0)).linked(1 + rng.nextInt(3)).run();
        case 15, 16, 17 -> new AgedData(run).runOne();
        case 18, 19 -> new Neighbours(run).runOne();
        default ->
            run.rebuild(
                Interruption.values()[rng.nextInt(Interruption.values().length)],
                1 + rng.nextInt(2),
                rng.oneIn(2));
      }
    } catch (RuntimeException e) {
      throw new SimFailure("seed " + seed + ": " + e.getMessage(), e);
    }
    SimSummary summary = new SimSummary();
    summary.seeds = 1;
    return summary;
  }

  LiveCluster cluster(long resyncExtentsPerSecond) {
    return new LiveCluster(rng, disk, link, resyncExtentsPerSecond);
  }

  static void fill(LiveVolume volume, int extents, int blocksEach) {
    for (long extent = 0; extent < extents; extent++) {
      volume.write(extent * EXTENT_BLOCKS, blocksEach);
    }
    volume.awaitRequests(60);
  }

  /** Large reads of randomly written data finish, and no block is read twice. */
  void scatteredReads(int count) {
    int blocks = 1_024;
    LiveCluster cluster = cluster(0);
    List<LiveVolume> volumes = Stream.generate(() -> cluster.volume(2)).limit(count).toList();
    for (LiveVolume volume : volumes) {
      for (long i = 0; i < blocks; i++) {
        volume.write(i * 397 % blocks, 1);
      }
      volume.awaitRequests(60);
    }
    long before = cluster.node(0).disk.reads();
    volumes.forEach(volume -> volume.readAndVerify(0, blocks));
    volumes.forEach(volume -> volume.awaitRequests(11 * count));
    cluster.atMost("evictions", cluster.logged("member_removed"), 0);
    // The defragmenter reads a few extents meanwhile.
    cluster.atMost("disk reads", cluster.node(0).disk.reads() - before, 1.2 * blocks * count);
  }

  /**
   * Each volume submits the equivalent of 64 MiB at once. The writers slow down, and no replica
   * leaves.
   */
  void bulkWrites(int count) {
    LiveCluster cluster = cluster(0);
    List<LiveVolume> volumes = Stream.generate(() -> cluster.volume(2)).limit(count).toList();
    volumes.forEach(volume -> fill(volume, 1, 1));
    cluster.nodes.forEach(node -> node.disk.scaleSizes(16));
    for (LiveVolume volume : volumes) {
      if (rng.oneIn(2)) {
        volume.detach();
        volume.attach(cluster.node(1));
      }
    }
    volumes.forEach(volume -> volume.write(0, 1_024));
    volumes.forEach(volume -> volume.awaitRequests(3 * count));
    cluster.atMost("evictions", cluster.logged("member_removed"), 0);
    volumes.forEach(LiveVolume::verify);
  }

  /** A hung disk or a dead node stalls a write for at most three seconds. */
  void stall(boolean diskHangs) {
    LiveCluster cluster = cluster(0);
    LiveVolume volume = cluster.volume(2);
    fill(volume, 8, EXTENT_BLOCKS);
    if (diskHangs) {
      cluster.node(1).disk.hang(3_600 * LiveCluster.SECOND);
    } else {
      cluster.node(1).losePower();
    }
    volume.write(0, EXTENT_BLOCKS);
    volume.awaitRequests(3);
    volume.verify();
  }

  /** A replica that missed one block in each extent receives at most twice the changes. */
  void catchUp() {
    int extents = 48;
    LiveCluster cluster = cluster(0);
    LiveVolume volume = cluster.volume(2);
    LiveNode away = cluster.node(1);
    fill(volume, extents, EXTENT_BLOCKS);
    away.kill();
    fill(volume, extents, 1);
    away.start();
    cluster.await("the catch-up", 10, () -> volume.isInSync(away));
    cluster.atMost("resync bytes", cluster.resyncBytes, 2.0 * extents * Blocks.BLOCK_BYTES);
    volume.verify();
  }

  /**
   * A rebuild describes each extent once, and once more if it is scattered. It copies each block
   * once, however many snapshots have it.
   */
  void rebuildWithSnapshots(int snapshots) {
    int extents = 32;
    LiveCluster cluster = cluster(0);
    LiveVolume volume = cluster.volume(1);
    fill(volume, extents, 16);
    for (int i = 0; i < snapshots; i++) {
      volume.snapshot(snapshots);
      scribble(volume, extents, 16);
    }
    volume.addReplica(cluster.node(1));
    cluster.await("the rebuild", 30, () -> volume.isInSync(cluster.node(1)));
    cluster.atMost("extents described", cluster.extentsDescribed, 2.0 * extents);
    cluster.atMost("resync bytes", cluster.resyncBytes, 1.1 * volume.writtenBytes);
    volume.verify();
  }

  private void scribble(LiveVolume volume, int extents, int requests) {
    for (int i = 0; i < requests; i++) {
      long block = (long) rng.nextInt(extents) * EXTENT_BLOCKS + rng.nextInt(4);
      if (rng.oneIn(4)) {
        volume.trim(block, 1 + rng.nextInt(4));
      } else {
        volume.write(block, 1);
      }
    }
    volume.awaitRequests(10);
  }

  /** A trimmed terabyte costs a rebuild seconds and a few kilobytes. */
  void trimmedVolume() {
    LiveCluster cluster = cluster(32);
    LiveVolume volume = trimmed(cluster);
    volume.addReplica(cluster.node(1));
    cluster.await("the rebuild", 15, () -> volume.isInSync(cluster.node(1)));
    cluster.atMost("resync bytes", cluster.resyncBytes, 1.2 * volume.writtenBytes);
    volume.verify();
  }

  LiveVolume trimmed(LiveCluster cluster) {
    LiveVolume volume = cluster.volume(1);
    volume.trim(0, LiveVolume.BLOCKS);
    for (int i = 0; i < 16; i++) {
      volume.write(rng.between(0, LiveVolume.BLOCKS - 16), 16);
    }
    volume.awaitRequests(10);
    return volume;
  }

  /**
   * A rebuild of 32 s beside a writer, interrupted every 10 s, finishes with at most 1.2 times the
   * data. A power loss also costs what was not synced, for at most twice the data.
   *
   * @param schedule whether a snapshot is taken every three seconds, and two are kept
   */
  void rebuild(Interruption interruption, int sources, boolean schedule) {
    int extents = 512;
    LiveCluster cluster = cluster(1);
    LiveVolume volume = cluster.volume(sources);
    LiveNode target = cluster.node(2);
    fill(volume, extents, 4);
    volume.addReplica(target);
    for (int second = 1; !cluster.within(1, () -> volume.isInSync(target)); second++) {
      cluster.atMost("seconds of rebuild", second, 120);
      scribble(volume, extents, 2);
      if (schedule && second % 3 == 0) {
        volume.snapshot(2);
      }
      if (second % 10 == 0 && !volume.isInSync(target)) {
        interrupt(cluster, volume, interruption, sources);
      }
    }
    double factor = interruption == Interruption.TARGET_POWER_LOSS ? 2 : 1.2;
    cluster.atMost("resync bytes", cluster.resyncBytes, factor * volume.writtenBytes);
    if (interruption == Interruption.NOTHING) {
      cluster.atMost("aborted attempts", cluster.logged("resync_given_up"), 0);
    }
    volume.verify();
  }

  void interrupt(LiveCluster cluster, LiveVolume volume, Interruption interruption, int sources) {
    switch (interruption) {
      case NOTHING -> {}
      case TARGET_RESTART -> restart(volume, cluster.node(2), LiveNode::kill);
      case TARGET_POWER_LOSS -> restart(volume, cluster.node(2), LiveNode::losePower);
      case SOURCE_RESTART -> restart(volume, cluster.node(rng.nextInt(sources)), LiveNode::kill);
      case MOVE, DETACH -> {
        volume.detach();
        cluster.pass(interruption == Interruption.DETACH ? 20 : 0);
        volume.attach(cluster.node(rng.nextInt(3)));
      }
    }
  }

  private static void restart(LiveVolume volume, LiveNode node, Consumer<LiveNode> end) {
    end.accept(node);
    node.start();
    if (volume.isAttachedTo(node)) {
      volume.attach(node);
    }
  }
}
