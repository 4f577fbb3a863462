package io.ashlar.sanity.disks;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.Nodes;
import io.ashlar.sanity.fixture.Scenario;
import io.ashlar.sanity.fixture.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Machines return with something missing, older or another's. The only volume is on node1. */
@Scenario
final class ReturningNodesTest {
  private static final String SAFE = "Data is safe";

  @TempDir Path work;

  @Nodes(value = 2, options = "--disk-size 1G")
  TestCluster cluster;

  private CsiVolume volume;

  @BeforeEach
  void start() throws Exception {
    volume = CsiVolume.createOn(cluster, "single", 64L << 20, "node1");
    io("node1", "write -P 1 0 4M");
    Thread.sleep(3_000); // until the disks have the record, and the controller their positions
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
    cluster.awaitText("/status", SAFE, "\"reachable\":2");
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
            .matcher(
                cluster.awaitText(
                    "/status", "Node node1 is refused", "\"verb\":\"cluster set-id\""));
    assertThat(advice.find()).isTrue();
    assertThat(cluster.cli(TOP, "cluster", "set-id", advice.group(1))).contains("rejoin");
    cluster.awaitText("/status", "Node node2 is refused");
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
    assertThat(
            cluster.awaitText("/status", "Node node1 has come back without", "VolumeUnavailable"))
        .contains("data directory is mounted")
        .doesNotContain("Data was lost", "volume delete");
    cluster.act("poweroff", "node1");
    cluster.act("revert", "node1", "mount");

    cluster.act("rename", "node1", "renamed");
    cluster.act("start", "node1");
    cluster.awaitText(
        "/status", "Node renamed cannot start", "Start the machine as node node1 again");
    cluster.act("poweroff", "node1");
    cluster.act("rename", "node1", "node1");
    cluster.act("start", "node1");
    cluster.exports("node1");
    cluster.awaitText("/status", SAFE);
    io("node1", "read -P 1 0 4M");

    // The disk goes to node2, which has an empty pool, and node1 is reinstalled.
    cluster.act("shutdown", "node1");
    Path moved = cluster.folder("node2").resolve("moved");
    Commands.run(60, List.of("mv", cluster.folder("node1") + "/disk", moved.toString()));
    cluster.act("wipe", "node1");
    cluster.act("start", "node1");
    cluster.exports("node1");
    cluster.awaitText("/status", "Node node1 has come back without", "on disks that their node");
    assertThat(cluster.cli(TOP, "node", "adopt", "node1", "--on", "node2")).contains("has adopted");
    cluster.awaitText("/status", SAFE);
    io("node1", "read -P 1 0 4M");

    // The adopter restarts with the moved disk, and then with an earlier image of it.
    cluster.act("shutdown", "node2");
    Path image = work.resolve("image");
    Commands.run(60, List.of("cp", "--sparse=always", moved.toString(), image.toString()));
    cluster.act("image", "node2", "earlier");
    cluster.act("start", "node2");
    cluster.exports("node2");
    io("node2", "write -P 2 0 4M");
    assertThat(cluster.awaitText("/status", SAFE)).doesNotContain("DisksReverted");
    cluster.act("shutdown", "node2");
    cluster.act("revert", "node2", "earlier", "state");
    Commands.run(60, List.of("mv", image.toString(), moved.toString()));
    cluster.act("start", "node2");
    cluster.awaitText("/status", "Node node2 has come back with an earlier copy");
    cluster.cli(TOP, "node", "acknowledge-disks", "node2", "--yes");
    assertThat(cluster.awaitText("/status", "summary")).doesNotContain("DisksReverted");
  }

  private void loseStore() throws Exception {
    cluster.act("poweroff", "controller");
    cluster.act("wipe", "controller");
    cluster.act("start", "controller");
  }

  private void recover() throws Exception {
    cluster.awaitText("/status", "UnrecordedReplicas");
    cluster.cli(TOP, "cluster", "recover", "--yes", "--wait");
  }

  private void io(String node, String command) throws Exception {
    volume.attach(node);
    volume.stage(node);
    cluster.io(volume, node, command);
    volume.unstage(node);
    volume.detach(node);
  }
}
