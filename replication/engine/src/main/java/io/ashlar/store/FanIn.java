package io.ashlar.store;

import io.ashlar.store.ReplicaStore.Result;

/** A fan-in that completes with the worst result of several operations. Loop thread only. */
public final class FanIn implements ReplicaStore.Callback {
  private final ReplicaStore.Callback done;
  private Result worst = Result.OK;
  private int outstanding;

  /**
   * @param count the number of results to wait for
   */
  public FanIn(int count, ReplicaStore.Callback done) {
    this.outstanding = count;
    this.done = done;
  }

  /** Expects one more result. Must precede the last completion. */
  public void expectOneMore() {
    outstanding++;
  }

  @Override
  public void done(Result result) {
    if (result.compareTo(worst) > 0) {
      worst = result;
    }
    if (--outstanding == 0) {
      done.done(worst);
    }
  }
}
