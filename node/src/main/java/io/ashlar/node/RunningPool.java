package io.ashlar.node;

import io.ashlar.net.DataLoop;
import io.ashlar.node.pool.NodeDisks;
import io.ashlar.runtime.ReplicaHost;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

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
}
