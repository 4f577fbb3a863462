package io.ashlar.node;

import io.ashlar.block.AlignedPool;
import io.ashlar.disk.KeptMemory;
import io.ashlar.env.Clock;
import io.ashlar.env.Rng;
import io.ashlar.net.DataLoop;
import io.ashlar.node.agent.ClusterFeatureLevel;
import io.ashlar.node.loop.DataLoops;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What every part of the daemon uses: the locked state directory, the data loops and memory. */
final class NodeResources implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeResources.class);

  final NodeConfig config;
  final Rng rng = Host.rng();
  final Clock clock = Host.clock();
  final StateDir stateDir;
  final DataLoops loops;
  final DataLoop storeLoop;

  /** The store loop's buffers. */
  final AlignedPool payloads;

  final ClusterFeatureLevel level;

  /** The write-back buffer's memory. Without it writes are slower, but as safe. */
  final Optional<KeptMemory> memory;

  NodeResources(NodeConfig config) throws IOException {
    this.config = config;
    this.stateDir = StateDir.open(config.stateDir(), rng);
    this.loops = new DataLoops(config.scheduling());
    this.storeLoop = loops.store().loop();
    this.payloads = loops.store().pool();
    this.level = new ClusterFeatureLevel(stateDir.path().resolve("feature-level"));
    this.memory = openMemory();
  }

  private Optional<KeptMemory> openMemory() {
    try {
      return Optional.of(KeptMemory.open(config.writeBackMemory(), rng::nextLong));
    } catch (IOException e) {
      LOG.warn(
          "event=no_write_back file={} reason=\"{}\": writes wait for the disks",
          config.writeBackMemory(),
          e.getMessage());
      return Optional.empty();
    }
  }

  /** Blocks until the task has run. */
  void onStoreLoop(Runnable task) throws InterruptedException {
    CompletableFuture<Void> done = CompletableFuture.runAsync(task, storeLoop);
    try {
      done.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  @Override
  public void close() {
    loops.close();
    try {
      if (memory.isPresent()) {
        memory.get().close();
      }
      stateDir.close();
    } catch (IOException e) {
      LOG.warn("event=state_dir_not_closed", e);
    }
  }
}
