package io.ashlar.protocol;

/** The reads in flight on one link, and moving averages of their latency. Loop thread only. */
public final class ReadLoad {
  private static final int SMOOTHING = 8;
  private static final long PROBE_NANOS_MIN = 1_000_000_000;

  /** Probes keep a slow link busy for at most a hundredth of the time. */
  private static final int PROBE_FACTOR = 100;

  private int inFlight;
  private double latency;
  private double depth;
  private double unloadedLatency;
  private long probeAt = Long.MIN_VALUE;

  /** Returns the queue depth that the read sees, itself included. */
  public int started() {
    return ++inFlight;
  }

  public void completed(int itsDepth, long nanos, long now) {
    inFlight--;
    // After a pause the old averages describe another load.
    double weight = now >= probeAt ? 1 : 1.0 / SMOOTHING;
    latency += weight * (nanos - latency);
    depth += weight * (itsDepth - depth);
    if (itsDepth == 1) {
      unloadedLatency += weight * (nanos - unloadedLatency);
    }
    probeAt = now + Math.max(PROBE_NANOS_MIN, PROBE_FACTOR * nanos);
  }

  public void disconnected() {
    inFlight = 0;
    probeAt = Long.MIN_VALUE;
  }

  public boolean isIdle() {
    return inFlight == 0;
  }

  /** Whether the averages are missing or too old. */
  public boolean isStale(long now) {
    return now >= probeAt;
  }

  public double latencyNanos() {
    return latency;
  }

  /** Of reads that found no other in flight. */
  public double unloadedNanos() {
    return unloadedLatency;
  }

  /** The latency of one more read, if it grows with the queue (Little's law). */
  public double expectedNanos() {
    return latency * (inFlight + 1) / Math.max(1, depth);
  }
}
