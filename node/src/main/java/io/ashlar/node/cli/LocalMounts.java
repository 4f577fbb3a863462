package io.ashlar.node.cli;

import static io.ashlar.model.Invariants.require;

import io.ashlar.csi.v1.NodeGrpc;
import io.ashlar.csi.v1.NodePublishVolumeRequest;
import io.ashlar.csi.v1.NodeStageVolumeRequest;
import io.ashlar.csi.v1.NodeUnpublishVolumeRequest;
import io.ashlar.csi.v1.NodeUnstageVolumeRequest;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.MountTable;
import io.ashlar.node.mount.NfsClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Mounts volumes without a kubelet. A file system is staged directly at its mount point, so the
 * mount table is the only state.
 *
 * @param blockStaging the empty directory that CSI requires for staging a raw volume
 */
record LocalMounts(NodeGrpc.NodeBlockingStub csi, Path blockStaging) {
  void mount(String volume, String fileSystem, Path path, String options) throws IOException {
    Path target = Files.exists(path) ? path.toRealPath() : Path.of(MountTable.normal(path));
    List<String> mounted = mountsOf(volume).stream().map(MountEntry::mountPoint).toList();
    require(
        mounted.isEmpty() || mounted.contains(target.toString()),
        "the volume is already mounted at %s",
        String.join(", ", mounted));
    VolumeCapability.Builder capability = VolumeCapability.newBuilder();
    capability.getAccessModeBuilder().setMode(VolumeCapability.AccessMode.Mode.SINGLE_NODE_WRITER);
    if (fileSystem.equals("none")) {
      require(options.isEmpty(), "a raw volume takes no mount options");
      require(
          !Files.isDirectory(target),
          "%s is a directory, but a raw volume appears as a file",
          target);
      capability.getBlockBuilder();
      Files.createDirectories(target.getParent());
      stage(volume, capability, blockStaging);
      var _ =
          csi.nodePublishVolume(
              NodePublishVolumeRequest.newBuilder()
                  .setVolumeId(volume)
                  .setVolumeCapability(capability)
                  .setStagingTargetPath(blockStaging.toString())
                  .setTargetPath(target.toString())
                  .build());
    } else {
      capability
          .getMountBuilder()
          .setFsType(fileSystem)
          .addMountFlags("_netdev") // systemd then unmounts it before it stops the daemons
          .addAllMountFlags(options.isEmpty() ? List.of() : List.of(options.split(",")));
      stage(volume, capability, target);
    }
  }

  private void stage(String volume, VolumeCapability.Builder capability, Path directory)
      throws IOException {
    if (!MountTable.read().isMounted(directory)) { // a dead mount fails stat
      Files.createDirectories(directory);
    }
    var _ =
        csi.nodeStageVolume(
            NodeStageVolumeRequest.newBuilder()
                .setVolumeId(volume)
                .setVolumeCapability(capability)
                .setStagingTargetPath(directory.toString())
                .build());
  }

  void unmount(String volume) throws IOException {
    List<MountEntry> mounts = mountsOf(volume);
    require(
        mounts.size() <= 1,
        "the volume is mounted at %s; remove the bind mounts first",
        mounts.stream().map(MountEntry::mountPoint).toList());
    String staging = blockStaging.toString();
    for (MountEntry mount : mounts) {
      if (mount.source().endsWith("/" + volume)) {
        staging = mount.mountPoint();
      } else {
        var _ =
            csi.nodeUnpublishVolume(
                NodeUnpublishVolumeRequest.newBuilder()
                    .setVolumeId(volume)
                    .setTargetPath(mount.mountPoint())
                    .build());
      }
    }
    var _ =
        csi.nodeUnstageVolume(
            NodeUnstageVolumeRequest.newBuilder()
                .setVolumeId(volume)
                .setStagingTargetPath(staging)
                .build());
  }

  /** A volume's device node is named after its id. */
  private static List<MountEntry> mountsOf(String volume) throws IOException {
    require(
        volume.matches("vol-[0-9a-f]+-[0-9a-f]+"),
        "'%s' is not a volume id; 'ashlar volume get' shows it",
        volume);
    return MountTable.read().entries().stream()
        // The mount of a shared volume's NFS server is not the user's.
        .filter(it ->
            NfsClient.isMountOf(volume, it) || !it.mountPoint().endsWith("/exports/" + volume))
        .filter(it -> it.source().endsWith("/" + volume) || it.rootPath().endsWith("/" + volume))
        .toList();
  }
}
