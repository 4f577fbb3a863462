package io.ashlar.backup;

import io.ashlar.memory.MemoryFileSystems;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/** The space in which all backups of a node may sort blocks. Thread-safe. */
public final class ScratchSpace {
  /** Below 15% of free space, the kubelet deletes images and evicts pods. */
  private static final int FREE_PART_MIN = 6;

  /** Of the file system. */
  public interface Gauge {
    /** The bytes that can be written before too few are free. */
    long spareBytes();
  }

  private final Path directory;
  private final long limitBytes;
  private final Gauge gauge;
  private long reservedBytes;

  public ScratchSpace(Path directory, long limitBytes, Gauge gauge) {
    this.directory = directory;
    this.limitBytes = limitBytes;
    this.gauge = gauge;
  }

  /** Has no space in a file system that is in memory, or of an unknown type. */
  public static ScratchSpace in(Path directory, long limitBytes) {
    File file = directory.toFile();
    return new ScratchSpace(
        directory,
        isOnDisk(directory) ? limitBytes : 0,
        () -> file.getUsableSpace() - file.getTotalSpace() / FREE_PART_MIN);
  }

  private static boolean isOnDisk(Path directory) {
    try {
      return !MemoryFileSystems.containChecked(directory);
    } catch (IOException unknown) {
      return false;
    }
  }

  public boolean isEnabled() {
    return limitBytes > 0;
  }

  /** Assumes that nothing which is reserved has been written yet. */
  public synchronized boolean reserve(long bytes) {
    boolean fits = reservedBytes + bytes <= Math.min(limitBytes, gauge.spareBytes());
    reservedBytes += fits ? bytes : 0;
    return fits;
  }

  public synchronized void release(long bytes) {
    reservedBytes -= bytes;
  }

  /**
   * @throws BackupException if it cannot be created
   */
  public ScratchFile createFile() {
    return new ScratchFile(directory);
  }
}
