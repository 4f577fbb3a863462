package io.ashlar.controller.snapshot;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs attached volumes before a snapshot, so that it has the writes that were only in the page
 * cache. Best effort: after a failure or a timeout the snapshot is still crash-consistent.
 */
final class SnapshotSync {
  private static final Logger log = LoggerFactory.getLogger(SnapshotSync.class);

  private record Device(VolumeId volume, NodeId node) {}

  private SnapshotSync() {}

  /**
   * Syncs in parallel. Returns the snapshot's deadline, which has at least half of the call's time.
   */
  static Deadline run(Cluster cluster, List<VolumeRecord> volumes, Deadline deadline) {
    long halfNanos = deadline.remainingNanos() / 2;
    Duration timeout = deadline.syncTimeout();
    List<Device> devices =
        volumes.stream()
            .flatMap(it ->
                it.membership().attachedNodes().stream().map(node -> new Device(it.id(), node)))
            .toList();
    cluster
        .toAll(devices, it -> cluster.agents().sync(it.node(), it.volume(), timeout))
        .forEach((device, failure) -> failure.ifPresent(it -> warn(device.volume(), it)));
    return deadline.atLeast(Duration.ofNanos(halfNanos));
  }

  private static void warn(VolumeId volume, AgentException failure) {
    log.warn("event=snapshot_not_synced volume={} reason=\"{}\"", volume, failure.getMessage());
  }
}
