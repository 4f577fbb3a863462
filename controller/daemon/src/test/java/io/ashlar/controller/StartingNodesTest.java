package io.ashlar.controller;

import static io.ashlar.controller.csi.CsiRequests.volumeNamed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.ControllerExpandVolumeRequest;
import io.ashlar.csi.v1.Volume;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node registers before it has opened its disks, and its pool must not count as full. */
final class StartingNodesTest {
  private TestCluster cluster;
  private Volume volume;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    cluster = new TestCluster(folder, 2, Duration.ofSeconds(20));
    volume = cluster.csi().createVolume(volumeNamed("old").build()).getVolume();
    cluster.nodes().forEach(node -> node.opening(true));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aCreationIsRefusedAsTemporary() {
    assertThatThrownBy(() -> cluster.csi().createVolume(volumeNamed("new").build()))
        .hasMessageContainingAll("UNAVAILABLE", "is still opening its disks");
  }

  @Test
  void aVolumeGrows() {
    long bytes = 2 * volume.getCapacityBytes();
    ControllerExpandVolumeRequest request =
        ControllerExpandVolumeRequest.newBuilder()
            .setVolumeId(volume.getVolumeId())
            .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(bytes))
            .build();

    assertThat(cluster.csi().controllerExpandVolume(request).getCapacityBytes()).isEqualTo(bytes);
  }
}
