package io.ashlar.controller.csi;

import io.ashlar.controller.csi.internal.CsiCalls;
import io.ashlar.controller.internal.parameter.ParameterUpdate;
import io.ashlar.controller.internal.service.Services;
import io.ashlar.controller.internal.snapshot.TakenSnapshot;
import io.ashlar.controller.internal.volume.VolumeService;
import io.ashlar.controller.internal.volume.VolumeUpdate;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.model.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * @deprecated use {@link VolumeService}
 */
@Deprecated
public final class VolumeChanges {
  private final Services services;

  public VolumeChanges(VolumeWork work) {
    this.services = work.services();
  }

  /** Empty values are left unchanged. */
  public record Change(Optional<CapacityRange> size, ParameterChanges parameters) {
    public static Change of(Optional<CapacityRange> size, Map<String, String> parameters) {
      ParameterUpdate parsed = ParameterUpdate.parse(parameters);
      return new Change(
          size,
          new ParameterChanges(
              parsed.replicas(), parsed.failureMode(), parsed.compression(), parsed.others()));
    }
  }

  public VolumeRecord change(String volumeId, Change wanted, OptionalLong atRevision) {
    ParameterChanges given = wanted.parameters();
    VolumeUpdate update =
        new VolumeUpdate(
            wanted.size().map(CsiCalls::size),
            new ParameterUpdate(
                given.replicas(), given.failureMode(), given.compression(), given.others()));
    return services.volumes().update(volumeId, update, atRevision, CsiCalls.deadline(services));
  }

  public void rollBack(String volumeId, Snapshots.Taken to, OptionalLong atRevision) {
    services
        .rollbacks()
        .rollBack(volumeId, new TakenSnapshot(to.volume(), to.snapshot()), atRevision);
  }

  public void cancelRollback(String volumeId, boolean force, OptionalLong atRevision) {
    services.rollbacks().cancel(volumeId, force, atRevision);
  }

  public void promote(String volumeId, NodeId node, boolean userIsGone, OptionalLong atRevision) {
    services.volumes().promote(volumeId, node, userIsGone, atRevision);
  }
}
