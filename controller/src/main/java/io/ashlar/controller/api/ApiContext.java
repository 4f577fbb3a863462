package io.ashlar.controller.api;

import io.ashlar.control.v1.NodeStatsReply;
import io.ashlar.controller.backup.BackupContext;
import io.ashlar.controller.csi.VolumeWork;
import io.ashlar.controller.internal.service.Services;
import io.ashlar.controller.nodes.NodeChannels;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.nodes.Trust;
import io.ashlar.controller.orchestrator.ClaimUsers;
import io.ashlar.controller.orchestrator.Claims;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.telemetry.ControllerReports;
import io.ashlar.controller.telemetry.EventLog;
import io.ashlar.controller.telemetry.NodeStats;
import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the API's resources work with.
 *
 * @param trust of the daemons; empty if they use plain text
 * @param claims empty without an orchestrator
 * @param backups null if backups are not served
 */
public record ApiContext(
    Services services,
    Optional<Trust> trust,
    Supplier<ClusterStatus> status,
    NodeChannels channels,
    NodeStats stats,
    ControllerReports reports,
    Optional<Claims> claims,
    ClaimUsers pods,
    BackupContext backups) {
  /**
   * @deprecated pass {@link Services}
   */
  @Deprecated
  public ApiContext(
      VolumeWork work,
      Optional<Trust> trust,
      Supplier<ClusterStatus> status,
      NodeChannels channels,
      NodeStats stats,
      ControllerReports reports,
      Optional<Claims> claims,
      ClaimUsers pods,
      BackupContext backups) {
    this(work.services(), trust, status, channels, stats, reports, claims, pods, backups);
  }

  /**
   * @deprecated use {@link #services}
   */
  @Deprecated
  public VolumeWork work() {
    return VolumeWork.of(services);
  }

  /** With only the metadata store as a source. */
  static ApiContext withoutTelemetry(
      Services services, Optional<Trust> trust, Supplier<ClusterStatus> status) {
    NodeChannels none = _ -> Optional.empty();
    return new ApiContext(
        services,
        trust,
        status,
        none,
        new NodeStats(none),
        new ControllerReports(new EventLog(Optional.empty()), Map::of, List::of, Optional.empty()),
        Optional.empty(),
        ClaimUsers.UNKNOWN,
        null);
  }

  Cluster cluster() {
    return services.cluster();
  }

  /** For one request. */
  VolumeLookup volumes() {
    return new VolumeLookup(cluster(), services.records(), claims);
  }

  Map<NodeId, NodeStatsReply> statsOfAllNodes() {
    return stats.of(cluster().nodes().all().stream().map(NodeStatus::id).toList());
  }
}
