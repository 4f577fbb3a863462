package io.ashlar.controller.api;

import io.ashlar.controller.api.internal.ApiServices;
import io.ashlar.controller.backup.BackupContext;
import io.ashlar.controller.csi.VolumeWork;
import io.ashlar.controller.internal.service.Services;
import io.ashlar.controller.internal.status.MetadataStatus;
import io.ashlar.controller.internal.status.StatusService;
import io.ashlar.controller.internal.trust.ClusterTrust;
import io.ashlar.controller.internal.trust.TrustService;
import io.ashlar.controller.internal.volume.VolumeLookup;
import io.ashlar.controller.nodes.NodeChannels;
import io.ashlar.controller.nodes.Trust;
import io.ashlar.controller.orchestrator.ClaimUsers;
import io.ashlar.controller.orchestrator.Claims;
import io.ashlar.controller.telemetry.ControllerReports;
import io.ashlar.controller.telemetry.EventLog;
import io.ashlar.controller.telemetry.NodeStats;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the API's resources work with.
 *
 * @param backups null if backups are not served
 * @deprecated use {@link ApiServices}
 */
@Deprecated
public record ApiContext(
    VolumeWork work,
    Optional<Trust> trust,
    Supplier<ClusterStatus> status,
    NodeChannels channels,
    NodeStats stats,
    ControllerReports reports,
    Optional<Claims> claims,
    ClaimUsers pods,
    BackupContext backups) {
  /** With only the metadata store as a source. */
  static ApiContext withoutTelemetry(
      VolumeWork work, Optional<Trust> trust, Supplier<ClusterStatus> status) {
    NodeChannels none = _ -> Optional.empty();
    return new ApiContext(
        work,
        trust,
        status,
        none,
        new NodeStats(none),
        new ControllerReports(new EventLog(Optional.empty()), Map::of, List::of, Optional.empty()),
        Optional.empty(),
        ClaimUsers.UNKNOWN,
        null);
  }

  ApiServices services() {
    Services services = work.services();
    Optional<BackupContext> served = Optional.ofNullable(backups);
    StatusService statusService =
        new StatusService(
            work.cluster(),
            this::metadataStatus,
            stats,
            () -> new VolumeLookup(work.cluster(), services.records(), claims),
            served,
            List::of,
            List::of);
    return new ApiServices(
        services,
        statusService,
        status,
        trust.map(
            it ->
                new TrustService(
                    ClusterTrust.fixed(it, Instant::now), work.cluster(), _ -> List.of())),
        channels,
        stats,
        reports,
        claims,
        pods,
        served,
        Optional.empty(),
        Optional.empty());
  }

  private MetadataStatus metadataStatus() {
    ClusterStatus now = status.get();
    return new MetadataStatus(
        now.featureLevel(), now.featureLevelWaitsFor(), now.unreadableRecords().size());
  }
}
