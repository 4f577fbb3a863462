package io.ashlar.sim;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.model.MembershipRules;
import io.ashlar.model.Snapshot;
import io.ashlar.sim.Liveness.Interruption;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * {@link Liveness} workloads that bound disk requests, for volumes that were written as a database
 * writes them: in pages of 8 KiB, in random order.
 */
final class AgedData {
  static final int PAGE_BLOCKS = 2;

  /** What a resync asked of its sources' disks. */
  record Cost(long reads, long bytes) {}

  private final Liveness liveness;
  private final SimRng rng;

  AgedData(Liveness liveness) {
    this.liveness = liveness;
    this.rng = liveness.rng;
  }

  void runOne() {
    switch (rng.nextInt(9)) {
      case 0 -> rebuild(1 + rng.nextInt(2));
      case 1 -> interleavedRebuild(8);
      case 2, 3 -> catchUp();
      case 4 -> idleTime();
      case 5 -> flatten();
      case 6 -> rollBack(1 + rng.nextInt(3));
      case 7 -> interruptedRollback();
      default -> {
        List<Interruption> all = List.of(Interruption.values());
        interruptedRebuild(all.get(rng.nextInt(all.size())));
      }
    }
  }

  /** Writes each volume's first pages, or a random part of them, taking turns page by page. */
  void age(List<LiveVolume> volumes, int pages, int written) {
    write(volumes, shuffled(pages), written);
  }

  private int[] shuffled(int pages) {
    int[] order = new int[pages];
    for (int i = 0; i < pages; i++) {
      int other = rng.nextInt(i + 1);
      order[i] = order[other];
      order[other] = i;
    }
    return order;
  }

  private static void write(List<LiveVolume> volumes, int[] order, int written) {
    for (int i = 0; i < written; i++) {
      for (LiveVolume volume : volumes) {
        volume.write((long) order[i] * PAGE_BLOCKS, PAGE_BLOCKS);
      }
      if (volumes.size() > 1 || i % 16 == 15 || i == written - 1) {
        volumes.forEach(volume -> volume.awaitRequests(60));
      }
    }
  }

  /** Runs the start of a resync, waits for its end, and verifies the volume. */
  static Cost resync(LiveCluster cluster, LiveVolume volume, LiveNode target, Runnable start) {
    Cost before = readsBeside(cluster, target);
    start.run();
    cluster.await("the resync", 3_600, () -> volume.isInSync(target));
    Cost after = readsBeside(cluster, target);
    cluster.atMost("heap that plans still hold", target.planBytes, 0);
    volume.verify();
    return new Cost(after.reads - before.reads, after.bytes - before.bytes);
  }

  static Cost rebuild(LiveCluster cluster, LiveVolume volume) {
    return resync(cluster, volume, cluster.node(2), () -> volume.addReplica(cluster.node(2)));
  }

  private static Cost readsBeside(LiveCluster cluster, LiveNode target) {
    List<SimDisk> disks =
        cluster.nodes.stream().filter(it -> it != target).map(it -> it.disk).toList();
    return new Cost(
        disks.stream().mapToLong(SimDisk::reads).sum(),
        disks.stream().mapToLong(SimDisk::readBytes).sum());
  }

  private static void expectLargeReads(LiveCluster cluster, Cost cost, int pages) {
    cluster.atMost("disk reads", cost.reads, pages * PAGE_BLOCKS * BLOCK_BYTES / (128.0 * 1024));
  }

  /** A rebuild takes one request for each 128 KiB. */
  void rebuild(int sources) {
    int pages = 2_048;
    LiveCluster cluster = liveness.cluster(0);
    LiveVolume volume = cluster.volume(sources);
    age(List.of(volume), pages, pages);
    expectLargeReads(cluster, rebuild(cluster, volume), pages);
    cluster.atMost("resync bytes", cluster.resyncBytes, 1.1 * volume.writtenBytes);
  }

  /** So does a catch-up, however its changes are scattered over the volume. */
  void catchUp() {
    int changes = 512;
    LiveCluster cluster = liveness.cluster(0);
    LiveVolume volume = cluster.volume(2);
    LiveNode away = cluster.node(1);
    age(List.of(volume), 2_048, 2_048);
    cluster.pass(10);
    away.kill();
    age(List.of(volume), 2_048, changes);
    expectLargeReads(cluster, resync(cluster, volume, away, away::start), changes);
  }

  /**
   * Between other volumes' pages, a hard disk reads on. The others skip them, since that is
   * cheaper.
   */
  void interleavedRebuild(int count) {
    int pages = 512;
    LiveCluster cluster = liveness.cluster(0);
    List<LiveVolume> volumes = Stream.generate(() -> cluster.volume(1)).limit(count).toList();
    age(volumes, pages, pages);
    LiveVolume volume = volumes.getFirst();
    for (int page = 0; page < 32; page++) { // lets the store measure its disk
      volume.readAndVerify((long) page * PAGE_BLOCKS, PAGE_BLOCKS);
    }
    volume.awaitRequests(10);
    Cost cost = rebuild(cluster, volume);
    if (cluster.disk == DiskProfile.HDD) {
      expectLargeReads(cluster, cost, pages);
    } else {
      long again = rereadPages(cluster);
      cluster.atMost("disk reads", cost.reads, 1.1 * pages + again);
      cluster.atMost("bytes read", cost.bytes, (2.0 * pages + again) * PAGE_BLOCKS * BLOCK_BYTES);
    }
  }

