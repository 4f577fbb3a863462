package io.ashlar.node.csi;

import io.ashlar.control.v1.ShareView;
import io.ashlar.csi.v1.NodeExpandVolumeRequest;
import io.ashlar.csi.v1.NodeStageVolumeRequest;
import io.ashlar.csi.v1.NodeUnstageVolumeRequest;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.AttachedVolume;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.mount.MountTable;
import io.ashlar.node.mount.ShareLayout;
import io.ashlar.node.share.ServerMounts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;

/** Stages a shared volume for its NFS server, in the queue of the volume's other operations. */
record ExportStaging(
    VolumeAttacher attacher,
    Staging staging,
    Measuring measuring,
    MountMonitor monitor,
    VolumeTasks tasks,
    MountFailures failures)
    implements ServerMounts {
  @Override
  public long mount(ShareView share, Path path, Map<String, String> secrets) throws IOException {
    VolumeId volume = new VolumeId(share.getVolumeId());
    NodeStageVolumeRequest.Builder request =
        NodeStageVolumeRequest.newBuilder()
            .setVolumeId(volume.value())
            .setStagingTargetPath(path.toString())
            .putAllSecrets(secrets);
    request
        .getVolumeCapabilityBuilder()
        .getAccessModeBuilder()
        .setMode(VolumeCapability.AccessMode.Mode.SINGLE_NODE_WRITER);
    request
        .getVolumeCapabilityBuilder()
        .getMountBuilder()
        .setFsType(share.getFsType())
        .addAllMountFlags(options(share.getFsType()));
    return run(
        volume,
        () -> {
          failures.mounting(volume, secrets, () -> staging.stageForExport(request.build()));
          ShareLayout.share(path, volume.value(), share.getSquash());
          monitor.changed(volume);
          return attacher.find(volume).map(AttachedVolume::sizeBytes).orElse(0L);
        });
  }

  /**
   * NFS clients take an acknowledged create, rename or truncate as durable, and send nothing for a
   * later fsync. Ganesha syncs only file data. ext4 has no wsync, so the gateway commits its
   * attribute changes; data_err turns lost writeback into a remount, after which clients resend.
   */
  private static List<String> options(String fsType) {
    return List.of(
        "nodev", "nosuid", "noatime", "dirsync", fsType.equals("xfs") ? "wsync" : "data_err=abort");
  }

  @Override
  public void unmount(VolumeId volume, Path path) throws IOException {
    run(
        volume,
        () -> {
          staging.unstage(
              NodeUnstageVolumeRequest.newBuilder()
                  .setVolumeId(volume.value())
                  .setStagingTargetPath(path.toString())
                  .build());
          monitor.changed(volume);
          return 0L;
        });
  }

  @Override
  public boolean isHealthy(VolumeId volume, Path path) throws IOException {
    return MountTable.read().isMounted(path) && monitor.of(volume).isEmpty();
  }

  @Override
  public OptionalLong expand(VolumeId volume, Path path) throws IOException {
    NodeExpandVolumeRequest request =
        NodeExpandVolumeRequest.newBuilder()
            .setVolumeId(volume.value())
            .setVolumePath(path.toString())
            .build();
    try {
      return OptionalLong.of(
          run(
              volume,
              () ->
                  failures.expanding(volume, () -> measuring.expand(request).getCapacityBytes())));
    } catch (RefusedException refused) {
      if (refused.kind() == RefusedException.Kind.WRONG_STATE) {
        return OptionalLong.empty();
      }
      throw refused;
    }
  }

  /** Without a deadline: a long file system check is not a failure. */
  private long run(VolumeId volume, VolumeTasks.Task<Long> task) throws IOException {
    try {
      return (Long) tasks.enqueue(volume.value(), new Object(), task).join();
    } catch (CompletionException failed) {
      throw VolumeTasks.rethrown(failed.getCause());
    }
  }
}
