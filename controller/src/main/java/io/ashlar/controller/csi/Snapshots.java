package io.ashlar.controller.csi;

import io.ashlar.controller.csi.internal.CsiCalls;
import io.ashlar.controller.internal.request.Page;
import io.ashlar.controller.internal.service.Services;
import io.ashlar.controller.internal.snapshot.SnapshotService;
import io.ashlar.controller.internal.snapshot.TakenSnapshot;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import java.util.function.Predicate;

/**
 * @deprecated use {@link SnapshotService}
 */
@Deprecated
public final class Snapshots {
  private final Services services;

  public Snapshots(VolumeWork work) {
    this.services = work.services();
  }

  /** A snapshot and its volume. */
  public record Taken(VolumeRecord volume, VolumeSnapshot snapshot) {
    static Taken of(TakenSnapshot taken) {
      return new Taken(taken.volume(), taken.snapshot());
    }

    public String id() {
      return SnapshotIds.of(volume.id(), snapshot.number());
    }
  }

  public Taken create(String volumeId, String name) {
    return Taken.of(services.snapshots().create(volumeId, name, CsiCalls.deadline(services)));
  }

  public void delete(String snapshotId) {
    services.snapshots().delete(snapshotId);
  }

  public Taken requireByIdOrName(String idOrName) {
    return Taken.of(services.snapshots().requireByIdOrName(idOrName));
  }

  public Taken requireRollbackTarget(String volumeId, String idOrName) {
    return Taken.of(services.snapshots().requireRollbackTarget(volumeId, idOrName));
  }

  public Taken require(String snapshotId) {
    return Taken.of(services.snapshots().require(snapshotId));
  }

  public Pages<Taken> list(int entriesMax, String token, Predicate<Taken> wanted) {
    Page<TakenSnapshot> page =
        services.snapshots().list(entriesMax, token, it -> wanted.test(Taken.of(it)));
    return new Pages<>(page.entries().stream().map(Taken::of).toList(), page.nextToken());
  }
}
