package io.ashlar.sanity.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loads that once exhausted the smallest default heap, on a real daemon with eight disks. */
@Tag("server")
final class NodeMemoryTest {
  private static final Path TOP = Path.of(System.getProperty("ashlar.top"));
  private static final String NODE = "node1";

  @TempDir static Path work;
  private static DevCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    assertThat(System.getenv("ASHLAR_HEAP")).as("set by the check").isEqualTo("256m");
    cluster = DevCluster.up(TOP, work.resolve("cluster"), 1, "--disks", "8");
  }

  @AfterAll
  static void stop() throws Exception {
    try (DevCluster ending = cluster) {
      ending.keepLogs(TOP.resolve("target/node-memory-logs"));
    }
  }

  private static CsiVolume mount(String name, long bytes, String compression) throws Exception {
    CsiVolume volume =
        CsiVolume.create(
            cluster, name, bytes, 0, CsiVolume.BLOCK, Map.of("ashlar.io/compression", compression));
    volume.attach(NODE);
    volume.mount(NODE);
    return volume;
  }

  /** The script finds the device in $1. */
  private static String run(CsiVolume volume, String script) throws Exception {
    return Commands.run(
        600,
        cluster.execCommand(
            NODE, List.of("sh", "-ec", script, "_", volume.target(NODE).toString())));
  }

  private static List<String> log(String part) throws IOException {
    return Files.readAllLines(cluster.folder(NODE).resolve("log")).stream()
        .filter(it -> it.contains(part))
        .toList();
  }

  private static void restart(String signal) throws Exception {
    int starts = log("event=ready").size();
    cluster.act("kill", NODE, signal);
    for (int tries = 0; log("event=ready").size() == starts; tries++) {
      assertThat(tries).as("the daemon is back").isLessThan(900);
      Thread.sleep(200);
    }
    assertThat(log("OutOfMemoryError")).isEmpty();
  }

  @Test
  void compressedZerosOnEveryDisk() throws Exception {
    CsiVolume volume = mount("zeros", 32L << 30, "lz4");
    String eachShard = "for at in $(seq 0 4096 28672); do %s status=none; done";
    run(
        volume,
        eachShard.formatted("dd if=/dev/zero of=$1 bs=1M count=1536 seek=$at oflag=direct"));
    run(
        volume,
        eachShard.formatted("dd if=/dev/urandom of=$1 bs=1M count=1 seek=$at oflag=direct"));
    String checksum =
        eachShard.formatted("dd if=$1 bs=1M count=8 skip=$at iflag=direct") + " | cksum";
    String written = run(volume, checksum);

    restart("KILL");
    assertThat(run(volume, checksum)).isEqualTo(written);

    restart("TERM");
    assertThat(log("event=disk_opened").reversed().subList(0, 8))
        .allMatch(it -> it.endsWith("entries=0"));
    assertThat(run(volume, checksum)).isEqualTo(written);
  }

  @Test
  void snapshotsOfFourTebibytes() throws Exception {
    CsiVolume volume = mount("wide", 4L << 40, "none");
    String everyRoot =
        "for i in $(seq 0 4 4092); do echo \"%s -q -P %d ${i}G 4k\"; done | qemu-io -f raw -t none"
            + " $1";
    for (int round = 1; round <= 115; round++) {
      volume.takeSnapshot("s" + round);
      run(volume, everyRoot.formatted("aio_write", round));
    }

    restart("KILL");
    assertThat(run(volume, everyRoot.formatted("read", 115))).doesNotContain("failed");
    assertThat(cluster.metric(NODE, "ashlar_replica_snapshot_bytes", volume.id()))
        .hasValue(114.0 * 1024 * 4096);
    assertThat(cluster.cli(TOP, "status")).doesNotContain("heap");
  }
}
