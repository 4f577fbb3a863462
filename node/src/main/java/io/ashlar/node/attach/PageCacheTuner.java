package io.ashlar.node.attach;

import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.ExposedDevice;
import io.ashlar.node.mount.PageCache;
import io.ashlar.node.mount.PageCache.DirtyLimit;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;

/**
 * Keeps the page cache settings of the attached devices as their volumes need them. Thread-safe.
 */
final class PageCacheTuner {
  /** TuneD overwrites the read-ahead whenever it applies its profile. */
  private static final int ROUNDS_PER_REFRESH = 30;

  private final Map<VolumeId, Attachment> attached;
  private final Function<VolumeId, Optional<? extends ExposedDevice>> devices;
  private Map<VolumeId, DirtyLimit> limits = Map.of();
  private long rounds;
  private boolean stopping;

  /**
   * @param attached a live view
   */
  PageCacheTuner(
      Map<VolumeId, Attachment> attached,
      Function<VolumeId, Optional<? extends ExposedDevice>> devices) {
    this.attached = attached;
    this.devices = devices;
  }

  /** Call every second. */
  synchronized void update() {
    Map<VolumeId, Writeback> volumes = new HashMap<>();
    attached.forEach((id, it) -> volumes.put(id, stopping ? Writeback.STOPPED : it.writeback()));
    Map<VolumeId, DirtyLimit> before = limits;
    limits = DirtyPageLimits.of(volumes);
    boolean refresh = ++rounds % ROUNDS_PER_REFRESH == 0;
    for (VolumeId volume : limits.keySet()) {
      if (!limits.get(volume).equals(before.get(volume))) {
        tune(volume);
      } else if (refresh) {
        withDevice(volume, PageCache::setReadAhead);
      }
    }
  }

  /** No volume writes back until the next daemon serves it. */
  synchronized void prepareStop() {
    stopping = true;
    update();
  }

  /** For a device that is new or has been resized. */
  synchronized void tune(VolumeId volume) {
    DirtyLimit limit = limits.getOrDefault(volume, DirtyLimit.LOOSE);
    withDevice(volume, (node, readAheadBytes) -> PageCache.tune(node, readAheadBytes, limit));
  }

  /** Passes the device node and its read-ahead, if the volume has a kernel device. */
  private void withDevice(VolumeId volume, ObjIntConsumer<Path> action) {
    Attachment attachment = attached.get(volume);
    Optional<? extends ExposedDevice> device = devices.apply(volume);
    if (attachment != null && device.isPresent() && device.get().isKernelDevice()) {
      action.accept(device.get().devicePath(), attachment.readAheadBytes);
    }
  }
}
