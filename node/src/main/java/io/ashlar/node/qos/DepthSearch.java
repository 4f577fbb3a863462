package io.ashlar.node.qos;

import java.util.DoubleSummaryStatistics;
import java.util.Map;

/**
 * Finds a per-volume queue depth limit by hill climbing towards weighted proportional fairness: a
 * lower limit is better if shallow volumes gain more, relatively, than deep ones lose. A trial
 * alternates two limits in consecutive windows, so it needs no model of where requests queue, and
 * rejects a limit that helps no volume. Deterministic.
 *
 * @param <V> identifies a volume
 */
final class DepthSearch<V> {
  static final int UNLIMITED = Integer.MAX_VALUE;

  private static final int[] LIMITS = {2, 4, 8, 32, UNLIMITED};
  private static final int TOP = LIMITS.length - 1;

  /** A volume is shallow if another one's queue is this many times as deep. */
  private static final int DEPTH_RATIO = 4;

  /** Shallow volumes wait for each request, whereas deep ones mostly do bulk work. */
  private static final double SHALLOW_WEIGHT = 2;

  /** A smaller gain in log throughput is noise. */
  private static final double GAIN_MIN = 0.1;

  /** Net wins that end a trial. They differ so that noise drifts towards no limit. */
  private static final int WINS_TO_LOWER = 3;

  private static final int WINS_TO_RAISE = 2;

  /** Failed trials cost throughput, so the windows between them back off to this many. */
  private static final int REST_MAX = 40;

  /** The limit is forgotten after this many windows without contention. */
  private static final int CALM_MAX = 20;

  /** A volume's throughput and mean queue depth in one window. Both are positive. */
  record Load(double rate, double depth) {}

  private Map<V, Load> previous = Map.of();

  /** The accepted limit, the one on trial and the one in force, as indexes into LIMITS. */
  private int accepted = TOP;

  private int candidate = TOP;
  private int applied = TOP;
  private boolean downwards = true;
  private int wins;
  private int rest;
  private int backoff;
  private int calm;

  /** Takes the active volumes of the window that ended, and returns the limit for the next one. */
  int next(Map<V, Load> loads) {
    double deepest = loads.values().stream().mapToDouble(Load::depth).max().orElse(0);
    if (loads.values().stream().noneMatch(it -> isShallow(it, deepest))) {
      suspend();
    } else {
      calm = 0;
      if (candidate != accepted) {
        continueTrial(loads, deepest);
      } else if (applied != accepted) {
        applied = accepted;
      } else if (--rest < 0) {
        startTrial(deepest);
      }
    }
    previous = loads;
    return LIMITS[applied];
  }

  private static boolean isShallow(Load load, double deepest) {
    return load.depth * DEPTH_RATIO <= deepest;
  }

  private void suspend() {
    if (calm < CALM_MAX) {
      calm++;
    } else {
      accepted = TOP;
      backoff = 0;
      rest = 0;
    }
    candidate = accepted;
    applied = TOP;
  }

  /** Skips limits that would hardly change the deepest queue. */
  private void startTrial(double deepest) {
    downwards = accepted == TOP || (downwards && accepted > 0);
    if (downwards) {
      do {
        candidate--;
      } while (candidate > 0 && LIMITS[candidate] > deepest / DEPTH_RATIO);
    } else {
      candidate = LIMITS[accepted + 1] > deepest / DEPTH_RATIO ? TOP : accepted + 1;
    }
    wins = 0;
    applied = candidate;
  }

  private void continueTrial(Map<V, Load> loads, double deepest) {
    double gain = gainOverPrevious(loads, deepest);
    boolean lowerIsBetter = (applied == Math.min(accepted, candidate) ? gain : -gain) > GAIN_MIN;
    wins += lowerIsBetter == downwards ? 1 : -1;
    if (wins < 0) {
      candidate = accepted;
      downwards = !downwards;
      backoff = Math.min(REST_MAX, 2 * backoff + 2);
      rest = backoff;
    } else if (wins == (downwards ? WINS_TO_LOWER : WINS_TO_RAISE)) {
      accepted = candidate;
      backoff /= 2;
    }
    applied = applied == accepted ? candidate : accepted;
  }

  /** Averages within each class, so that the noise of many small volumes does not add up. */
  private double gainOverPrevious(Map<V, Load> loads, double deepest) {
    DoubleSummaryStatistics shallow = new DoubleSummaryStatistics();
    DoubleSummaryStatistics deep = new DoubleSummaryStatistics();
    loads.forEach((volume, load) -> {
      Load before = previous.get(volume);
      if (before != null) {
        (isShallow(load, deepest) ? shallow : deep).accept(Math.log(load.rate / before.rate));
      }
    });
    return SHALLOW_WEIGHT * shallow.getAverage() + deep.getAverage();
  }
}
