package io.ashlar.model;

/**
 * The snapshot from which a clone's replica reads the blocks that it lacks, in the source volume's
 * replica in the same pool.
 */
public record CloneSource(VolumeId volume, Snapshot snapshot, CloneLink link) {

  public CloneSource withLink(CloneLink next) {
    return new CloneSource(volume, snapshot, next);
  }

  /** Whether the replica shares the source's blocks instead of copying them. */
  public boolean isShared() {
    return link == CloneLink.KEPT;
  }

  /** Between all versions that come from there and all that the new volume gives out itself. */
  public long settled() {
    return Version.of(Version.epoch(snapshot.version()) + 1, 0);
  }
}
