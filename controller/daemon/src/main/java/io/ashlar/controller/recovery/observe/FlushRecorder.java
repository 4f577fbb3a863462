package io.ashlar.controller.recovery.observe;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.health.FlushReports;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.state.FlushMark;
import io.ashlar.controller.state.NodeRecord;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.env.Clock;
import io.ashlar.model.Durability;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores the flush reports once a minute, so that they outlast a power loss of nodes and
 * controllers together. They go into the reporting node's record, which takes one write for all of
 * its volumes. Runs on every controller, in one thread, since any may have heard a node last.
 */
public final class FlushRecorder {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** In a large cluster, this stretches the interval instead of loading the store. */
  private static final int WRITES_PER_STEP = 2;

  private final Cluster cluster;
  private final Records<NodeRecord> nodes;
  private final Clock clock;
  private final NavigableMap<NodeId, List<FlushMark>> unwritten = new TreeMap<>();
  private long collectedAtNanos;

  public FlushRecorder(Cluster cluster, Clock clock) {
    this.cluster = cluster;
    this.nodes = cluster.nodes().records();
    this.clock = clock;
    this.collectedAtNanos = clock.nanos();
  }

  /** Call every second. */
  public void step() {
    if (unwritten.isEmpty() && clock.nanos() - collectedAtNanos >= INTERVAL.toNanos()) {
      collectedAtNanos = clock.nanos();
      collect();
    }
    for (int i = 0; i < WRITES_PER_STEP && !unwritten.isEmpty(); i++) {
      Map.Entry<NodeId, List<FlushMark>> next = unwritten.pollFirstEntry();
      var _ = nodes.update(next.getKey().value(), it -> merged(it, next.getValue()));
    }
  }

  /** Another controller may have stored newer reports meanwhile. */
  private NodeRecord merged(NodeRecord node, List<FlushMark> marks) {
    FlushReports both = new FlushReports();
    node.flushes().forEach(mark -> both.add(node.id(), mark));
    marks.forEach(mark -> both.add(node.id(), mark));
    return node.withFlushes(both.prune(this::isObsolete).getOrDefault(node.id(), List.of()));
  }

  private void collect() {
    FlushReports reports = cluster.nodes().observations().flushes();
    List<NodeRecord> stored = nodes.cached().values();
    stored.forEach(node -> node.flushes().forEach(mark -> reports.add(node.id(), mark)));
    Map<NodeId, List<FlushMark>> wanted = reports.prune(this::isObsolete);
    for (NodeRecord node : stored) {
      List<FlushMark> marks = wanted.getOrDefault(node.id(), List.of());
      if (!marks.equals(node.flushes())) {
        unwritten.put(node.id(), marks);
      }
    }
  }

  /** Its volume was deleted, or the volume's own record says as much. */
  private boolean isObsolete(FlushMark mark) {
    Optional<VolumeRecord> volume = cluster.cachedVolume(mark.volume().value());
    if (volume.isEmpty()) {
      return true;
    }
    Durability recorded = volume.get().membership().durable();
    return recorded.withFlushed(mark.version()).equals(recorded);
  }
}
