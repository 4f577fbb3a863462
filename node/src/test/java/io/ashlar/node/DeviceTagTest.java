package io.ashlar.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.model.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeviceTagTest {
  @TempDir Path folder;

  private String start(String configured, String node, int level) throws Exception {
    Path state = Files.createDirectories(folder.resolve(node));
    return new DeviceTag(configured, new NodeId(node), state, () -> level).get();
  }

  @Test
  void nodesThatShareAKernelDifferByDefault() throws Exception {
    assertThat(start("ashlar", "kind-worker", 6))
        .matches("ashlar-\\p{XDigit}{8}")
        .isNotEqualTo(start("ashlar", "kind-worker2", 6));
    assertThat(start("mine", "kind-worker", 6)).isEqualTo("mine");
  }

  @Test
  void theTagNeverChangesUnderADevice() throws Exception {
    assertThat(start("ashlar", "n1", 5)).as("a rollback is possible").isEqualTo("ashlar");
    Path mountPoint = Files.createDirectories(folder.resolve("n1/fuse/vol-1@1"));
    assertThat(start("ashlar", "n1", 6)).isEqualTo("ashlar");
    Files.delete(mountPoint);
    String unique = start("ashlar", "n1", 6);
    Files.createDirectories(mountPoint);
    assertThat(start("ashlar", "n1", 6)).isEqualTo(unique).isNotEqualTo("ashlar");
  }

  @Test
  void aNewClustersNodesAreUniqueBeforeTheLevelHasRisen() throws Exception {
    String first = firstStart("east", 7);
    assertThat(first).matches("ashlar-\\p{XDigit}{8}").isNotEqualTo(firstStart("west", 7));
    assertThat(new DeviceTag("ashlar", new NodeId("n1"), folder.resolve("east"), () -> 7).get())
        .isEqualTo(first);
    assertThat(firstStart("held", 6))
        .as("as 0.6.0 computes it")
        .isEqualTo(start("ashlar", "n1", 6));
    assertThat(firstStart("upgraded", 0)).isEqualTo("ashlar");
  }

  /** Of the node n1, in a cluster at level 1. */
  private String firstStart(String cluster, int initialLevel) throws Exception {
    Path state = Files.createDirectories(folder.resolve(cluster));
    DeviceTag tag = new DeviceTag("ashlar", new NodeId("n1"), state, () -> 1);
    tag.sending(HeartbeatRequest.newBuilder())
        .accept(HeartbeatReply.newBuilder().setInitialFeatureLevel(initialLevel).build());
    return tag.get();
  }

  @Test
  void aNewNodeUsesTheLevelOfItsFirstHeartbeat() throws Exception {
    DeviceTag tag =
        new DeviceTag("ashlar", new NodeId("n1"), folder, new ArrayDeque<>(List.of(1, 6))::remove);
    tag.sending(HeartbeatRequest.newBuilder()).accept(HeartbeatReply.getDefaultInstance());
    assertThat(tag.get()).isNotEqualTo("ashlar");
  }
}
