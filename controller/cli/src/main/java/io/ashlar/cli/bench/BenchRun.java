package io.ashlar.cli.bench;

import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;

/** A scratch volume and the load on it. */
public interface BenchRun {
  void start() throws Failure, InterruptedException;

  BenchProgress poll() throws Failure, InterruptedException;

  /** The volume's name for the API, once the load runs. */
  String volume();

  /** Ends the load and deletes what {@link #start} has created, even if that failed. */
  void remove() throws Failure, InterruptedException;

  /** What the user must do if {@link #remove} fails. */
  String manualRemoval();

  static Failure failure(String reason) {
    return new Failure(
        ExitCodes.FAILED,
        "the benchmark failed: " + reason,
        "See 'ashlar status'. If a pool is short of space, lower --size.");
  }
}
