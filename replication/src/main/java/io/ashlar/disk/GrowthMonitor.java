package io.ashlar.disk;

import io.ashlar.env.Timers;
import io.ashlar.store.LogStore;
import io.ashlar.store.internal.NodeBudget;
import io.ashlar.sys.FileDescriptorIo;
import io.ashlar.sys.SyscallException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the size of a pool file or device and grows its store to match. Invariant: the added part
 * of a file is allocated before the store uses it, so that a full host file system cannot fail a
 * write. Alternates between the loop and an I/O thread of the disk, never on both at once.
 */
final class GrowthMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(GrowthMonitor.class);
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long DISK_BYTES_MAX = 64L << 40;

  /** Needs hardly any heap, and may be what relieves a full pool. */
  private static final long SMALL_GROWTH_BYTES = 1L << 40;

  /** What 0.3.0 can address. */
  private static final long RELEASED_BYTES_MAX = 16L << 40;

  private final NodeBudget node;
  private final Path path;
  private final FileDisk disk;
  private final LogStore store;
  private final int segmentBytes;
  private final long fileBytesMin;
  private final Timers timers;

  /** A size whose allocation failed. Retrying it could fill the host file system at every poll. */
  private long failedBytes;

  private String lastProblem = "";

  GrowthMonitor(
      Path path,
      FileDisk disk,
      LogStore store,
      int segmentBytes,
      long fileBytesMin,
      NodeBudget node,
      Timers timers) {
    this.node = node;
    this.path = path;
    this.disk = disk;
    this.store = store;
    this.segmentBytes = segmentBytes;
    this.fileBytesMin = fileBytesMin;
    this.timers = timers;
  }

  /** Polls until the store fails or is closed. */
  void schedule() {
    timers.after(POLL_NANOS, this::poll);
  }

  private void poll() {
    long formatted = store.formattedBytes();
    long most = node.mayDowngrade() ? RELEASED_BYTES_MAX : DISK_BYTES_MAX;
    if (!store.failed()) {
      disk.refreshSize(
          (fd, device) -> usableBytes(fd, device, formatted, most),
          () -> store.grow(() -> grown(formatted)));
    }
  }

  private void grown(long before) {
    if (store.formattedBytes() > before) {
      LOG.info(
          "event=disk_grown path={} from={} to={} capacity={}",
          path,
          before,
          store.formattedBytes(),
          store.space().totalBytes());
    }
    schedule();
  }

  private long usableBytes(int fd, boolean device, long formatted, long most) {
    try {
      long size =
          device
              ? FileDescriptorIo.deviceSize(fd, path.toString())
              : FileDescriptorIo.fileSize(fd, path.toString());
      long target = Math.min(most, device ? size : Math.max(size, fileBytesMin));
      // Extending a truncated file would hide the truncation from the next start.
      if (size < formatted || target - formatted < segmentBytes || target == failedBytes) {
        return formatted;
      }
      Optional<String> refusal = node.refusalOfDisk(target - formatted);
      if (refusal.isPresent() && target - formatted > SMALL_GROWTH_BYTES) {
        throw new IOException(refusal.get());
      }
      if (!device) {
        allocate(fd, formatted, size, target);
      }
      return target;
    } catch (IOException failed) {
      String problem = String.valueOf(failed.getMessage());
      if (!problem.equals(lastProblem)) {
        lastProblem = problem;
        LOG.warn("event=disk_not_grown path={} reason=\"{}\"", path, problem);
      }
      return formatted;
    }
  }

  private void allocate(int fd, long formatted, long size, long target) throws IOException {
    FileStore host = Files.getFileStore(path);
    // A file that is long enough already may or may not be sparse.
    long available = target > size ? host.getUsableSpace() : host.getTotalSpace();
    if (target - formatted > available) {
      throw new IOException(
          "the file system has no space for a file of %s bytes; free space on it or choose a smaller size"
              .formatted(target));
    }
    try {
      FileDescriptorIo.allocate(fd, formatted, target - formatted, path.toString());
    } catch (SyscallException failed) {
      failedBytes = target;
      try {
        FileDescriptorIo.punchHole(fd, formatted, target - formatted, path.toString());
      } catch (SyscallException alsoFailed) {
        failed.addSuppressed(alsoFailed);
      }
      throw new IOException(
          failed.getMessage()
              + "; free space on the file system and restart the node daemon, or add a disk",
          failed);
    }
  }
}
