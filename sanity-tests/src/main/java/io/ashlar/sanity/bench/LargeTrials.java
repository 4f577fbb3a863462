package io.ashlar.sanity.bench;

import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.Copies;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The cells on large and aged data, for a subject with one replica. They have a cluster of their
 * own, whose first node has the smallest map cache.
 */
final class LargeTrials {
  static final String MAP_CACHE = "8M";

  /** 6 GiB at the default size, whose map is three times the cache. */
  private static final int WIDE_FACTOR = 24;

  private static final int REBUILD_FACTOR = 8;
  private static final int IDLE_SECONDS_MAX = 120;
  private static final int SAMPLING_SECONDS = 3;
  private static final String[] RANDOM_PAGES = {"--rw=randwrite", "--bs=8k", "--iodepth=32"};

  /** A disk counts as idle after a minute. */
  private static final Duration UNTIL_IDLE = Duration.ofSeconds(70);

  private final Testbed testbed;
  private final Subject subject;
  private Optional<Target> wide = Optional.empty();
  private boolean hasSecondNode;

  LargeTrials(Testbed testbed, Subject subject) {
    this.testbed = testbed;
    this.subject = subject;
  }

  /** Twice the data of these cells, so that garbage collection does not dominate. */
  static long diskBytes(long sizeBytes, Collection<Cell> cells) {
    boolean wide = cells.contains(Cell.WIDE_READ) || cells.contains(Cell.WIDE_WRITE);
    long rebuilt =
        REBUILD_FACTOR
            * cells.stream().filter(it -> it == Cell.REBUILD || it == Cell.RANDOM_REBUILD).count();
    return (1L << 30) + sizeBytes * ((wide ? 2 * WIDE_FACTOR : 8) + rebuilt);
  }

  Trial beyondMapCache(Workload workload) throws IOException, InterruptedException {
    long bytes = WIDE_FACTOR * testbed.sizeBytes();
    if (wide.isEmpty()) {
      wide = Optional.of(writtenAtRandom("wide", bytes));
    }
    return seconds -> Bench.measure(workload, wide.get(), bytes, seconds, List.of());
  }

  /** On two nodes of its own, whose logs have wrapped so that garbage collection runs. */
  Trial nearlyFull() throws IOException, InterruptedException {
    long diskBytes = (1L << 30) + 8 * testbed.sizeBytes();
    DevCluster cluster = testbed.ownCluster(subject, "full", 2, diskBytes);
    long bytes =
        (long) (0.8 * cluster.diskMetric(Testbed.CLIENT, "ashlar_disk_bytes").orElseThrow())
            >> 20
            << 20;
    Target full =
        Testbed.device(
            cluster, Testbed.volume(cluster, "full", bytes, 2, CsiVolume.BLOCK), Testbed.CLIENT);
    onePass(full, bytes, "--rw=write", "--bs=1m", "--iodepth=4");
    while (cluster.diskMetric(Testbed.CLIENT, "ashlar_disk_collected_blocks_total").orElseThrow()
        == 0) {
      var _ = Bench.measure(Workload.RANDOM_WRITE_32, full, bytes, SAMPLING_SECONDS, List.of());
    }
    return seconds -> Bench.measure(Workload.RANDOM_WRITE_32, full, bytes, seconds, List.of());
  }

  /** After a first scan, and the idle time that defragmentation takes. */
  Trial agedScan() throws IOException, InterruptedException {
    long bytes = testbed.sizeBytes();
    Target aged = writtenAtRandom("aged", bytes);
    onePass(aged, bytes, "--rw=read", "--bs=1m", "--iodepth=4");
    if (subject.isVolume()) {
      awaitDefragmentation(cluster());
    }
    return seconds -> Bench.measure(Workload.SEQUENTIAL_READ, aged, bytes, seconds, List.of());
  }

  /** On a node of its own, which nothing else keeps busy. There is only one first scan. */
  Trial idleScan() throws IOException, InterruptedException {
    long bytes = testbed.sizeBytes();
    Target aged;
    if (subject.isVolume()) {
      DevCluster cluster = testbed.ownCluster(subject, "idle", 1, (1L << 30) + 16 * bytes);
      CsiVolume volume = Testbed.volume(cluster, "idle", bytes, 1, CsiVolume.BLOCK);
      aged = Testbed.device(cluster, volume, Testbed.CLIENT);
      onePass(aged, bytes, RANDOM_PAGES);
      Thread.sleep(UNTIL_IDLE);
      awaitDefragmentation(cluster);
    } else {
      aged = testbed.rawDisk("idle", bytes);
      onePass(aged, bytes, RANDOM_PAGES);
    }
    Sample first =
        Bench.measure(
            Workload.SEQUENTIAL_READ, aged, bytes, IDLE_SECONDS_MAX, List.of("--time_based=0"));
    return _ -> first;
  }

