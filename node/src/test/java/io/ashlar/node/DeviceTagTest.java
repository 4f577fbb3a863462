package io.ashlar.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeviceTagTest {
  @TempDir Path folder;

  private String start(String configured, String node) throws Exception {
    return start(configured, node, node);
  }

  private String start(String configured, String node, String directory) throws Exception {
    return new DeviceTag(
            configured, new NodeId(node), Files.createDirectories(folder.resolve(directory)))
        .get();
  }

  @Test
  void nodesThatShareAKernelDifferByDefault() throws Exception {
    assertThat(start("ashlar", "kind-worker"))
        .matches("ashlar-\\p{XDigit}{8}")
        .isNotEqualTo(start("ashlar", "kind-worker2"));
    assertThat(start("mine", "kind-worker")).isEqualTo("mine");
  }

  @Test
  void theTagNeverChangesUnderADevice() throws Exception {
    Path mountPoint = Files.createDirectories(folder.resolve("n1/fuse/vol-1@1"));
    assertThat(start("ashlar", "n1")).isEqualTo("ashlar");
    Files.delete(mountPoint);
    String unique = start("ashlar", "n1");
    Files.createDirectories(mountPoint);
    assertThat(start("ashlar", "n1")).isEqualTo(unique).isNotEqualTo("ashlar");
  }

  @Test
  void namesakesInTwoClustersDiffer() throws Exception {
    assertThat(start("ashlar", "n1", "east")).isNotEqualTo(start("ashlar", "n1", "west"));
  }

  @Test
  void anEmptyMarkerStandsForTheTagThatRelease060Computed() throws Exception {
    Files.createFile(Files.createDirectory(folder.resolve("n1")).resolve("unique-tag"));
    assertThat(start("ashlar", "n1")).isEqualTo("ashlar-676b8bb8");
  }
}
