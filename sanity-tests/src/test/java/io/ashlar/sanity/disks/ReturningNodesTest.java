package io.ashlar.sanity.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.FeatureLevel;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Machines return with something missing, older or another's. The only volume is on node1. */
@Tag("server")
final class ReturningNodesTest {
  private static final Path TOP =
      Path.of(System.getProperty("ashlar.top", "..")).toAbsolutePath().normalize();
  private static final String SAFE = "Data is safe";

  @TempDir Path work;
  private DevCluster cluster;
  private CsiVolume volume;

  @BeforeEach
  void start() throws Exception {
    cluster = DevCluster.up(TOP, work.resolve("c"), 2, "--disk-size", "1G");
    awaitFeatureLevel();
    volume = CsiVolume.createOn(cluster, "single", 64L << 20, "node1");
    io("node1", "write -P 1 0 4M");
    Thread.sleep(3_000); // until the disks have the record, and the controller their positions
  }

  @AfterEach
  void stop(TestInfo test) throws Exception {
    try (DevCluster ending = cluster) {
      ending.keepLogs(
          TOP.resolve("target/returning-logs/" + test.getTestMethod().orElseThrow().getName()));
    }
  }

  @Test
  void nodesRejoinAfterTheStoreIsLost() throws Exception {
    loseStore();
    recover();
    for (String node : List.of("node1", "node2")) {
      cluster.act("poweroff", node);
      cluster.act("start", node);
    }
    cluster.exports("node1");
    await("/status", SAFE, "\"reachable\":2");
    io("node2", "read -P 1 0 4M");

    // A blank node gives the next store a new id, as the first processes of 0.5.0 did.
    cluster.act("poweroff", "node1");
    cluster.act("poweroff", "node2");
    cluster.act("wipe", "node2");
    loseStore();
    cluster.act("start", "node2");
    cluster.exports("node2");
    cluster.act("start", "node1");
    Matcher advice =
        Pattern.compile("ashlar cluster set-id ([0-9a-f]{16})")
            .matcher(await("/status", "Node node1 is refused", "\"verb\":\"cluster set-id\""));
    assertThat(advice.find()).isTrue();
    assertThat(cluster.cli(TOP, "cluster", "set-id", advice.group(1))).contains("rejoin");
    await("/status", "Node node2 is refused");
    cluster.act("poweroff", "node2");
    cluster.act("wipe", "node2");
    cluster.act("start", "node2");
    cluster.exports("node2");
    recover();
    io("node1", "read -P 1 0 4M");
  }

  @Test
  void dataOutlivesAMissingMountARenameAndAReinstallation() throws Exception {
    cluster.act("shutdown", "node1");
    cluster.act("image", "node1", "mount");
    cluster.act("wipe", "node1");
    cluster.act("start", "node1");
    assertThat(await("/status", "Node node1 has come back without", "VolumeUnavailable"))
        .contains("data directory is mounted")
        .doesNotContain("Data was lost", "volume delete");
    cluster.act("poweroff", "node1");
    cluster.act("revert", "node1", "mount");

    cluster.act("rename", "node1", "renamed");
    cluster.act("start", "node1");
    await("/status", "Node renamed cannot start", "Start the machine as node node1 again");
    cluster.act("poweroff", "node1");
    cluster.act("rename", "node1", "node1");
    cluster.act("start", "node1");
    cluster.exports("node1");
    await("/status", SAFE);
    io("node1", "read -P 1 0 4M");

    // The disk goes to node2, which has an empty pool, and node1 is reinstalled.
    cluster.act("shutdown", "node1");
    Path moved = cluster.folder("node2").resolve("moved");
    Commands.run(60, List.of("mv", cluster.folder("node1") + "/disk", moved.toString()));
    cluster.act("wipe", "node1");
    cluster.act("start", "node1");
    cluster.exports("node1");
    await("/status", "Node node1 has come back without", "on disks that their node");
    assertThat(cluster.cli(TOP, "node", "adopt", "node1", "--on", "node2")).contains("has adopted");
    await("/status", SAFE);
    io("node1", "read -P 1 0 4M");

    // The adopter restarts with the moved disk, and then with an earlier image of it.
    cluster.act("shutdown", "node2");
    Path image = work.resolve("image");
    Commands.run(60, List.of("cp", "--sparse=always", moved.toString(), image.toString()));
    cluster.act("image", "node2", "earlier");
    cluster.act("start", "node2");
    cluster.exports("node2");
    io("node2", "write -P 2 0 4M");
    assertThat(await("/status", SAFE)).doesNotContain("DisksReverted");
    cluster.act("shutdown", "node2");
    cluster.act("revert", "node2", "earlier", "state");
    Commands.run(60, List.of("mv", image.toString(), moved.toString()));
    cluster.act("start", "node2");
    await("/status", "Node node2 has come back with an earlier copy");
    cluster.cli(TOP, "node", "acknowledge-disks", "node2", "--yes");
    assertThat(await("/status", "summary")).doesNotContain("DisksReverted");
  }

  private void loseStore() throws Exception {
    cluster.act("poweroff", "controller");
    cluster.act("wipe", "controller");
    cluster.act("start", "controller");
  }

  private void awaitFeatureLevel() throws Exception {
    await("/cluster", "\"featureLevel\":" + FeatureLevel.SUPPORTED);
  }

  private void recover() throws Exception {
    await("/status", "UnrecordedReplicas");
    awaitFeatureLevel();
    cluster.cli(TOP, "cluster", "recover", "--yes", "--wait");
  }

  private void io(String node, String command) throws Exception {
    volume.attach(node);
    volume.stage(node);
    Commands.run(
        120,
        List.of(
            "qemu-io", "-f", "raw", "-c", command, "-c", "flush", cluster.nbd(node, volume.id())));
    volume.unstage(node);
    volume.detach(node);
  }

  /** The first response with all these parts. Cheaper than the CLI, which starts a JVM. */
  private String await(String path, String... parts) throws Exception {
    List<String> request =
        List.of(
            "curl",
            "-sS",
            "--noproxy",
            "*",
            "--unix-socket",
            cluster.apiSocket().toString(),
            "http://localhost/api/v1" + path);
    long endNanos = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    String response = "";
    while (!List.of(parts).stream().allMatch(response::contains) && System.nanoTime() < endNanos) {
      Thread.sleep(500);
      try {
        response = Commands.run(30, request);
      } catch (IOException notServing) {
        response = notServing.toString();
      }
    }
    assertThat(response).contains(parts);
    return response;
  }
}