  /** So does flattening, beside the clone's own writes, trims and snapshots. */
  void flatten() {
    int pages = 1_024;
    LiveCluster cluster = liveness.cluster(0);
    LiveNode node = cluster.node(0);
    LiveVolume source = cluster.volume(1);
    age(List.of(source), pages, pages);
    LiveVolume clone = source.linkedClone(source.snapshot(1));
    long before = node.disk.reads();
    node.host.startHydration(clone.id());
    for (int step = 0; step < 6; step++) {
      clone.trim(rng.nextInt(pages * PAGE_BLOCKS), 1 + rng.nextInt(4));
      age(List.of(clone), pages, 1);
      if (step == 4) { // the blocks that it keeps are read one by one
        clone.snapshot(1);
      }
    }
    cluster.await("flattening", 60, () -> !clone.readsSourceOn(node));
    expectLargeReads(cluster, new Cost(node.disk.reads() - before, 0), pages);
    cluster.atMost("heap that plans still hold", node.planBytes, 0);
    clone.verify();
  }

  /** So does each pass of a rollback over the snapshot's blocks. */
  void rollBack(int replicas) {
    int pages = 1_024;
    LiveCluster cluster = liveness.cluster(0);
    LiveVolume volume = cluster.volume(replicas);
    Snapshot snapshot = overwrite(volume, pages, pages);
    long before = readsBeside(cluster, null).reads;
    volume.attach(cluster.node(rng.nextInt(replicas)));
    expectLargeReads(cluster, new Cost(readsBeside(cluster, null).reads - before, 0), 2 * pages);
    verifyRollback(cluster, volume, snapshot);
  }

  /**
   * A rollback is exact whether its plans pay, lack heap or need several windows, and also after
   * its coordinator was closed in the middle of one.
   */
  void interruptedRollback() {
    int pages = 256;
    LiveCluster cluster = liveness.cluster(0);
    LiveNode first = cluster.node(0);
    if (rng.oneIn(2)) {
      first.kill();
      first.cacheBytes = 1;
      first.start();
    }
    cluster.node(1).planBytesMax = rng.oneIn(2) ? 0 : Long.MAX_VALUE;
    LiveVolume volume = cluster.volume(2);
    Snapshot snapshot = overwrite(volume, 1 << (9 + rng.nextInt(8)), pages);
    volume.open(first);
    if (cluster.within(2, () -> first.planBytes > 0)) {
      long until = cluster.events.now() + rng.between(0, 100_000_000);
      cluster.await("part of the rollback", 1, () -> cluster.events.now() >= until);
    }
    volume.abandon();
    volume.attach(cluster.node(rng.nextInt(3)));
    verifyRollback(cluster, volume, snapshot);
  }

  /**
   * A rollback whose node is killed after every tenth of its reads finishes, and reads at most half
   * as much again as an undisturbed one.
   */
  void rollbackKilledOften(int pages, boolean scattered) {
    long undisturbed = 2L * pages * PAGE_BLOCKS; // the dry run, and the writing pass
    long read = rollBackKilledEvery(undisturbed / 10, pages, scattered);
    if (read > 1.5 * undisturbed) {
      throw new SimFailure("read %s blocks instead of %s".formatted(read, undisturbed));
    }
  }

  /** Returns the blocks that it has read from the snapshot. */
  private long rollBackKilledEvery(long blocks, int pages, boolean scattered) {
    LiveCluster cluster = liveness.cluster(0);
    LiveNode node = cluster.node(0);
    LiveVolume volume = cluster.volume(1);
    Snapshot snapshot =
        overwrite(volume, scattered ? shuffled(pages) : IntStream.range(0, pages).toArray(), pages);
    long read = 0;
    for (int kills = 0; ; kills++) {
      cluster.atMost("kills", kills, 20);
      volume.open(node);
      cluster.await(
          "the rollback", 600, () -> volume.isServing() || volume.rollbackBlocksRead() >= blocks);
      read += volume.rollbackBlocksRead();
      if (volume.isServing()) {
        verifyRollback(cluster, volume, snapshot);
        return read;
      }
      if (kills % 3 == 2) {
        node.losePower();
      } else {
        node.kill();
      }
      node.start();
    }
  }

  /** Leaves the volume detached, with a pending rollback to the returned snapshot. */
  private Snapshot overwrite(LiveVolume volume, int pages, int written) {
    return overwrite(volume, shuffled(pages), written);
  }

