package io.ashlar.network;

/**
 * One probe of a peer's replication port.
 *
 * @param packets small packets sent; 0 if the probe only connected
 * @param lost those of them that had to be retransmitted
 * @param frameBytes the MTU of the full-size packets; 0 if none was sent
 */
public record ProbeResult(Kind kind, int packets, int lost, int roundTripMicros, int frameBytes) {
  public enum Kind {
    PASSED,
    /** Small packets arrived, and full-size ones did not. */
    LARGE_FRAMES_LOST,
    /** The host responded with a reset, as it does while its daemon restarts. */
    REFUSED,
    TIMED_OUT
  }

  /** Without measurements. */
  public static ProbeResult of(Kind kind) {
    return new ProbeResult(kind, 0, 0, 0, 0);
  }

  boolean connected() {
    return kind == Kind.PASSED || kind == Kind.LARGE_FRAMES_LOST;
  }
}
