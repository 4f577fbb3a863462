package io.ashlar.controller.api.internal;

import io.ashlar.controller.api.ClusterStatus;
import io.ashlar.controller.backup.BackupContext;
import io.ashlar.controller.internal.node.ClusterIdService;
import io.ashlar.controller.internal.operation.OperationService;
import io.ashlar.controller.internal.service.Services;
import io.ashlar.controller.internal.status.StatusService;
import io.ashlar.controller.internal.trust.TrustService;
import io.ashlar.controller.internal.volume.VolumeLookup;
import io.ashlar.controller.keys.internal.KeyCopies;
import io.ashlar.controller.nodes.NodeChannels;
import io.ashlar.controller.orchestrator.ClaimUsers;
import io.ashlar.controller.orchestrator.Claims;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.telemetry.ControllerReports;
import io.ashlar.controller.telemetry.NodeStats;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the API's resources work with.
 *
 * @param trust of the daemons; empty if they use plain text
 * @param claims empty without an orchestrator
 * @param backups empty if backups are not served
 * @param keyCopies empty without a cluster key
 * @param clusterIds empty if nodes do not register here
 */
public record ApiServices(
    Services services,
    StatusService status,
    Supplier<ClusterStatus> clusterStatus,
    Optional<TrustService> trust,
    NodeChannels channels,
    NodeStats stats,
    ControllerReports reports,
    Optional<Claims> claims,
    ClaimUsers pods,
    Optional<BackupContext> backups,
    Optional<KeyCopies> keyCopies,
    Optional<ClusterIdService> clusterIds) {
  public Cluster cluster() {
    return services.cluster();
  }

  /** For one request. */
  public VolumeLookup lookup() {
    return new VolumeLookup(cluster(), services.records(), claims);
  }

  /** For one request. */
  public OperationService operations() {
    return OperationService.of(services, lookup(), backups);
  }
}
