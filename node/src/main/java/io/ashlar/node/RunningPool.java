package io.ashlar.node;

import io.ashlar.net.DataLoop;
import io.ashlar.node.pool.NodeDisks;
import io.ashlar.quarantine.Culprit;
import io.ashlar.runtime.ReplicaHost;
import io.ashlar.store.engine.LogStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** One disk class of this node: its disks, their replicas, and the loop that owns both. */
record RunningPool(String diskClass, DataLoop loop, NodeDisks disks, ReplicaHost replicas) {
  /** Blocks until the task has run. */
  void await(Runnable task) throws InterruptedException {
    try {
      CompletableFuture.runAsync(task, loop).get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  /** Syncs the replicas and marks them clean, so that a power-off now loses nothing. */
  CompletableFuture<Void> park() {
    CompletableFuture<Void> parked = new CompletableFuture<>();
    loop.execute(replicas::stop);
    loop.execute(() -> replicas.park(() -> parked.complete(null)));
    return parked;
  }

  /** After {@link #park}: leaves nothing to replay at the next start. */
  CompletableFuture<Void> checkpoint() {
    return onEachStore(LogStore::park);
  }

  CompletableFuture<Void> checkpointWhileServing() {
    return onEachStore(LogStore::checkpointIfChanged);
  }

  private CompletableFuture<Void> onEachStore(BiConsumer<LogStore, Runnable> step) {
    return CompletableFuture.supplyAsync(
            () ->
                disks.pool().stores().stream()
                    .map(store -> start(step, store))
                    .toArray(CompletableFuture<?>[]::new),
            loop)
        .thenCompose(CompletableFuture::allOf);
  }

  private static CompletableFuture<Void> start(
      BiConsumer<LogStore, Runnable> step, LogStore store) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    step.accept(store, () -> done.complete(null));
    return done;
  }

  /**
   * Settles the disks' memory with the node's budget, every second from now on. Call on the loop.
   */
  void maintain(NodeMemory memory) {
    if (disks.isStopped()) {
      return;
    }
    List<LogStore> stores = disks.pool().stores();
    long bytes = 0;
    for (LogStore store : stores) {
      Culprit.disk(diskClass, store.identity().diskId()).run(store::tick);
      bytes += store.heapBytes();
    }
    memory.report(diskClass, stores.size(), replicas.all().size(), bytes);
    loop.after(TimeUnit.SECONDS.toNanos(1), () -> maintain(memory));
  }
}
