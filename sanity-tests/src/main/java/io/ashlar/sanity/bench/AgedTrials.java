package io.ashlar.sanity.bench;

import static io.ashlar.sanity.bench.Testbed.CLIENT;

import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.Copies;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The cells that count the disk reads of copies, for a volume that was written in pages of 8 KiB in
 * random order. The kernel counts them on the first node's loop device. One volume goes through all
 * copies, and the next is aged when a cell is measured again. The nodes have the smallest map
 * cache, so that a plan's window is 680 MiB.
 */
final class AgedTrials {
  private static final long GIB = 1L << 30;
  private static final String OTHER = "node2";

  /** An increment and a catch-up each follow changes to this part of the pages. */
  private static final int CHANGED_PART = 10;

  private interface Copy {
    void run() throws IOException, InterruptedException;
  }

  private final Testbed testbed;
  private final Subject subject;
  private final int interleaved;
  private final long bytes;
  private final Map<Cell, Sample> unreported = new EnumMap<>(Cell.class);
  private final List<Cell> wanted = new ArrayList<>();
  private DevCluster cluster;
  private Path statistics;

  AgedTrials(Testbed testbed, Subject subject, int interleaved) {
    this.testbed = testbed;
    this.subject = subject;
    this.interleaved = interleaved;
    this.bytes = testbed.sizeBytes();
  }

  Trial reads(Cell cell) throws IOException, InterruptedException {
    if (cluster == null) {
      start();
    }
    wanted.add(cell);
    return _ -> {
      if (!unreported.containsKey(cell)) {
        measure("aged-" + System.nanoTime());
      }
      return unreported.remove(cell);
    };
  }

  private void start() throws IOException, InterruptedException {
    cluster =
        testbed.ownCluster(
            subject, "aged", 2, GIB, "--node-flag", "--map-cache=" + LargeTrials.MAP_CACHE);
    String device = addDisk(CLIENT, 2 * GIB + 2 * bytes * interleaved);
    var _ = addDisk(OTHER, 2 * GIB + 2 * bytes);
    statistics = Path.of("/sys/block").resolve(Path.of(device).getFileName()).resolve("stat");
    Path backups = Files.createDirectories(testbed.file("backups-of-" + subject));
    cli("backup", "target", "set", "bench", "file://" + backups, "--rate", "0");
    Thread.sleep(Duration.ofSeconds(3)); // until a heartbeat has reported the free space
  }

  private String addDisk(String node, long size) throws IOException, InterruptedException {
    String file = testbed.file("aged-" + node + "-of-" + subject).toString();
    return testbed.addLoopDevice(subject, cluster, node, file, size);
  }

  private void measure(String name) throws IOException, InterruptedException {
    List<CsiVolume> volumes = new ArrayList<>();
    Map<String, String> parameters =
        Map.of("ashlar.io/disk-class", "device", "ashlar.io/keep-deleted", "0");
    while (volumes.size() < interleaved) {
      volumes.add(
          Testbed.volume(
              cluster, name + "-" + volumes.size(), bytes, 1, CsiVolume.BLOCK, parameters));
    }
    CsiVolume volume = volumes.getFirst();
    write(volumes, bytes);
    if (wanted.contains(Cell.AGED_BACKUP) || wanted.contains(Cell.AGED_INCREMENT)) {
      count(Cell.AGED_BACKUP, bytes, () -> backUp(volume, name + "-full"));
      write(volumes, bytes / CHANGED_PART);
      count(Cell.AGED_INCREMENT, bytes / CHANGED_PART, () -> backUp(volume, name + "-next"));
      cli("backup", "delete", name + "-next", "--yes");
      cli("backup", "delete", name + "-full", "--yes");
    }
    if (wanted.contains(Cell.AGED_REBUILD) || wanted.contains(Cell.AGED_CATCH_UP)) {
      replicate(volumes);
    }
    for (CsiVolume each : volumes) {
      each.unmount(CLIENT);
      each.detach(CLIENT);
      each.delete();
    }
  }

  private void replicate(List<CsiVolume> volumes) throws IOException, InterruptedException {
    Copies copies = new Copies(cluster, volumes.getFirst().id());
    count(
        Cell.AGED_REBUILD,
        bytes,
        () -> {
          cli("volume", "set", volumes.getFirst().id(), "replicas=1");
          var _ = copies.awaitInSync(CLIENT, 2);
        });
    if (wanted.contains(Cell.AGED_CATCH_UP)) {
      cluster.act("block", OTHER);
      write(volumes, bytes / CHANGED_PART);
      Copies.awaitSampleAfter(System.nanoTime());
      count(
          Cell.AGED_CATCH_UP,
          bytes / CHANGED_PART,
          () -> {
            cluster.act("heal", OTHER);
            var _ = copies.awaitInSync(CLIENT, 2);
          });
    }
  }

  /** One fio job takes the volumes in turn, page by page. */
  private void write(List<CsiVolume> volumes, long bytesEach)
      throws IOException, InterruptedException {
    List<String> paths = volumes.stream().map(it -> it.target(CLIENT).toString()).toList();
    String options =
        "fio --name=age --direct=1 --ioengine=libaio --rw=randwrite --bs=8k --iodepth=32"
            + " --randrepeat=0 --end_fsync=1";
    List<String> command = new ArrayList<>(List.of(options.split(" ")));
    command.add("--filename=" + String.join(":", paths));
    command.add("--io_size=" + bytesEach * volumes.size());
    var _ = Commands.run(4 * Testbed.SETUP_SECONDS, cluster.execCommand(CLIENT, command));
  }

  private void backUp(CsiVolume volume, String name) throws IOException, InterruptedException {
    cli("backup", "create", name, "--volume", volume.id(), "--target", "bench");
  }

  private void cli(String... arguments) throws IOException, InterruptedException {
    var _ = cluster.cli(testbed.tree(subject), arguments);
  }

  private void count(Cell cell, long copiedBytes, Copy copy)
      throws IOException, InterruptedException {
    long before = completedReads();
    copy.run();
    unreported.put(cell, Sample.only((double) (completedReads() - before) * GIB / copiedBytes));
  }

  private long completedReads() throws IOException {
    return Long.parseLong(Files.readString(statistics).strip().split(" ", 2)[0]);
  }
}
