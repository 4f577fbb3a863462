package io.ashlar.store;

/**
 * An estimate of what a range of a replica holds on one disk.
 *
 * @param storedBytes of {@code mappedBlocks}
 * @param snapshotBytes of {@code snapshotBlocks}, which only snapshots keep
 */
public record RangeUsage(
    long mappedBlocks, long storedBytes, long snapshotBlocks, long snapshotBytes) {
  public static final RangeUsage NONE = new RangeUsage(0, 0, 0, 0);

  public long allBytes() {
    return storedBytes + snapshotBytes;
  }
}
