package io.ashlar.controller.internal.health;

import io.ashlar.model.VolumeId;
import io.ashlar.model.internal.DiskClass;

/**
 * A replica as its node last reported it.
 *
 * @param incomplete a resync is unfinished, or a shard is missing
 * @param shardMissing a disk with one of its shards is absent or has failed
 * @param storedBytes on the disks, after compression, without snapshots
 * @param snapshotBytes held only by snapshots, before compression
 * @param needsSource a clone that still reads its source
 */
public record ObservedReplica(
    VolumeId volume,
    long incarnation,
    int promisedEpoch,
    boolean incomplete,
    boolean shardMissing,
    long mappedBytes,
    long storedBytes,
    long snapshotBytes,
    Corruption corruption,
    SnapshotSpace snapshotSpace,
    String diskClass,
    boolean needsSource) {
  /** In the default class, with no measured snapshots. */
  public ObservedReplica(
      VolumeId volume,
      long incarnation,
      int promisedEpoch,
      boolean incomplete,
      boolean shardMissing,
      long mappedBytes,
      long storedBytes,
      long snapshotBytes,
      Corruption corruption,
      boolean needsSource) {
    this(
        volume,
        incarnation,
        promisedEpoch,
        incomplete,
        shardMissing,
        mappedBytes,
        storedBytes,
        snapshotBytes,
        corruption,
        SnapshotSpace.UNKNOWN,
        DiskClass.DEFAULT,
        needsSource);
  }
}
