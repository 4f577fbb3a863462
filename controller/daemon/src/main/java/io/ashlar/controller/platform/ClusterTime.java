package io.ashlar.controller.platform;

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

  /** A longer jump, or a longer time without a controller, needs an operator's confirmation. */
  private static final long GAP_MAX_MILLIS = Duration.ofDays(1).toMillis();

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

  /** The offset of the last time that was not in doubt, in this process or an earlier one. */
  private OptionalLong anchorOffset = OptionalLong.empty();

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

  /**
   * Continues from a time that a controller has trusted, or an operator has confirmed. A start long
   * after it counts as a jump, since a power-off and a wrong clock look alike.
   */
  public synchronized void resumeFrom(long trustedMillis) {
    long offset = trustedMillis - monotonic();
    long ahead = local.epochMillis() - trustedMillis;
    boolean plausible = ahead >= -TOLERANCE_MILLIS && ahead <= JUMP_DOUBT_MILLIS;
    anchorOffset = OptionalLong.of(offset);
    trustedOffset = plausible ? offset + ahead : offset;
    jumpedMillis = OptionalLong.empty();
  }

  /** The time for {@link #resumeFrom}. While the clock is in doubt, only running time is added. */
  public synchronized OptionalLong trustedMillis() {
    if (disagreement().isEmpty()) {
      anchorOffset = OptionalLong.of(trustedOffset);
    }
    return anchorOffset.isPresent()
        ? OptionalLong.of(monotonic() + anchorOffset.getAsLong())
        : OptionalLong.empty();
  }

  /** Whether the clocks agree on a time that is too far from the last trusted one. */
  public synchronized boolean needsConfirmation() {
    return anchorOffset.isPresent()
        && !isNear(monotonic() + anchorOffset.getAsLong())
        && disagreementWithNodes().isEmpty();
  }

  /** Whether this machine's clock could follow that time without a confirmation. */
  public boolean isNear(long trustedMillis) {
    return Math.abs(local.epochMillis() - trustedMillis) <= GAP_MAX_MILLIS;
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
    if (needsConfirmation()) {
      other = Math.max(other, anchorOffset.getAsLong());
    }
    return Math.max(
        epochMillis(),
        monotonic() + (jumpedMillis.isPresent() ? Math.max(other, trustedOffset) : other));
  }

  /** Empty unless half of the nodes or more have another time than this machine. */
  public synchronized Optional<String> disagreementWithNodes() {
    long own = local.epochMillis() - monotonic();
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
    return Optional.empty();
  }

  /** Why the time cannot be relied on; empty if it can. */
  public synchronized Optional<String> disagreement() {
    Optional<String> withNodes = disagreementWithNodes();
    if (withNodes.isPresent()) {
      return withNodes;
    }
    long now = monotonic();
    long own = local.epochMillis() - now;
    if (needsConfirmation()) {
      return Optional.of(
          "the clock is %s the last trusted time, so it is wrong or the cluster was off"
              .formatted(distance(own - anchorOffset.getAsLong())));
    }
    if (agree(own, trustedOffset) || now - jumpedMillis.orElse(now) >= JUMP_DOUBT_MILLIS) {
      trustedOffset = own;
      jumpedMillis = OptionalLong.empty();
      return Optional.empty();
    }
    jumpedMillis = OptionalLong.of(jumpedMillis.orElse(now));
    return Optional.of(
        "the clock has jumped %s its earlier time within the last hour, or the cluster was off"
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
