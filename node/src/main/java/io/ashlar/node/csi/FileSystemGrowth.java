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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Grows a mounted file system with its device, on a node where no kubelet asks for that. */
final class FileSystemGrowth {
  private static final Executor AFTER_FAILURE =
      CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES);

  private final VolumeAttacher attacher;
  private final NodeMounts mounts;
  private final Function<NodeExpandVolumeRequest, CompletableFuture<?>> expand;

  /** The device size that each file system is known to fill. A restart knows of none. */
  private final Map<VolumeId, Long> filled = new ConcurrentHashMap<>();

  /** Those with a request that runs, or has failed a moment ago. */
  private final Set<VolumeId> busy = ConcurrentHashMap.newKeySet();

  /**
   * @param expand queues a request, and keeps its failure for the status
   */
  FileSystemGrowth(
      VolumeAttacher attacher,
      NodeMounts mounts,
      Function<NodeExpandVolumeRequest, CompletableFuture<?>> expand) {
    this.attacher = attacher;
    this.mounts = mounts;
    this.expand = expand;
  }

  /** Growing a file system that fills its device changes nothing. */
  void step() throws IOException {

    Map<VolumeId, List<MountEntry>> mounted = mounts.byVolume(MountTable.read());
    filled.keySet().retainAll(mounted.keySet());
    for (Map.Entry<VolumeId, List<MountEntry>> its : mounted.entrySet()) {
      VolumeId volume = its.getKey();
      long bytes = attacher.find(volume).map(AttachedVolume::sizeBytes).orElse(0L);
      if (bytes > filled.getOrDefault(volume, 0L)) {
        its.getValue().stream()
            .filter(entry -> mounts.isWritableFileSystem(volume, entry))
            .findFirst()
            .ifPresent(entry -> grow(volume, entry, bytes));
      }
    }
  }

  private void grow(VolumeId volume, MountEntry entry, long bytes) {
    if (busy.contains(volume)) {
      return;
    }
    CompletableFuture<?> outcome =
        expand.apply(
            NodeExpandVolumeRequest.newBuilder()
                .setVolumeId(volume.value())
                .setVolumePath(entry.mountPoint())
                .build());
    busy.add(volume);
    var _ =
        outcome.whenComplete((_, failure) -> {
          if (failure == null) {
            filled.put(volume, bytes);
            busy.remove(volume);
          } else {
            AFTER_FAILURE.execute(() -> busy.remove(volume));
          }
        });
  }
}
