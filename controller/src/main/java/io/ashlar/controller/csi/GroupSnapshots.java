package io.ashlar.controller.csi;

import io.ashlar.controller.csi.internal.CsiCalls;
import io.ashlar.controller.internal.service.Services;
import io.ashlar.controller.internal.snapshot.GroupSnapshotService;
import java.util.List;

/**
 * @deprecated use {@link GroupSnapshotService}
 */
@Deprecated
public final class GroupSnapshots {
  private final Services services;

  public GroupSnapshots(VolumeWork work) {
    this.services = work.services();
  }

  public List<Snapshots.Taken> create(String name, List<String> volumeIds) {
    return services.groupSnapshots().create(name, volumeIds, CsiCalls.deadline(services)).stream()
        .map(Snapshots.Taken::of)
        .toList();
  }

  public List<Snapshots.Taken> require(String group, List<String> snapshotIds) {
    return services.groupSnapshots().require(group, snapshotIds).stream()
        .map(Snapshots.Taken::of)
        .toList();
  }

  public void delete(String group, List<String> snapshotIds) {
    services.groupSnapshots().delete(group, snapshotIds);
  }
}
