package io.ashlar.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.GetVolumeRequest;
import io.ashlar.controller.csi.CsiRequests;
import io.ashlar.controller.replica.CopyBench;
import io.ashlar.controller.state.RecordCodec;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.csi.v1.ControllerModifyVolumeRequest;
import io.ashlar.model.FailureMode;
import io.ashlar.model.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WriteThroughTest {
  @Test
  void aChangeReachesTheCoordinator(@TempDir Path folder) throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3, Duration.ofSeconds(20))) {
      String id =
          cluster
              .csi()
              .createVolume(CsiRequests.volumeNamed("v").build())
              .getVolume()
              .getVolumeId();
      GetVolumeRequest get = GetVolumeRequest.newBuilder().setVolumeId(id).build();

      assertThat(cluster.node(1).volumes().get(get).getWriteThrough()).isEqualTo("auto");

      var _ =
          cluster
              .csi()
              .controllerModifyVolume(
                  ControllerModifyVolumeRequest.newBuilder()
                      .setVolumeId(id)
                      .putMutableParams("ashlar.io/write-through", "On")
                      .build());
      assertThat(cluster.node(1).volumes().get(get).getWriteThrough()).isEqualTo("true");
    }
  }

  @Test
  void aRecordWithItNeedsItsFeatureLevel(@TempDir Path folder) {
    try (CopyBench bench = new CopyBench(folder)) {
      RecordCodec<VolumeRecord> codec = new RecordCodec<>(VolumeRecord.class);
      VolumeRecord plain = bench.create(FailureMode.SOFT).value();
      assertThat(codec.requiredLevel(plain)).isEqualTo(FeatureLevel.MINIMUM);
      VolumeRecord set =
          plain.withSpec(plain.spec().withSettings(Map.of("ashlar.io/write-through", "true")));
      assertThat(codec.requiredLevel(set)).isEqualTo(FeatureLevel.WRITE_THROUGH);
    }
  }
}
