package io.ashlar.network;

import java.util.List;
import java.util.Locale;

/**
 * What one node has measured of its link to a peer.
 *
 * @param loss the share of probe packets lost, from 0 to 1
 * @param roundTripMicros 0 if it was not measured
 * @param outageAges seconds since each outage of the last five minutes, newest first
 * @param frameBytes the MTU that was tested; 0 if none was
 */
public record LinkQuality(
    boolean reachable,
    double loss,
    int roundTripMicros,
    List<Integer> outageAges,
    int frameBytes,
    boolean dropsLargeFrames) {
  public static final int OUTAGES_MAX = 16;

  /** A link that is only known to be down. */
  public static final LinkQuality DOWN = new LinkQuality(false, 0, 0, List.of(), 0, false);

  private static final double LOSSY = 0.01;

  /** From here, retransmission timeouts add up to stalls of seconds. */
  private static final double UNUSABLE_LOSS = 0.1;

  private static final int FLAPS_MIN = 3;
  private static final int STEADY_SECONDS = 60;

  /** From best to worst. */
  public enum State {
    OK,
    LOSSY,
    FLAPPING,
    MTU_MISMATCH,
    DOWN;

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public LinkQuality {
    outageAges = List.copyOf(outageAges);
  }

  public State state() {
    if (!reachable) {
      return State.DOWN;
    } else if (dropsLargeFrames) {
      return State.MTU_MISMATCH;
    } else if (isFlapping()) {
      return State.FLAPPING;
    }
    return loss >= LOSSY ? State.LOSSY : State.OK;
  }

  public boolean isFlapping() {
    return outageAges.size() >= FLAPS_MIN && outageAges.getFirst() < STEADY_SECONDS;
  }

  public boolean isFaulty() {
    return state() != State.OK;
  }

  /** Whether no write gets through. */
  public boolean isBroken() {
    return !reachable || dropsLargeFrames;
  }

  /** Whether writes stall on it, always or repeatedly. */
  public boolean stallsWrites() {
    return isBroken() || isFlapping() || loss >= UNUSABLE_LOSS;
  }

  /**
   * Faulty or nearly so. The margin keeps measurement noise from singling out one of equal links.
   */
  public boolean isDisturbed() {
    return isFaulty()
        || loss >= LOSSY / 4
        || (!outageAges.isEmpty() && outageAges.getFirst() < 2 * STEADY_SECONDS);
  }

  /** Without the outages that are at least this old. */
  public LinkQuality since(long seconds) {
    return new LinkQuality(
        reachable,
        loss,
        roundTripMicros,
        outageAges.stream().filter(age -> age < seconds).toList(),
        frameBytes,
        dropsLargeFrames);
  }

  /** The evidence for its state, for operators. */
  public String evidence() {
    return switch (state()) {
      case OK -> "no fault";
      case LOSSY -> String.format(Locale.ROOT, "%.1f%% packet loss", 100 * loss);
      case FLAPPING -> outageAges.size() + " outages in five minutes";
      case MTU_MISMATCH -> "full-size frames (MTU " + frameBytes + ") are dropped";
      case DOWN -> "no connection";
    };
  }
}
