package io.ashlar.store;

import io.ashlar.block.BlockRun;
import io.ashlar.env.Timers;
import io.ashlar.store.ReplicaStore.Result;

/**
 * Whether a disk's engine is running, failed or closed, and the delivery of results accordingly.
 * Invariant: failure is final, and no callback runs after closing. Loop thread only.
 */
final class EngineStatus {
  private final Timers timers;

  private String failure = "";
  private boolean failed;
  private boolean closed;

  EngineStatus(Timers timers) {
    this.timers = timers;
  }

  boolean isRunning() {
    return !failed && !closed;
  }

  boolean isFailed() {
    return failed;
  }

  boolean isClosed() {
    return closed;
  }

  String failure() {
    return failure;
  }

  void fail(String reason) {
    failed = true;
    failure = reason;
  }

  void close() {
    closed = true;
  }

  Append.Done answer(ReplicaStore.Callback done) {
    return ioFailed -> {
      if (!closed) {
        done.done(ioFailed ? Result.FAILED : Result.OK);
      }
    };
  }

  /** Completes in a later loop iteration, with FAILED if the disk has failed by then. */
  void answerLater(ReplicaStore.Callback done) {
    timers.after(
        0,
        () -> {
          if (!closed) {
            done.done(failed ? Result.FAILED : Result.OK);
          }
        });
  }

  void later(ReplicaStore.Callback done, Result result) {
    timers.after(
        0,
        () -> {
          if (!closed) {
            done.done(result);
          }
        });
  }

  void answerRead(BlockRun run, ReplicaStore.ReadCallback done) {
    if (closed) {
      run.release();
    } else if (failed) {
      run.release();
      done.done(Result.FAILED, null);
    } else {
      done.done(Result.OK, run);
    }
  }
}
