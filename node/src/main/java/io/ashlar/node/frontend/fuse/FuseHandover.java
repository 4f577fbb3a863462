package io.ashlar.node.frontend.fuse;

import io.ashlar.node.holder.DescriptorKeeper;
import io.ashlar.node.holder.DescriptorKeeper.Held;
import io.ashlar.sys.FuseChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes FUSE connections from one process to the next, through the device holder. Thread-safe.
 *
 * <p>From Linux 6.9 the kernel resends the requests that a process has read but not answered. On an
 * older kernel they would wait forever. There a stopping process drains each connection and marks
 * it in the holder, and the next process takes over only marked connections. The mark is stored
 * with the descriptors, so it can never apply to a later connection.
 */
final class FuseHandover {
  private static final Logger log = LoggerFactory.getLogger(FuseHandover.class);

  /** Outlasts the eviction of a replica. The node's other volumes stall meanwhile. */
  static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

  private final DescriptorKeeper keeper;
  private final boolean useResend;
  private final Duration drainTimeout;
  private final Set<FuseVolume> toDrain = new HashSet<>();
  private boolean stopping;

  /**
   * @param useResend false behaves as on an old kernel, for tests
   */
  FuseHandover(DescriptorKeeper keeper, boolean useResend, Duration drainTimeout) {
    this.keeper = keeper;
    this.useResend = useResend;
    this.drainTimeout = drainTimeout;
  }

  /** Gives the holder a new connection, whose INIT has been answered. */
  synchronized void created(FuseVolume volume) throws IOException {
    hold(volume, false);
    if (!useResend || !volume.file().survivesRestarts()) {
      toDrain.add(volume);
    }
  }

  /**
   * Starts to serve the connection of an earlier process.
   *
   * @throws IllegalStateException if this process is stopping; the connection stays as it is
   * @throws IOException if that process may have left requests that the kernel does not resend
   */
  synchronized void takeOver(FuseVolume volume, FuseMetadata left) throws IOException {
    if (stopping) {
      throw new IllegalStateException("The node daemon is stopping. Retry.");
    }
    if (left.drained()) {
      hold(volume, false); // before the first read, so that a crash leaves no mark
      toDrain.add(volume);
    } else if (!useResend) {
      throw new IOException("the previous process did not drain the connection");
    }
    volume.server().start(!left.drained());
  }

  /** Call it before the volume's descriptors are closed. */
  synchronized void forget(FuseVolume volume) {
    toDrain.remove(volume);
  }

  /** Drains and marks the connections that need it. Their further requests wait in the kernel. */
  synchronized void stop() {
    stopping = true;
    Map<FuseVolume, CompletableFuture<Boolean>> drains = new HashMap<>();
    for (FuseVolume volume : toDrain) {
      if (volume.isConnected()) {
        CompletableFuture<Boolean> drain = volume.server().drain();
        drains.put(
            volume, drain.completeOnTimeout(false, drainTimeout.toNanos(), TimeUnit.NANOSECONDS));
      }
    }
    toDrain.clear();
    // In the order of completion: a kill while one volume stalls must not cost the others.
    while (!drains.isEmpty()) {
      var _ = CompletableFuture.anyOf(drains.values().toArray(CompletableFuture<?>[]::new)).join();
      for (FuseVolume volume : Set.copyOf(drains.keySet())) {
        if (drains.get(volume).isDone()) {
          finish(volume, drains.remove(volume).join());
        }
      }
    }
  }

  private void finish(FuseVolume volume, boolean drained) {
    try {
      if (!drained) {
        throw new IOException("requests are still unanswered");
      }
      hold(volume, true);
      log.info("event=device_handed_over volume={}", volume.volume());
    } catch (IOException failed) {
      log.error(
          "event=device_not_handed_over volume={} reason=\"{}\": its users will get I/O errors",
          volume.volume(),
          failed.getMessage());
    }
  }

  private void hold(FuseVolume volume, boolean drained) throws IOException {
    keeper.hold(
        new Held(volume.key(), new FuseMetadata(FuseInit.CONTRACT, drained).encode()),
        volume.channels().stream().map(FuseChannel::descriptor).toList());
  }
}
