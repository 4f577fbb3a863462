package io.ashlar.node.rpc;

import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.loop.LocalReplicas;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.runtime.ReplicaHost;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Runs a gRPC call on the data loop that owns its state, and completes it. */
final class Calls {
  private Calls() {}

  static <T> void respond(StreamObserver<T> observer, T reply) {
    observer.onNext(reply);
    observer.onCompleted();
  }

  static void onLoop(Executor loop, StreamObserver<?> observer, Runnable task) {
    loop.execute(() -> validating(observer, task));
  }

  /** Runs the task on the loop of the pool that has the volume's replica. */
  static void onPoolLoop(
      LocalReplicas pools, String volume, StreamObserver<?> observer, Consumer<ReplicaHost> task) {
    validating(
        observer,
        () -> {
          LocalReplicas.Pool pool = pools.current(new VolumeId(volume));
          onLoop(pool.loop(), observer, () -> task.accept(pool.replicas()));
        });
  }

  static void onVolumeLoop(
      PerLoop<Coordinators> loops,
      String volume,
      StreamObserver<?> observer,
      Consumer<Coordinators> task) {
    validating(
        observer,
        () -> {
          Coordinators home = loops.lookUp(new VolumeId(volume));
          onLoop(home.loop(), observer, () -> task.accept(home));
        });
  }

  /** Reports a bad value in the request as INVALID_ARGUMENT. */
  static void validating(StreamObserver<?> observer, Runnable task) {
    try {
      task.run();
    } catch (IllegalArgumentException e) {
      observer.onError(Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asException());
    }
  }
}
