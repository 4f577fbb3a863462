package io.ashlar.node.csi;

import io.ashlar.csi.v1.NodeExpandVolumeRequest;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.AttachedVolume;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.MountTable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Grows a mounted file system with its device, on a node where no kubelet asks for that. */
final class FileSystemGrowth {

  private final VolumeAttacher attacher;
  private final NodeMounts mounts;
  private final Consumer<NodeExpandVolumeRequest> expand;

  /** The size of each device when its file system was mounted or last grown. */
  private final Map<VolumeId, Long> sizes = new ConcurrentHashMap<>();

  /**
   * @param expand queues a request, and keeps its failure for the status
   */
  FileSystemGrowth(
      VolumeAttacher attacher, NodeMounts mounts, Consumer<NodeExpandVolumeRequest> expand) {
    this.attacher = attacher;
    this.mounts = mounts;
    this.expand = expand;
  }

  /** The volume was staged with a device of its present size. */
  void staged(VolumeId volume) {
    attacher.find(volume).ifPresent(it -> sizes.putIfAbsent(volume, it.sizeBytes()));
  }

  void unstaged(VolumeId volume) {
    sizes.remove(volume);
  }

  void step() throws IOException {

    for (Map.Entry<VolumeId, List<MountEntry>> its :
        mounts.byVolume(MountTable.read()).entrySet()) {
      VolumeId volume = its.getKey();
      Optional<AttachedVolume> device = attacher.find(volume);
      if (device.isEmpty()) {
        continue;
      }
      long bytes = device.get().sizeBytes();
      Long before = sizes.put(volume, bytes);
      if (before != null && bytes > before) {
        its.getValue().stream()
            .filter(entry -> !mounts.isNode(volume, entry) && !entry.isReadOnly())
            .findFirst()
            .ifPresent(
                entry ->
                    expand.accept(
                        NodeExpandVolumeRequest.newBuilder()
                            .setVolumeId(volume.value())
                            .setVolumePath(entry.mountPoint())
                            .build()));
      }
    }
  }
}
