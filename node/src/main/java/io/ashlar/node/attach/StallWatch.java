package io.ashlar.node.attach;

import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.FrontEnd;
import io.ashlar.node.frontend.queue.KernelQueue;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the volumes whose requests do not complete, as the volume sees them and as the kernel does.
 * The kernel's view also covers a front-end that has lost requests, a blocked loop, and a device
 * that a restarted daemon has not taken over. One round runs at a time, on a worker thread.
 */
final class StallWatch {
  private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);

  private final Attachment.Context context;
  private final FrontEnd frontEnd;
  private final Map<VolumeId, Attachment> attached;
  private final Set<VolumeId> resuming;
  private final PageCacheTuner pageCache;
  private final AtomicBoolean sampling = new AtomicBoolean();
  private final Map<VolumeId, KernelStall> devices = new HashMap<>();

  /** The collections are live views. */
  StallWatch(
      Attachment.Context context,
      FrontEnd frontEnd,
      Map<VolumeId, Attachment> attached,
      Set<VolumeId> resuming,
      PageCacheTuner pageCache) {
    this.context = context;
    this.frontEnd = frontEnd;
    this.attached = attached;
    this.resuming = resuming;
    this.pageCache = pageCache;
  }

  /** Call every second. Does not block. The listener gets each stalled volume with the cause. */
  void sample(BiConsumer<VolumeId, String> listener) {
    if (!sampling.compareAndSet(false, true)) {
      return;
    }
    context.inBackground(() -> {
      try {
        Set<VolumeId> volumes = new HashSet<>(resuming);
        volumes.addAll(attached.keySet());
        devices.keySet().retainAll(volumes);
        volumes.forEach(volume -> sample(volume, listener));
        pageCache.update();
      } finally {
        sampling.set(false);
      }
    });
  }

  private void sample(VolumeId volume, BiConsumer<VolumeId, String> listener) {
    KernelStall device = devices.computeIfAbsent(volume, _ -> new KernelStall());
    boolean stalled = device.sample(queueOf(volume).orElse(new KernelQueue(false, 0)));
    Attachment attachment = attached.get(volume);
    if (stalled && (attachment == null || !attachment.wasStalled())) {
      listener.accept(
          volume,
          resuming.contains(volume)
              ? "the restarted node daemon cannot serve its device yet"
              : "its device completes no request; if this lasts, restart the node daemon");
    }
    if (attachment != null) {
      attachment.sampleRequests(
          listener,
          activity -> {
            if (device.needsRenewal(activity) && frontEnd.find(volume).isPresent()) {
              renew(volume);
            }
          });
    }
  }

  private Optional<KernelQueue> queueOf(VolumeId volume) {
    try {
      return frontEnd.kernelQueue(volume);
    } catch (IOException unknown) { // attaching the volume reports the same failure
      return Optional.empty();
    }
  }

  private void renew(VolumeId volume) {
    LOG.error(
        "event=device_renewed volume={} reason=\"the kernel waits for requests that the volume does"
            + " not have. This is a bug: please report it\"",
        volume);
    context.metrics().deviceRenewed();
    frontEnd.renew(volume);
  }
}
