package io.ashlar.controller.api.context;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.tenancy.TenantLimits;
import io.ashlar.controller.directory.NodeChannels;
import io.ashlar.controller.directory.telemetry.ControllerReports;
import io.ashlar.controller.directory.telemetry.NodeStats;
import io.ashlar.controller.metadata.keys.KeyCopies;
import io.ashlar.controller.node.ClusterIdService;
import io.ashlar.controller.node.TrustService;
import io.ashlar.controller.platform.orchestrator.ClaimUsers;
import io.ashlar.controller.platform.orchestrator.Claims;
import io.ashlar.controller.protection.BackupContext;
import io.ashlar.controller.service.Services;
import io.ashlar.controller.status.StatusService;
import io.ashlar.controller.status.operation.OperationService;
import io.ashlar.controller.volume.VolumeLookup;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the API's resources work with.
 *
 * @param trust of the daemons; empty if they use plain text
 * @param claims empty without an orchestrator
 * @param backups empty if backups are not served
 * @param keyCopies empty without a cluster key
 * @param clusterIds empty if nodes do not register here
 * @param tenantLimits by namespace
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
    Optional<ClusterIdService> clusterIds,
    Function<String, TenantLimits> tenantLimits) {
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
