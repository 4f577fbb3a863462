package io.ashlar.controller.internal.ports;

import io.ashlar.env.Rng;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A platform whose wall clock is checked against the nodes' clocks and its own monotonic clock. If
 * most of the cluster has another time than this machine, that time is used. Thread-safe.
 */
public final class ClusterTime implements Platform {
  private static final long TOLERANCE_MILLIS = Duration.ofMinutes(5).toMillis();

  /** A jump that all clocks share, as on one machine, is accepted after this time. */
  private static final long JUMP_DOUBT_MILLIS = Duration.ofHours(1).toMillis();

  private static final long REPORT_EXPIRY_MILLIS = 30_000;
  private static final long TALLY_INTERVAL_MILLIS = 1000;

  /** An offset is a wall clock minus this process's monotonic clock. */
  private record Report(long offset, long atMillis) {}

  private final Platform local;
  private final Map<NodeId, Report> reports = new HashMap<>();
  private long[] sortedOffsets = {};
  private OptionalLong talliedMillis = OptionalLong.empty();
  private long trustedOffset;

  /** Whether a node has ever agreed with this machine. */
  private boolean confirmed;

  private OptionalLong jumpedMillis = OptionalLong.empty();

  public ClusterTime(Platform local) {
    this.local = local;
    trustedOffset = local.epochMillis() - monotonic();
  }

  private long monotonic() {
    return Math.floorDiv(local.nanos(), 1_000_000);
  }

  /** From a heartbeat. */
  public synchronized void report(NodeId node, long clockMillis) {
    Report next = new Report(clockMillis - monotonic(), monotonic());
    Report before = reports.put(node, next);
    confirmed |= agree(next.offset, trustedOffset) && agree(clockMillis, local.epochMillis());
    if (before == null || !agree(before.offset, next.offset)) {
      talliedMillis = OptionalLong.empty();
    }
  }

  private static boolean agree(long one, long other) {
    return Math.abs(one - other) <= TOLERANCE_MILLIS;
  }

  private long[] nodeOffsets() {
    long now = monotonic();
    if (talliedMillis.isEmpty() || now - talliedMillis.getAsLong() >= TALLY_INTERVAL_MILLIS) {
      // Relative to the newest, so that a controller that hears no node keeps their time.
      long newest = reports.values().stream().mapToLong(Report::atMillis).max().orElse(now);
      reports.values().removeIf(it -> newest - it.atMillis > REPORT_EXPIRY_MILLIS);
      sortedOffsets = reports.values().stream().mapToLong(Report::offset).sorted().toArray();
      talliedMillis = OptionalLong.of(now);
    }
    return sortedOffsets;
  }

  /**
   * The median of all clocks, if this machine's is far from it. In a tie, this machine's counts.
   */
  @Override
  public synchronized long epochMillis() {
    long own = local.epochMillis();
    long[] nodes = nodeOffsets();
    if (nodes.length < 2) {
      return own;
    }
    long now = monotonic();
    long median =
        now + Math.clamp(own - now, nodes[nodes.length / 2 - 1], nodes[(nodes.length + 1) / 2]);
    return agree(own, median) ? own : median;
  }

  /** For the start of a retention period, which a clock that is behind must not shorten. */
  public synchronized long latestMillis() {
    if (disagreement().isEmpty()) {
      return epochMillis();
    }
    long[] nodes = nodeOffsets();
    long other = nodes.length == 0 ? trustedOffset : nodes[nodes.length / 2];
    return Math.max(
        epochMillis(),
        monotonic() + (jumpedMillis.isPresent() ? Math.max(other, trustedOffset) : other));
  }

  /** Why the time cannot be relied on; empty if it can. */
  public synchronized Optional<String> disagreement() {
    long now = monotonic();
    long own = local.epochMillis() - now;
    long[] nodes = nodeOffsets();
    long[] others = Arrays.stream(nodes).filter(it -> !agree(it, own)).toArray();
    if (others.length > 0 && others.length * 2 >= nodes.length) {
      if (!confirmed) {
        trustedOffset = others[others.length / 2]; // a wrong start is corrected without a wait
      }
      return Optional.of(
          "the controller's clock is %s that of %d of %d nodes"
              .formatted(distance(own - others[others.length / 2]), others.length, nodes.length));
    }
    if (agree(own, trustedOffset) || now - jumpedMillis.orElse(now) >= JUMP_DOUBT_MILLIS) {
      trustedOffset = own;
      jumpedMillis = OptionalLong.empty();
      return Optional.empty();
    }
    jumpedMillis = OptionalLong.of(jumpedMillis.orElse(now));
    return Optional.of(
        "the clock has jumped %s its earlier time within the last hour"
            .formatted(distance(own - trustedOffset)));
  }

  private static String distance(long millis) {
    long minutes = Math.round(Math.abs(millis) / 60_000.0);
    return (minutes < 120 ? minutes + " minutes" : minutes / 60 + " hours")
        + (millis > 0 ? " ahead of" : " behind");
  }

  @Override
  public long nanos() {
    return local.nanos();
  }

  @Override
  public Rng rng() {
    return local.rng();
  }

  @Override
  public Platform.Task after(Duration delay, String name, Runnable task) {
    return local.after(delay, name, task);
  }

  @Override
  public <T> List<T> concurrently(List<Supplier<T>> calls, Predicate<T> enough) {
    return local.concurrently(calls, enough);
  }
}