  private static void awaitDefragmentation(DevCluster cluster) throws InterruptedException {
    double before = -1;
    for (int idle = 0; idle < Testbed.SETUP_SECONDS; idle += SAMPLING_SECONDS) {
      Thread.sleep(SAMPLING_SECONDS * 1000L);
      double now =
          cluster.diskMetric(Testbed.CLIENT, "ashlar_disk_defragmented_blocks_total").orElse(0);
      if (now == before) {
        break;
      }
      before = now;
    }
  }

  /** Adds a second replica and removes it again. For the raw subject, dd copies a file. */
  Trial rebuild() throws IOException, InterruptedException {
    long bytes = REBUILD_FACTOR * testbed.sizeBytes();
    if (!subject.isVolume()) {
      onePass(target("source", bytes), bytes, "--rw=write", "--bs=1m", "--iodepth=4");
      List<String> prefix = testbed.rawDisk("source-copy", bytes).prefix();
      return _ -> copy(prefix, testbed.file("source"), bytes);
    }
    CsiVolume volume = source("source", "--rw=write", "--bs=1m", "--iodepth=4");
    return _ -> addAndRemoveReplica(volume);
  }

  /** With a new volume each time, since the source may defragment what a resync has read. */
  Trial randomRebuild() {
    return _ -> {
      CsiVolume volume = source("random-" + System.nanoTime(), RANDOM_PAGES);
      Sample speed = addAndRemoveReplica(volume);
      volume.unmount(Testbed.CLIENT);
      volume.detach(Testbed.CLIENT);
      volume.delete();
      return speed;
    };
  }

  private CsiVolume source(String name, String... pattern)
      throws IOException, InterruptedException {
    long bytes = REBUILD_FACTOR * testbed.sizeBytes();
    if (!hasSecondNode) {
      cluster().addNode((1L << 30) + bytes + bytes / 2);
      hasSecondNode = true;
    }
    CsiVolume volume =
        Testbed.volume(
            cluster(), name, bytes, 1, CsiVolume.BLOCK, Map.of("ashlar.io/keep-deleted", "0"));
    onePass(device(volume), bytes, pattern);
    return volume;
  }

  private static Sample copy(List<String> prefix, Path source, long bytes)
      throws IOException, InterruptedException {
    Bench.settle();
    long begun = System.nanoTime();
    String flags = "bs=1M iflag=direct oflag=direct conv=notrunc,fsync";
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of("dd", "if=" + source, "of=" + source + "-copy"));
    command.addAll(List.of(flags.split(" ")));
    var _ = Commands.run(Testbed.SETUP_SECONDS, command);
    return speed((double) bytes, (System.nanoTime() - begun) / 1e9);
  }

  private Sample addAndRemoveReplica(CsiVolume volume) throws IOException, InterruptedException {
    Bench.settle();
    Copies copies = new Copies(cluster(), volume.id());
    setReplicas(volume, 1);
    Copies.Resync resync = copies.awaitInSync(Testbed.CLIENT, 2);
    setReplicas(volume, 0);
    for (int i = 0; copies.isOn("node2") || copies.inSync(Testbed.CLIENT) > 1; i++) {
      if (i == IDLE_SECONDS_MAX) {
        throw new IOException("the second replica of " + volume.id() + " was not removed");
      }
      Thread.sleep(1000);
    }
    return speed(resync.bytes(), resync.seconds());
  }

  private void setReplicas(CsiVolume volume, int count) throws IOException, InterruptedException {
    var _ = cluster().cli(testbed.tree(subject), "volume", "set", volume.id(), "replicas=" + count);
  }

  private static Sample speed(double bytes, double seconds) {
    return Sample.only(bytes / (1 << 20) / seconds);
  }

  private DevCluster cluster() throws IOException, InterruptedException {
    return testbed.largeCluster(subject);
  }

  private Target target(String name, long bytes) throws IOException, InterruptedException {
    return subject.isVolume()
        ? device(Testbed.volume(cluster(), name, bytes, 1, CsiVolume.BLOCK))
        : testbed.rawDisk(name, bytes);
  }

  private Target device(CsiVolume volume) throws IOException, InterruptedException {
    return Testbed.device(cluster(), volume, Testbed.CLIENT);
  }

  private Target writtenAtRandom(String name, long bytes) throws IOException, InterruptedException {
    Target target = target(name, bytes);
    onePass(target, bytes, "--rw=randwrite", "--bs=4k", "--iodepth=64");
    return target;
  }

  static void onePass(Target target, long bytes, String... pattern)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(target.prefix());
    command.addAll(List.of("fio", "--name=pass", "--direct=1", "--size=" + bytes, "--end_fsync=1"));
    command.addAll(target.engine());
    command.addAll(List.of(pattern));
    var _ = Commands.run(4 * Testbed.SETUP_SECONDS, command);
  }
}
