package io.ashlar.controller.state;

import io.ashlar.model.StoredAs;

/** Disks of a node as it last reported them. */
public record PoolState(
    @StoredAs(value = "name", identity = true) String name,
    @StoredAs("totalBytes") long totalBytes,
    @StoredAs("freeBytes") long freeBytes,
    @StoredAs("failed") boolean failed) {
  /** What the fastest writers add in the few seconds that a notice takes to have effect. */
  private static final long FILLING_FREE_BYTES = 8L << 30;

  /** Whether writes may have to wait within seconds: less than a tenth and 8 GiB are free. */
  public boolean isAboutToFill() {
    return !failed && freeBytes < Math.min(totalBytes / 10, FILLING_FREE_BYTES);
  }
}