  private Snapshot overwrite(LiveVolume volume, int[] order, int written) {
    int pages = order.length;
    write(List.of(volume), order, written);
    Snapshot snapshot = volume.snapshot(1);
    write(List.of(volume), order, written);
    volume.trim(rng.nextInt(pages * PAGE_BLOCKS), 1 + rng.nextInt(16));
    volume.awaitRequests(10);
    volume.write((long) pages * PAGE_BLOCKS - 1, 3);
    volume.awaitRequests(10);
    volume.detach();
    volume.change(
        old -> MembershipRules.rollingBack(old, snapshot.number()).withRollbackUnstarted(true));
    return snapshot;
  }

  private static void verifyRollback(LiveCluster cluster, LiveVolume volume, Snapshot snapshot) {
    cluster.nodes.forEach(it -> cluster.atMost("heap that plans still hold", it.planBytes, 0));
    volume.expectContentOf(snapshot);
    volume.verify();
  }

  /** Reads in address order count as a scan, so the source's defragmenter repeats them. */
  private static long rereadPages(LiveCluster cluster) {
    return cluster.node(0).store.counters().defragmentedBlocks() / PAGE_BLOCKS;
  }

  /**
   * A rebuild of 32 s beside writes, trims and snapshots, interrupted every 10 s, finishes with at
   * most 1.3 times the data; twice if the target loses power. Small caches give it several windows.
   */
  void interruptedRebuild(Interruption interruption) {
    int pages = 1_024;
    int sources = 1 + rng.nextInt(2);
    LiveCluster cluster = liveness.cluster(1);
    LiveNode target = cluster.node(2);
    if (rng.oneIn(2)) {
      target.kill();
      target.cacheBytes = 1;
      target.start();
    }
    LiveVolume volume = cluster.volume(sources);
    age(List.of(volume), 4 * pages, pages);
    volume.addReplica(target);
    for (int second = 1; !cluster.within(1, () -> volume.isInSync(target)); second++) {
      cluster.atMost("seconds of rebuild", second, 120);
      volume.trim(rng.nextInt(4 * pages * PAGE_BLOCKS), 1 + rng.nextInt(16));
      volume.awaitRequests(10);
      age(List.of(volume), 4 * pages, 2);
      if (second % 3 == 0) {
        volume.snapshot(2);
      }
      if (second % 10 == 0 && !volume.isInSync(target)) {
        liveness.interrupt(cluster, volume, interruption, sources);
      }
    }
    double factor = interruption == Interruption.TARGET_POWER_LOSS ? 2 : 1.3;
    cluster.atMost("resync bytes", cluster.resyncBytes, factor * volume.writtenBytes);
    cluster.atMost("heap that plans still hold", target.planBytes, 0);
    volume.verify();
  }

  /**
   * After idle time, a first scan takes one request for each 128 KiB on any disk that is short of
   * requests. That holds through a restart, a snapshot and a few writes while the data moves.
   */
  void idleTime() {
    int pages = 1_024;
    LiveCluster cluster = liveness.cluster(0);
    LiveNode node = cluster.node(0);
    List<LiveVolume> volumes = Stream.generate(() -> cluster.volume(1)).limit(2).toList();
    volumes.forEach(volume -> volume.trim(0, LiveVolume.BLOCKS));
    volumes.forEach(volume -> volume.awaitRequests(10));
    age(volumes, pages, pages);
    LiveVolume volume = volumes.getFirst();
    cluster.await("defragmentation", 70, () -> node.store.counters().defragmentedBlocks() > 0);
    volume.snapshot(1);
    age(List.of(volume), pages, 2);
    node.kill();
    node.start();
    volumes.forEach(it -> it.attach(node));
    cluster.pass(90);
    long before = node.disk.reads();
    volumes.forEach(it -> it.readAndVerify(0, pages * PAGE_BLOCKS));
    volumes.forEach(it -> it.awaitRequests(60));
    expectLargeReads(cluster, new Cost(node.disk.reads() - before, 0), 2 * pages);
    volumes.forEach(LiveVolume::verify);
  }

  /** Once a hard disk is measured, a scan reads across batch headers. */
  void scanOfSmallBatches() {
    int mebibytes = 4;
    LiveCluster cluster = liveness.cluster(0);
    LiveVolume volume = cluster.volume(1);
    for (int first = 0; first < mebibytes * 256; first += 32) {
      volume.write(first, 32);
      volume.awaitRequests(10);
    }
    for (int block = 0; block < 32; block++) {
      volume.readAndVerify(block, 1);
      volume.awaitRequests(10);
    }
    long before = cluster.node(0).disk.reads();
    volume.readAndVerify(0, mebibytes * 256);
    volume.awaitRequests(10);
    // The store gets reads of 512 KiB, and splits them at a segment end or a longer gap.
    cluster.atMost("disk reads", cluster.node(0).disk.reads() - before, 3 * mebibytes);
  }
}
