package io.ashlar.store.engine;

import io.ashlar.block.BlockRun;
import io.ashlar.env.Timers;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.log.Append;

/**
 * Whether a disk's engine is running, failed or closed, and the delivery of results accordingly.
 * Invariant: failure is final, and no callback runs after closing. Loop thread only.
 */
public final class EngineStatus {
  private final Timers timers;

  private String failure = "";
  private boolean failed;
  private boolean closed;

  public EngineStatus(Timers timers) {
    this.timers = timers;
  }

  public boolean isRunning() {
    return !failed && !closed;
  }

  public boolean isFailed() {
    return failed;
  }

  public boolean isClosed() {
    return closed;
  }

  public String failure() {
    return failure;
  }

  public void fail(String reason) {
    failed = true;
    failure = reason;
  }

  public void close() {
    closed = true;
  }

  public Append.Done completion(ReplicaStore.Callback done) {
    return ioFailed -> {
      if (!closed) {
        done.done(ioFailed ? Result.FAILED : Result.OK);
      }
    };
  }

  /** Completes in a later loop iteration, with FAILED if the disk has failed by then. */
  void completeLater(ReplicaStore.Callback done) {
    timers.after(
        0,
        () -> {
          if (!closed) {
            done.done(failed ? Result.FAILED : Result.OK);
          }
        });
  }

  public void later(ReplicaStore.Callback done, Result result) {
    timers.after(
        0,
        () -> {
          if (!closed) {
            done.done(result);
          }
        });
  }

  void completeRead(BlockRun run, ReplicaStore.ReadCallback done) {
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
