package io.ashlar.controller.csi;

import io.ashlar.controller.reconcile.RecordRecovery;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.store.Records.Versioned;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * DeleteVolume: what is not there is deleted. The copies of a volume with snapshots stay until the
 * last of these is deleted too. A fence is not waited for: nobody may be left who could promise it,
 * and whoever still writes finds no copies.
 */
public final class VolumeDeletion {
  private final VolumeWork work;

  public VolumeDeletion(VolumeWork work) {
    this.work = work;
  }

  /**
   * Answers when the volume is gone.
   *
   * @param atRevision the record's, if it must not have changed since
   */
  public void delete(String volumeId, OptionalLong atRevision) {
    Requests.requireVolumeId(volumeId);
    Optional<Versioned<VolumeRecord>> found = work.find(volumeId);
    if (found.isEmpty()) {
      return;
    }
    CallDeadline deadline = work.deadline();
    String key = found.get().key();
    // Who repeats a call has the revision from before the first one.
    OptionalLong expected = found.get().value().deleted() ? OptionalLong.empty() : atRevision;
    var _ = work.update(volumeId, expected, record -> deleting(RestoreChanges.released(record)));
    var _ =
        work.await(
            key,
            "deletion of volume " + volumeId,
            deadline,
            record -> record.filter(old -> isStillThere(old, volumeId)).isEmpty());
  }

  /**
   * The same, also if the volume's record is an old one, from a backup of the store: an operator
   * says that it need not be known who has it.
   */
  public void deleteThoughOld(String volumeId, OptionalLong atRevision) {
    Optional<Versioned<VolumeRecord>> old = work.findOld(volumeId);
    if (old.isEmpty()) {
      delete(volumeId, atRevision);
      return;
    }
    VolumeWork.requireRevision(old.get(), atRevision);
    requireNoSnapshots(old.get().value());
    int era = work.cluster().clock().age().era();
    VolumeRecord deleting =
        old.get().value().detached().withShare(Share.UNUSED).withEra(era).deleting("");
    var _ = work.cluster().volumes().swap(old.get(), deleting);
    delete(volumeId, OptionalLong.empty());
  }

  /**
   * Which copies have them is not known, so all would go. Of a volume that no copy is left of they
   * are gone anyway.
   */
  private void requireNoSnapshots(VolumeRecord old) {
    boolean wanted =
        old.snapshots().all().stream()
            .anyMatch(each -> !each.hidden() || work.cluster().isNeeded(old, each.number()));
    if (wanted && new RecordRecovery(work.cluster()).hasChoice(old.id())) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "snapshots of volume %s would go with it, since copies that may know better what it is"
              + " are away: wait for them, or promote a copy first",
          old.id());
    }
  }

  private static boolean isStillThere(VolumeRecord record, String volumeId) {
    return record.id().value().equals(volumeId) && !record.snapshots().sourceDeleted();
  }

  private static VolumeRecord deleting(VolumeRecord record) {
    if (record.operations().deleting().isPresent() || record.snapshots().sourceDeleted()) {
      return record;
    }
    if (record.share().isPresent()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "volume %s is published on nodes %s: unpublish it first",
          record.id(),
          Share.of(record).nodeNames());
    }
    record
        .membership()
        .attachment()
        .ifPresent(
            at -> {
              throw new RefusedException(
                  Kind.WRONG_STATE,
                  "volume %s is published on node %s: unpublish it first",
                  record.id(),
                  at.node());
            });
    return SnapshotChanges.sourceDeleted(record);
  }
}
