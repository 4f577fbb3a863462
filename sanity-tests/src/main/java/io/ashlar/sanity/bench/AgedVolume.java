package io.ashlar.sanity.bench;

import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * A volume as months of use leave it: written at random, with snapshots that expire, a block map
 * that exceeds its cache, and logs that need garbage collection. It has three nodes of its own.
 */
final class AgedVolume {
  /** 3 GiB at the default size, whose map is twice the cache. */
  private static final int SIZE_FACTOR = 12;

  private static final int SNAPSHOTS = 24;

  /** So many intervals between snapshots write as much as the volume holds. */
  private static final int INTERVALS_PER_PASS = 96;

  private AgedVolume() {}

  static long bytes(Testbed testbed) {
    return SIZE_FACTOR * testbed.sizeBytes();
  }

  static Target create(Testbed testbed, Subject subject) throws IOException, InterruptedException {
    long bytes = bytes(testbed);
    // A long measurement overwrites the whole volume once more, while the snapshots stay.
    DevCluster cluster = testbed.ownCluster(subject, "snapshots", 3, (1L << 30) + 5 * bytes / 2);
    for (String node : List.of("node1", "node2", "node3")) {
      cluster.upgrade(node, testbed.tree(subject), "--map-cache", LargeTrials.MAP_CACHE);
    }
    CsiVolume volume = Testbed.volume(cluster, "aged", bytes, subject.replicas, CsiVolume.BLOCK);
    Target target = Testbed.device(cluster, volume, Testbed.CLIENT);
    writeAtRandom(target, bytes, bytes);
    Queue<String> snapshots = new ArrayDeque<>();
    for (int i = 0; i < SNAPSHOTS || !collectsGarbage(cluster); i++) {
      if (snapshots.size() == SNAPSHOTS) {
        volume.deleteSnapshot(snapshots.remove());
      }
      snapshots.add(volume.takeSnapshot("aged-" + i));
      writeAtRandom(target, bytes, bytes / INTERVALS_PER_PASS);
    }
    return target;
  }

  private static boolean collectsGarbage(DevCluster cluster) throws InterruptedException {
    return cluster.diskMetric(Testbed.CLIENT, "ashlar_disk_collected_blocks_total").orElseThrow()
        > 0;
  }

  private static void writeAtRandom(Target target, long volumeBytes, long writtenBytes)
      throws IOException, InterruptedException {
    LargeTrials.onePass(
        target,
        volumeBytes,
        "--rw=randwrite",
        "--bs=4k",
        "--iodepth=64",
        "--randrepeat=0",
        "--io_size=" + writtenBytes);
  }
}
