package io.ashlar.model;

/**
 * How far a replica has come, by its own report.
 *
 * @param highest that it holds, acknowledged or not
 * @param watermark it was told that every in-sync member has applied the writes up to here
 * @param durable it has synced the writes up to here
 * @param flushed it was told that every in-sync member has synced them up to here; none if its
 *     coordinators ran below feature level 7
 * @param clean it has not lost power since it was last in sync
 */
public record ReplicaVersions(
    long highest, long watermark, long durable, long flushed, boolean clean) {
  /** As {@link #flushed}: no write is flushed yet. No write has it, since epochs start at 1. */
  public static final long NOTHING_FLUSHED = Version.of(0, 1);

  public long reached() {
    return Math.max(highest, watermark);
  }
}
