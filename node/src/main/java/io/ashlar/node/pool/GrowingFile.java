package io.ashlar.node.pool;

import io.ashlar.disk.FileSizePolicy;
import io.ashlar.node.host.HostSpace;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A pool file that grows as it fills. It never shrinks, so it leaves the host space for images and
 * logs.
 *
 * @param sharers the node's growing files, which may all lie on this file system
 */
record GrowingFile(Path path, int sharers) implements FileSizePolicy {
  private static final long GIB = 1L << 30;

  /** Free space above the kubelet's eviction threshold: the larger of these two. */
  private static final int MARGIN_PERCENT = 5;

  private static final long MARGIN_BYTES = 5 * GIB;

  private static final int SHARE_PERCENT_MAX = 50;

  @Override
  public long minBytes() {
    return 0;
  }

  @Override
  public boolean growsOnDemand() {
    return true;
  }

  @Override
  public long limitBytes(long fileBytes) throws IOException {
    FileStore host = Files.getFileStore(path);
    return limitBytes(fileBytes, host.getUsableSpace(), host.getTotalSpace());
  }

  /** Whole gibibytes, so that the pool's size does not follow each file of the host. */
  long limitBytes(long fileBytes, long hostFreeBytes, long hostBytes) {
    long keptFree =
        hostBytes / 100 * HostSpace.EVICTION_PERCENT
            + Math.max(hostBytes / 100 * MARGIN_PERCENT, MARGIN_BYTES);
    long limit =
        Math.min(
            fileBytes + (hostFreeBytes - keptFree) / sharers,
            hostBytes / 100 * SHARE_PERCENT_MAX / sharers);
    return Math.max(fileBytes, limit / GIB * GIB);
  }
}
