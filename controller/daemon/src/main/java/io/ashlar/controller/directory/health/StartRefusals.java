package io.ashlar.controller.directory.health;

import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/**
 * Why nodes last failed to start or to register. Kept in memory on every controller, since a node
 * repeats its attempt. Thread-safe.
 */
public final class StartRefusals {
  /** Longer than the kubelet's backoff between two starts. */
  private static final Duration RETRY_MAX = Duration.ofMinutes(6);

  /** A refused process registers every second. */
  private static final Duration REGISTRATION_GAP_MAX = Duration.ofSeconds(30);

  /** A controller presumes a node's previous process to be alive for up to 15 s. */
  private static final Duration TRANSIENT = Duration.ofSeconds(20);

  private static final int NODES_MAX = 5_000;
  private static final int REASON_CHARS_MAX = 2_000;

  /** Who refused. */
  public enum Source {
    /** It has exited. */
    DAEMON,
    /** A controller, because the node has data of another cluster. */
    CLUSTER_ID,
    /** A controller, for a reason that may end by itself. */
    REGISTRATION
  }

  /**
   * @param cluster that of the node's data, or empty
   */
  public record Refusal(
      NodeId node, long instance, long stateDirId, Source source, String cluster, String reason) {}

  /**
   * @param succeeded another process of the node has registered since
   */
  private record Noted(Refusal refusal, long firstNanos, long lastNanos, boolean succeeded) {}

  private final Clock clock;
  private final Map<NodeId, Noted> byNode = new ConcurrentSkipListMap<>();

  public StartRefusals(Clock clock) {
    this.clock = clock;
  }

  public void note(Refusal refusal) {
    if (!byNode.containsKey(refusal.node) && byNode.size() >= NODES_MAX) {
      return;
    }
    String text = refusal.reason.replaceAll("\\p{Cc}", " ");
    Refusal bounded =
        new Refusal(
            refusal.node,
            refusal.instance,
            refusal.stateDirId,
            refusal.source,
            refusal.cluster.matches("\\p{XDigit}{1,16}") ? refusal.cluster : "",
            text.substring(0, Math.min(text.length(), REASON_CHARS_MAX)));
    byNode.compute(refusal.node, (_, old) -> next(old, bounded));
  }

  private Noted next(Noted old, Refusal refusal) {
    long now = clock.nanos();
    if (old == null) {
      return new Noted(refusal, now, now, false);
    }
    // A daemon registers while it opens its disks, and knows better why it then exits.
    if (old.refusal.source == Source.DAEMON && old.refusal.instance == refusal.instance) {
      return old;
    }
    return new Noted(
        refusal, old.refusal.source == refusal.source ? old.firstNanos : now, now, false);
  }

  /** A process was registered. It may still fail to open its disks. */
  public void registered(NodeId node, long stateDirId, long instance) {
    // The machine has its name back. A clone of it would report its refusal again.
    byNode
        .values()
        .removeIf(it ->
            it.refusal.source == Source.DAEMON
                && it.refusal.stateDirId == stateDirId
                && !it.refusal.node.equals(node));
    byNode.computeIfPresent(
        node,
        (_, old) -> {
          if (old.refusal.source == Source.DAEMON) {
            return new Noted(
                old.refusal, old.firstNanos, old.lastNanos, old.refusal.instance != instance);
          }
          boolean same =
              old.refusal.source == Source.CLUSTER_ID
                  ? old.refusal.stateDirId == stateDirId
                  : old.refusal.instance == instance;
          return same ? null : old;
        });
  }

  /** A process has opened its disks. One that ran before the refusal is on another machine. */
  public void started(NodeId node) {
    byNode.computeIfPresent(node, (_, old) -> old.succeeded ? null : old);
  }

  /**
   * Call periodically.
   *
   * @param isDown whether the node is known and unreachable, in which case its last reason stays
   */
  public void expire(Predicate<NodeId> isDown) {
    byNode
        .values()
        .removeIf(it ->
            it.refusal.source == Source.DAEMON
                ? !isDown.test(it.refusal.node) && isOlder(it.lastNanos, RETRY_MAX)
                : isOlder(it.lastNanos, REGISTRATION_GAP_MAX));
  }

  public void forget(NodeId node) {
    byNode.remove(node);
  }

  /** By node. */
  public List<Refusal> all() {
    return byNode.values().stream().filter(this::isNews).map(Noted::refusal).toList();
  }

  /** Whether the machine runs and keeps trying, so that it must not be given up as dead. */
  public boolean isRetrying(NodeId node) {
    Noted noted = byNode.get(node);
    return noted != null && isNews(noted) && !isOlder(noted.lastNanos, RETRY_MAX);
  }

  private boolean isNews(Noted noted) {
    return noted.refusal.source != Source.REGISTRATION
        || noted.lastNanos - noted.firstNanos > TRANSIENT.toNanos();
  }

  private boolean isOlder(long nanos, Duration age) {
    return clock.nanos() - nanos > age.toNanos();
  }
}
