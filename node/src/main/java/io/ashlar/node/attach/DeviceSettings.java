package io.ashlar.node.attach;

import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.DeviceStalledException;
import io.ashlar.node.frontend.ExposedDevice;
import io.ashlar.node.frontend.FrontEnd;
import io.grpc.Status;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the devices of attached volumes their size.
 *
 * @param attached a live view
 * @param locks each volume's lock, which is also held while its device is created or removed
 */
record DeviceSettings(
    Attachment.Context context,
    FrontEnd frontEnd,
    PageCacheTuner pageCache,
    Map<VolumeId, Attachment> attached,
    Function<VolumeId, Object> locks,
    Function<VolumeId, Optional<? extends ExposedDevice>> devices) {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceSettings.class);

  /** A growth that a controller waits for. */
  record Growth(long sizeBytes, CompletableFuture<Void> done) {
    static final Growth NONE = new Growth(0, CompletableFuture.completedFuture(null));
  }

  /** Blocks. */
  ExposedDevice grow(VolumeId volume, long sizeBytes) throws IOException {
    if (!awaitSize(volume, sizeBytes)) {
      throw Status.UNAVAILABLE
          .withDescription(
              "volume %s cannot grow yet: its coordinator has not received the new size from a controller. Retry"
                  .formatted(volume))
          .asRuntimeException();
    }
    synchronized (locks.apply(volume)) {
      resize(volume, sizeBytes);
      return devices
          .apply(volume)
          .orElseThrow(() -> new IOException("volume " + volume + " is not attached"));
    }
  }

  /** See {@link Attachments#growAfterReplicas}. Loop thread only. */
  CompletableFuture<Void> growAfterReplicas(VolumeId volume, long sizeBytes) {
    Attachment current = attached.get(volume);
    if (current == null || !current.replicaResized(sizeBytes)) {
      return Growth.NONE.done;
    }
    if (current.growth.sizeBytes == sizeBytes && !current.growth.done.isDone()) {
      return current.growth.done; // the controller repeats a request that has timed out
    }
    if (devices.apply(volume).filter(it -> it.sizeBytes() < sizeBytes).isEmpty()) {
      // A change of parameters sends the present size, and must not wait for a stalled volume.
      growInBackground(volume, sizeBytes); // a device may be in creation
      return Growth.NONE.done;
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    current.growth = new Growth(sizeBytes, done);
    context.inBackground(() -> growIfAttached(volume, sizeBytes, done));
    return done;
  }

  void growInBackground(VolumeId volume, long sizeBytes) {
    context.inBackground(() -> growIfAttached(volume, sizeBytes, new CompletableFuture<>()));
  }

  private void growIfAttached(VolumeId volume, long sizeBytes, CompletableFuture<Void> done) {
    try {
      while (!awaitSize(volume, sizeBytes)) {
        if (context.workers().isShutdown()) {
          return;
        }
      }
      synchronized (locks.apply(volume)) {
        resize(volume, sizeBytes);
      }
    } catch (IOException e) {
      LOG.warn("event=resize_failed volume={} reason=\"{}\"", volume, e.getMessage());
      if (e instanceof DeviceStalledException) {
        done.completeExceptionally(e);
      }
    } finally {
      done.complete(null);
    }
  }

  private boolean awaitSize(VolumeId volume, long sizeBytes) {
    Attachment current = attached.get(volume);
    return current == null || current.awaitSize(sizeBytes);
  }

  /** Some kernels reset the read-ahead of an NBD device with its size. */
  private void resize(VolumeId volume, long sizeBytes) throws IOException {
    frontEnd.resize(volume, sizeBytes);
    pageCache.tune(volume);
  }
}
