package io.ashlar.node.csi;

import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.Mounter;
import io.ashlar.node.mount.PageCache;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the dirty pages of a volume whose pool is about to fill, on a kernel that has no strict
 * limit for them: the file system is mounted with {@code sync} meanwhile, so a writer waits for its
 * first page. A volume that has already stopped is left alone, because the remount would hang.
 */
final class SynchronousMounts {
  private static final Logger log = LoggerFactory.getLogger(SynchronousMounts.class);

  private final VolumeAttacher attacher;
  private final NodeMounts mounts;
  private final Mounter mounter;
  private final StageRecords records;
  private final VolumeTasks tasks;
  private final Map<VolumeId, CompletableFuture<?>> queued = new ConcurrentHashMap<>();

  SynchronousMounts(
      VolumeAttacher attacher,
      NodeMounts mounts,
      Mounter mounter,
      StageRecords records,
      VolumeTasks tasks) {
    this.attacher = attacher;
    this.mounts = mounts;
    this.mounter = mounter;
    this.records = records;
    this.tasks = tasks;
  }

  /** Call every second. Queues the changes behind the volumes' other operations. */
  void step() throws IOException {
    queued.values().removeIf(CompletableFuture::isDone);
    for (VolumeId volume : records.volumes()) {
      if (!queued.containsKey(volume) && wantedChange(volume).isPresent()) {
        queued.put(volume, tasks.enqueue(volume.value(), new Object(), () -> change(volume)));
      }
    }
  }

  /** Whether the mount is to become synchronous or asynchronous; empty for neither. */
  private Optional<Boolean> wantedChange(VolumeId volume) throws IOException {
    Optional<Boolean> filling = attacher.expectsFullPool(volume);
    if (filling.isEmpty() || filling.get() == records.isForcedSync(volume)) {
      return Optional.empty();
    }
    if (!filling.get()) {
      return filling;
    }
    Optional<MountEntry> mount = mounts.writableFileSystem(volume);
    boolean unbounded =
        mount.isPresent()
            && !mount.get().superOptions().contains("sync")
            && !PageCache.canLimitStrictly(mounts.device(volume));
    return unbounded ? filling : Optional.empty();
  }

  /** The record is set before the mount and cleared after it, so a restart forgets no undo. */
  private boolean change(VolumeId volume) throws IOException {
    Optional<Boolean> wanted = wantedChange(volume);
    if (wanted.isEmpty()) {
      return false;
    }
    boolean synchronous = wanted.get();
    records.forceSync(volume, true);
    Optional<MountEntry> mount = mounts.writableFileSystem(volume);
    if (mount.isPresent()) {
      mounter.remountSynchronous(Path.of(mount.get().mountPoint()), synchronous);
      log.info("event=mount_synchronous volume={} synchronous={}", volume, synchronous);
    }
    records.forceSync(volume, synchronous);
    return true;
  }
}
