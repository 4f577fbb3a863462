package io.ashlar.network;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The recent probes of one link. Pure; confined to one thread. */
public final class LinkHistory {
  /** Outlasts a restart of the peer's daemon, and the time in which a dead one counts as alive. */
  public static final int FAILURES_TO_REPORT = 4;

  private static final int LARGE_FAILURES_TO_REPORT = 3;

  /** About a minute, and enough packets to tell 3 % of loss from none. */
  private static final int PROBES_KEPT = 30;

  /** A single burst of congestion is not a lossy link. */
  private static final int LOSSY_PROBES_MIN = 2;

  private static final Duration OUTAGE_MEMORY = Duration.ofMinutes(5);

  private final Deque<ProbeResult> connected = new ArrayDeque<>();

  /** When each outage was last observed, newest first. */
  private final Deque<Long> outages = new ArrayDeque<>();

  private boolean inOutage;
  private int failures;
  private int largeFailures;

  public void add(ProbeResult probe, long nowNanos) {
    if (probe.connected()) {
      failures = 0;
      inOutage = false;
      largeFailures = probe.kind() == ProbeResult.Kind.PASSED ? 0 : largeFailures + 1;
      push(connected, probe, PROBES_KEPT);
      return;
    }
    failures++;
    if (probe.kind() == ProbeResult.Kind.TIMED_OUT) {
      if (inOutage) {
        outages.removeFirst();
      }
      inOutage = true;
      push(outages, nowNanos, LinkQuality.OUTAGES_MAX);
    }
  }

  private static <T> void push(Deque<T> recent, T newest, int limit) {
    recent.addFirst(newest);
    if (recent.size() > limit) {
      recent.removeLast();
    }
  }

  /** Whether the link has shown anything that calls for a probe in every round. */
  public boolean needsWatching(long nowNanos) {
    return failures > 0
        || largeFailures > 0
        || lossyProbes() > 0
        || !outageAges(nowNanos).isEmpty();
  }

  public LinkQuality quality(long nowNanos) {
    ProbeResult last =
        connected.isEmpty() ? ProbeResult.of(ProbeResult.Kind.TIMED_OUT) : connected.getFirst();
    int packets = connected.stream().mapToInt(ProbeResult::packets).sum();
    int lost = connected.stream().mapToInt(ProbeResult::lost).sum();
    return new LinkQuality(
        failures < FAILURES_TO_REPORT,
        lossyProbes() < LOSSY_PROBES_MIN ? 0 : (double) lost / packets,
        last.roundTripMicros(),
        outageAges(nowNanos),
        last.frameBytes(),
        largeFailures >= LARGE_FAILURES_TO_REPORT);
  }

  private long lossyProbes() {
    return connected.stream().filter(probe -> probe.lost() > 0).count();
  }

  private List<Integer> outageAges(long nowNanos) {
    return outages.stream()
        .map(at -> Duration.ofNanos(nowNanos - at))
        .filter(age -> age.compareTo(OUTAGE_MEMORY) < 0)
        .map(age -> (int) age.toSeconds())
        .toList();
  }
}
