package io.ashlar.controller.recovery;

import io.ashlar.control.v1.CatalogEntry;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.metadata.ChangeFeed;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sends changed volume records to the catalogs of their replicas' nodes. One thread of the leader.
 */
public final class CatalogPublisher {
  private static final int BATCH_BYTES = 1 << 20;

  /** A restarting node fails a few attempts; a warning needs this many in a row. */
  private static final int FAILURES_TO_WARN = 30;

  private final Cluster cluster;
  private final Events events;
  private final ChangeFeed<VolumeRecord> changes;
  private final Map<NodeId, Progress> progress = new HashMap<>();

  /** What one daemon process has acknowledged. */
  private static final class Progress {
    final long instance;
    final Map<VolumeId, Versioned<VolumeRecord>> sent = new HashMap<>();

    /** Nothing was left to send, and none of its volumes has changed since. */
    boolean complete;

    int failures;

    Progress(long instance) {
      this.instance = instance;
    }
  }

  public CatalogPublisher(Cluster cluster, Events events) {
    this.cluster = cluster;
    this.events = events;
    this.changes = cluster.volumes().cached().changeFeed();
  }

  public void step() {
    if (!cluster.nodes().hasFirstHeartbeats()) {
      return;
    }
    noteChanges();
    progress.keySet().removeIf(node -> !cluster.nodes().isHeard(node));
    List<NodeId> due = new ArrayList<>();
    for (NodeStatus node : cluster.nodes().all()) {
      long instance = node.record().instance();
      Progress known =
          progress.compute(
              node.id(),
              (_, old) -> old != null && old.instance == instance ? old : new Progress(instance));
      if (cluster.nodes().isHeard(node.id()) && !known.complete) {
        due.add(node.id());
      }
    }
    cluster
        .toAll(due, this::publish)
        .forEach((node, failure) -> failure.ifPresent(it -> failed(node, it)));
  }

  /**
   * Sends a change that a recovery must not miss, without waiting for the next step. Best effort.
   * Any thread.
   */
  public static void publishNow(Cluster cluster, Versioned<VolumeRecord> volume) {
    var _ = send(cluster, volume);
  }

  /**
   * The same, for a change that must not proceed unless a recovery finds it. A recovery hears every
   * node with an in-sync replica, so one of those is enough.
   *
   * @throws RefusedException as UNREACHABLE if none of them has stored it
   */
  public static void requirePublished(Cluster cluster, Versioned<VolumeRecord> volume) {
    Map<NodeId, Optional<AgentException>> failures = send(cluster, volume);
    String reason = "no node with an in-sync replica is reachable";
    for (Member member : volume.value().membership().members()) {
      if (member.inSync() && failures.containsKey(member.node())) {
        Optional<AgentException> failure = failures.get(member.node());
        if (failure.isEmpty()) {
          return;
        }
        reason = "node %s: %s".formatted(member.node(), failure.get().getMessage());
      }
    }
    throw new RefusedException(
        RefusedException.Kind.UNREACHABLE,
        "the record of volume %s is in no recovery catalog (%s)",
        volume.value().spec().name(),
        reason);
  }

  private static Map<NodeId, Optional<AgentException>> send(
      Cluster cluster, Versioned<VolumeRecord> volume) {
    List<CatalogEntry> entry = batch(List.of(volume));
    return cluster.toAll(
        volume.value().membership().members().stream()
            .map(Member::node)
            .distinct()
            .filter(cluster.nodes()::isReachable)
            .toList(),
        node -> cluster.agents().putCatalog(node, entry));
  }

  private void noteChanges() {
    changes
        .poll()
        .map(all ->
            all.stream()
                .flatMap(it -> Stream.concat(it.before().stream(), it.after().stream()))
                .flatMap(it -> it.replicas().stream())
                .flatMap(it -> Stream.ofNullable(progress.get(it.node()))))
        .orElseGet(() -> progress.values().stream())
        .forEach(it -> it.complete = false);
  }

  private void publish(NodeId node) throws AgentException {
    Progress known = progress.get(node);
    // An unverified record, from a restored backup, must not replace a newer entry.
    List<Versioned<VolumeRecord>> volumes =
        cluster.volumesOn(node).stream()
            .filter(it -> it.value().exists() && cluster.isVerified(it.value()))
            .filter(it -> it.value().membership().memberOn(node).isPresent())
            .toList();
    known
        .sent
        .keySet()
        .retainAll(volumes.stream().map(it -> it.value().id()).collect(Collectors.toSet()));
    List<Versioned<VolumeRecord>> changed =
        volumes.stream().filter(it -> !it.equals(known.sent.get(it.value().id()))).toList();
    List<CatalogEntry> batch = batch(changed);
    if (!batch.isEmpty()) {
      cluster.agents().putCatalog(node, batch);
    }
    changed.subList(0, batch.size()).forEach(it -> known.sent.put(it.value().id(), it));
    known.failures = 0;
    known.complete = batch.size() == changed.size();
  }

  private static List<CatalogEntry> batch(List<Versioned<VolumeRecord>> volumes) {
    List<CatalogEntry> batch = new ArrayList<>();
    int bytes = 0;
    while (bytes < BATCH_BYTES && batch.size() < volumes.size()) {
      Versioned<VolumeRecord> volume = volumes.get(batch.size());
      batch.add(new SavedRecord(volume.value(), volume.revision()).toEntry());
      bytes += batch.getLast().getSerializedSize();
    }
    return batch;
  }

  private void failed(NodeId node, AgentException failure) {
    if (++progress.get(node).failures == FAILURES_TO_WARN) {
      events.node(
          node,
          Events.warning(
              "RecoveryCatalogStale",
              "New volumes may not be recoverable from this node's disks: %s",
              failure.getMessage()));
    }
  }
}
