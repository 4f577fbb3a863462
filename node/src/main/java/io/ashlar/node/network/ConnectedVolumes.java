package io.ashlar.node.network;

import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.loop.PerLoop;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The volumes whose established connections work. A probe needs a new connection, which a firewall
 * or a lack of file descriptors can prevent while the data path is unaffected.
 */
public record ConnectedVolumes(PerLoop<Coordinators> coordinators)
    implements Supplier<List<String>> {
  private static final int VOLUMES_MAX = 1024;

  /** Blocks for up to a second. The volumes of a loop that is stuck are left out. */
  @Override
  public List<String> get() {
    Queue<String> volumes = new ConcurrentLinkedQueue<>();
    Coordinators.visitAll(
            coordinators,
            each -> {
              if (each.machine().isConnected()) {
                volumes.add(each.volume().value());
              }
            })
        .completeOnTimeout(null, 1, TimeUnit.SECONDS)
        .join();
    return volumes.stream().limit(VOLUMES_MAX).toList();
  }
}
