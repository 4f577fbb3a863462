package io.ashlar.model;

/**
 * How far a pending rollback has come, so that its next coordinator resumes it.
 *
 * @param checkedExtents the dry run has read the snapshot's blocks in the extents below this one
 * @param writingEpoch every block written in this epoch or a later one is restored, because only
 *     the rollback writes while it is pending; 0 during the dry run
 */
public record RollbackProgress(
    @StoredAs("checkedExtents") long checkedExtents, @StoredAs("writingEpoch") int writingEpoch) {

  public static RollbackProgress checkedUpTo(long extent) {
    return new RollbackProgress(extent, 0);
  }

  public static RollbackProgress writingSince(int epoch) {
    return new RollbackProgress(0, epoch);
  }

  public boolean isWriting() {
    return writingEpoch != 0;
  }
}
