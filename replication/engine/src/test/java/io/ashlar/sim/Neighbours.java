package io.ashlar.sim;

import io.ashlar.model.Blocks;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/** A database beside volumes that ask for more than the disks and the network can give. */
final class Neighbours {
  private static final long MILLI = 1_000_000;
  private static final int LARGE_BLOCKS = 256;
  private static final int VOLUME_BLOCKS = 8 * LARGE_BLOCKS;
  private static final int REQUESTS = 8;

  enum Load {
    LARGE_WRITES(LARGE_BLOCKS, 8),
    RANDOM_WRITES(1, 128),
    LARGE_READS(LARGE_BLOCKS, 16),
    RANDOM_READS(1, 128);

    private final int blocks;
    private final int depth;

    Load(int blocks, int depth) {
      this.blocks = blocks;
      this.depth = depth;
    }

    boolean reads() {
      return this == LARGE_READS || this == RANDOM_READS;
    }
  }

  private final LiveCluster cluster;

  Neighbours(Liveness hardware) {

    cluster = hardware.cluster(0);
  }

  void runOne() {
    SimRng rng = cluster.rng;
    lightVolumeIsServedFirst(
        Load.values()[rng.nextInt(Load.values().length)], 1 + rng.nextInt(3), rng.oneIn(2));
  }

  /**
   * The database waits for a few of its neighbours' requests, however deep their queues are. They
   * get equal shares, and no replica leaves.
   */
  void lightVolumeIsServedFirst(Load load, int neighbours, boolean sameNode) {
    LiveVolume database = cluster.volume(3);
    Liveness.fill(database, 1, Blocks.EXTENT_BLOCKS);
    long commitAlone = longest(() -> commit(database));
    long readAlone = longest(() -> read(database));

    long[] requests = new long[neighbours];
    List<LiveVolume> busy = new ArrayList<>();
    for (int i = 0; i < neighbours; i++) {
      busy.add(neighbour(load, cluster.node(sameNode ? 0 : 1)));
    }
    for (int i = 0; i < neighbours; i++) {
      int index = i;
      busy.get(i).startLoad(load.depth, () -> request(busy.get(index), load, requests[index]++));
    }
    var _ = longest(() -> commit(database)); // the windows adapt
    long[] before = requests.clone();
    long wait = queueNanos(load, neighbours);
    cluster.atMost("a commit, in ns", longest(() -> commit(database)), commitAlone + 3.0 * wait);
    cluster.atMost("a read, in ns", longest(() -> read(database)), readAlone + 1.5 * wait);

    LongSummaryStatistics shares =
        LongStream.range(0, neighbours)
            .map(i -> requests[(int) i] - before[(int) i])
            .summaryStatistics();
    cluster.expect(shares.getMin() > 0, "a neighbour starves");
    // A sequential reader keeps its replica for a while, and that may be behind a slow link.
    double spread = load == Load.LARGE_READS ? 4 : 2;
    cluster.atMost("the largest share", shares.getMax(), spread * shares.getMin() + load.depth);
    busy.forEach(LiveVolume::stopLoad);
    busy.forEach(it -> it.awaitRequests(60));
    cluster.atMost("evictions", cluster.logged("member_removed"), 0);
    database.verify();
  }

  /** One replica of a writer shares its disk with busy volumes, and lags far behind the others. */
  void loadEvictsNoReplica() {
    cluster.node(0).disk.scaleSizes(4);
    cluster.node(1).disk.profile(DiskProfile.NVME);
    cluster.node(2).disk.profile(DiskProfile.NVME);
    LiveVolume writer = cluster.volume(3);
    List<LiveVolume> busy = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      busy.add(cluster.volume(1));
    }
    busy.forEach(it -> it.startLoad(2, () -> it.write(0, LARGE_BLOCKS)));
    writer.startLoad(4, () -> writer.write(0, LARGE_BLOCKS));
    cluster.pass(12);
    cluster.atMost("evictions", cluster.logged("member_removed"), 0);
  }

  /** A neighbour on the same disk excuses only the time that a request has waited for it. */
  void slowReplicaIsEvicted(Consumer<LiveNode> slowDown) {
    List<LiveVolume> volumes = List.of(cluster.volume(3), cluster.volume(3));
    for (LiveVolume volume : volumes) {
      int[] requests = {0};
      volume.startLoad(
          1,
          () -> {
            if (requests[0]++ % 2 == 0) {
              volume.write(requests[0] % VOLUME_BLOCKS, 1);
            } else {
              volume.flush();
            }
          });
    }
    LiveNode slow = cluster.node(2);
    slowDown.accept(slow);
    cluster.await("the eviction", 25, () -> volumes.stream().noneMatch(it -> it.isInSync(slow)));
    cluster.atMost("evictions", cluster.logged("member_removed"), volumes.size());
    cluster.expect(cluster.logged("member_slow") > 0, "the replica has timed out instead");
  }

  /** What one queue may hold: 10 ms, and each neighbour's least work on a disk and on the wire. */
  private long queueNanos(Load load, int neighbours) {
    long bytes = (long) load.blocks * Blocks.BLOCK_BYTES;
    long disk =
        load.blocks == 1
            ? 12 * cluster.disk.serviceNanos(!load.reads(), 16 * bytes, true)
            : 2 * cluster.disk.serviceNanos(!load.reads(), bytes, true);
    long wire =
        cluster.link.transmit(new ServiceQueue(), 0, 2L * LARGE_BLOCKS * Blocks.BLOCK_BYTES);
    return 10 * MILLI + disk + neighbours * wire;
  }

  private LiveVolume neighbour(Load load, LiveNode node) {
    LiveVolume volume = cluster.volume(3);
    if (load.reads()) {
      Liveness.fill(volume, VOLUME_BLOCKS / Blocks.EXTENT_BLOCKS, Blocks.EXTENT_BLOCKS);
    }
    volume.detach();
    volume.attach(node);
    return volume;
  }

  private void request(LiveVolume volume, Load load, long number) {
    long first =
        load.blocks == 1
            ? cluster.rng.nextInt(VOLUME_BLOCKS)
            : number * load.blocks % VOLUME_BLOCKS;
    if (load.reads()) {
      volume.readAndVerify(first, load.blocks);
    } else {
      volume.write(first, load.blocks);
    }
  }

  private long commit(LiveVolume volume) {
    return volume.nanosOf(() -> volume.write(Blocks.EXTENT_BLOCKS, 1))
        + volume.nanosOf(volume::flush);
  }

  private long read(LiveVolume volume) {
    return volume.nanosOf(() -> volume.readAndVerify(cluster.rng.nextInt(Blocks.EXTENT_BLOCKS), 1));
  }

  private static long longest(LongSupplier request) {
    return LongStream.generate(request).limit(REQUESTS).max().orElseThrow();
  }
}
