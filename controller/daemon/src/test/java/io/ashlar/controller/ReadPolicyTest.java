package io.ashlar.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.GetVolumeRequest;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.controller.csi.CsiRequests;
import io.ashlar.model.ReadRouting;
import io.ashlar.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a coordinator is told about zones and its read policy. */
final class ReadPolicyTest {
  private static VolumeView view(TestCluster cluster, String id) {
    return cluster.node(1).volumes().get(GetVolumeRequest.newBuilder().setVolumeId(id).build());
  }

  @Test
  void bothArriveWithTheRecord(@TempDir Path folder) throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3, Duration.ofSeconds(20))) {
      String id =
          cluster
              .csi()
              .createVolume(CsiRequests.volumeNamed("plain").build())
              .getVolume()
              .getVolumeId();
      var spread =
          CsiRequests.volumeNamed("spread").putParameters("ashlar.io/read-policy", "All").build();

      for (int node = 1; node <= 3; node++) {
        cluster.node(node).labels.put(ReadRouting.ZONE_LABEL, "zone" + node);
        cluster.node(node).register();
      }
      Eventually.await(() -> view(cluster, id).getZonesCount() == 3);
      assertThat(view(cluster, id).getReadPolicy()).isEqualTo("zone");

      assertThat(view(cluster, id).getZonesMap()).containsEntry("node-2", "zone2");
      assertThat(
              view(cluster, cluster.csi().createVolume(spread).getVolume().getVolumeId())
                  .getReadPolicy())
          .isEqualTo("any");
    }
  }
}
