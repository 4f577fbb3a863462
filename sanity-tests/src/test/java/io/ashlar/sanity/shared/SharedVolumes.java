package io.ashlar.sanity.shared;

import static io.ashlar.sanity.fixture.Waits.awaitValue;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.csi.v1.ControllerExpandVolumeRequest;
import io.ashlar.csi.v1.ControllerGrpc;
import io.ashlar.csi.v1.CreateSnapshotRequest;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.VolumeCapability.AccessMode.Mode;
import io.ashlar.sanity.cluster.CsiClient;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;

/** CSI requests for the scenarios of shared volumes. */
final class SharedVolumes {
  static final long SIZE_BYTES = 320L << 20;

  private SharedVolumes() {}

  static CreateVolumeRequest.Builder request(String name, String fsType, Mode mode) {
    CreateVolumeRequest.Builder request =
        CreateVolumeRequest.newBuilder()
            .setName(name)
            .addVolumeCapabilities(CsiVolume.capability(fsType));
    request.getVolumeCapabilitiesBuilder(0).getAccessModeBuilder().setMode(mode);
    request.getCapacityRangeBuilder().setRequiredBytes(SIZE_BYTES);
    return request;
  }

  static CreateVolumeRequest.Builder readWriteMany(String name, String fsType) {
    return request(name, fsType, Mode.MULTI_NODE_MULTI_WRITER);
  }

  static void expand(DevCluster cluster, CsiVolume volume, long sizeBytes)
      throws InterruptedException {
    ControllerExpandVolumeRequest.Builder request =
        ControllerExpandVolumeRequest.newBuilder().setVolumeId(volume.id());
    request.getCapacityRangeBuilder().setRequiredBytes(sizeBytes);
    assertThat(
            new CsiClient(cluster.socket("controller"))
                .call(ControllerGrpc.getControllerExpandVolumeMethod(), request.build())
                .getNodeExpansionRequired())
        .isFalse();
  }

  /** Returns the snapshot handle once the upload has finished. */
  static String backUp(DevCluster cluster, CsiVolume volume, String target)
      throws InterruptedException {
    CreateSnapshotRequest request =
        CreateSnapshotRequest.newBuilder()
            .setName("of-" + volume.id())
            .setSourceVolumeId(volume.id())
            .putParameters("ashlar.io/backup-target", target)
            .build();
    CsiClient controller = new CsiClient(cluster.socket("controller"));
    return awaitValue(
            "the backup of " + volume.id(),
            () -> controller.call(ControllerGrpc.getCreateSnapshotMethod(), request).getSnapshot(),
            snapshot -> snapshot.getReadyToUse())
        .getSnapshotId();
  }
}
