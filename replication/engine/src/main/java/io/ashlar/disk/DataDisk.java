package io.ashlar.disk;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.ashlar.block.PayloadPool;
import io.ashlar.budget.NodeBudget;
import io.ashlar.env.Disk;
import io.ashlar.env.Readiness;
import io.ashlar.env.Timers;
import io.ashlar.model.NodeId;
import io.ashlar.partition.PoolPartition;
import io.ashlar.store.DiskIdentity;
import io.ashlar.store.StoreOpenException;
import io.ashlar.store.StoreOptions;
import io.ashlar.store.cache.WriteBackDisk;
import io.ashlar.store.engine.DiskInspection;
import io.ashlar.store.engine.LogStore;
import io.ashlar.store.engine.StoreFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file or device that is held for a store, from {@link #claim} until the store that was opened on
 * it, or this, is closed. One thread at a time.
 */
public final class DataDisk implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataDisk.class);

  private final Path path;
  private final FileDisk disk;
  private final int segmentBytes;
  private final PayloadPool pool;
  private boolean handedOn;
  private boolean partitions;
  private NodeBudget node = NodeBudget.NONE;

  private DataDisk(Path path, FileDisk disk, int segmentBytes, PayloadPool pool) {
    this.path = path;
    this.disk = disk;
    this.segmentBytes = segmentBytes;
    this.pool = pool;
  }

  /**
   * Holds a disk, so that nobody else can use it, and changes nothing. Blocking.
   *
   * @param pool of the calling thread, then of the store's loop
   * @param loop that a store on it will belong to
   * @param readiness the same loop
   * @throws DiskInUseException if somebody else holds it
   * @throws IOException if it cannot be opened
   */
  public static DataDisk claim(
      Path path, int segmentBytes, PayloadPool pool, Executor loop, Readiness readiness)
      throws IOException {
    FileDisk disk = FileDisk.open(path, FileDisk.THREADS_DEFAULT, loop, readiness);
    return new DataDisk(path, disk, segmentBytes, pool);
  }

  /** Call before {@link #open}. */
  public void discardAs(DiscardMode mode) {
    disk.discardAs(mode);
  }

  /** Makes formatting create a GPT with one partition, which every partitioning tool respects. */
  public void partitionWhenFormatting() {
    partitions = true;
  }

  private boolean needsPartition() {
    return partitions
        && !disk.isPartitioned()
        && disk.sizeBytes() - 2L * PoolPartition.MARGIN_BYTES
            >= StoreFormat.diskBytesMin(segmentBytes);
  }

  public long sizeBytes() {
    return disk.sizeBytes();
  }

  /**
   * What the disk says it is; empty if it says nothing. Blocking.
   *
   * @throws DiskRefusedException if it is something else's, or damaged
   */
  public Optional<DiskIdentity> found() throws IOException {
    return judged(() -> StoreFormat.identify(disk, pool));
  }

  /**
   * Formats the disk whatever there is on it: all of that is lost. Blocking.
   *
   * @throws DiskRefusedException if it is too small
   */
  public void formatAnew(DiskIdentity identity) throws IOException {
    judged(() -> {
      if (needsPartition()) {
        disk.partition();
      }
      StoreFormat.formatAnew(disk, pool, identity, segmentBytes);
      return identity;
    });
  }

  /** The LSN that opening the disk would recover. Changes nothing. Blocking. */
  public long lastLsn() throws IOException {
    return judged(() -> DiskInspection.lastLsn(disk, pool));
  }

  /** See {@link StoreFormat#relabel}. Blocking. */
  public void relabel(NodeId node) throws IOException {
    StoreFormat.relabel(disk, pool, node);
  }

  /**
   * Opens what is there, or formats it if it is blank. Blocking; afterwards the store belongs to
   * the loop, and holds the disk.
   *
   * @param wanted cluster, node and pool, and the disk id to give a blank disk
   * @param memory where small writes are kept until the disk has them; without, it has them before
   *     they are answered
   * @param timers of the loop
   * @throws DiskRefusedException if the disk is somebody else's or damaged; it is not touched then
   */
  public LogStore open(
      DiskIdentity wanted, StoreOptions options, Optional<KeptMemory> memory, Timers timers)
      throws IOException {
    return judged(() -> {
      if (needsPartition() && StoreFormat.usable(disk, pool, wanted, segmentBytes).isEmpty()) {
        disk.partition();
      }
      DiskIdentity identity = StoreFormat.formatIfBlank(disk, pool, wanted, segmentBytes);
      long begun = System.nanoTime();
      timers.after(0, disk::openQueue); // before a strand can leave the pool's loop
      LogStore store = openFormatted(options, memory, timers);
      handedOn = true;
      if (disk.isBlockDevice()) { // only now: the end of a truncated disk holds data
        sign(identity);
      }
      node = options.node();
      LOG.info(
          "event=disk_opened disk={} path={} millis={} {}",
          "%016x".formatted(store.identity().diskId()),
          path,
          NANOSECONDS.toMillis(System.nanoTime() - begun),
          store.opened());
      return store;
    });
  }

  /** Only here is the disk known to be this node's own, which is when a rebuild is the remedy. */
  private LogStore openFormatted(StoreOptions options, Optional<KeptMemory> memory, Timers timers)
      throws IOException {
    try {
      return LogStore.open(writeBack(memory, timers), pool, timers, options);
    } catch (StoreOpenException damaged) {
      throw new DiskRefusedException(
          path,
          damaged.getMessage()
              + ". To continue without its data, replace it with a blank disk; volumes with"
              + " replicas on other nodes are then rebuilt",
          damaged);
    }
  }

  /**
   * Grows the store that {@link #open} returned whenever the file or device is enlarged, or the
   * policy extends the file. Blocking.
   */
  public GrowthMonitor growOnline(LogStore store, FileSizePolicy policy, Timers timers) {
    GrowthMonitor monitor =
        new GrowthMonitor(path, disk, store, segmentBytes, policy, node, timers);
    monitor.start();
    return monitor;
  }

  /** The store does not need the signature, and judges a failing disk by its own I/O. */
  private void sign(DiskIdentity identity) {
    try {
      boolean signed = InUseSignature.ensure(disk, pool, identity.diskId());
      if (disk.ensureTable(identity.diskId()) || signed) {
        // lsblk shows what udev knows, and udev probes again when a writable descriptor closes.
        FileChannel.open(path, StandardOpenOption.WRITE).close();
      }
    } catch (IOException failed) {
      LOG.warn("event=disk_not_signed path={} reason=\"{}\"", path, failed.getMessage());
    }
  }

  private Disk writeBack(Optional<KeptMemory> memory, Timers timers) throws IOException {
    Optional<ByteBuffer> part = Optional.empty();
    if (memory.isPresent()) {
      part = memory.get().partOf(found().orElseThrow().diskId());
    }
    return part.isPresent() ? WriteBackDisk.open(disk, part.get(), pool, timers) : disk;
  }

  private interface Step<T> {
    T run() throws IOException;
  }

  private <T> T judged(Step<T> step) throws IOException {
    try {
      return step.run();
    } catch (StoreOpenException | IllegalArgumentException e) {
      throw new DiskRefusedException(path, e.getMessage(), e);
    }
  }

  /** Lets the disk go, unless a store has it. */
  @Override
  public void close() {
    if (!handedOn) {
      disk.close();
    }
  }

  /**
   * {@link #claim} and {@link #open(DiskIdentity, StoreOptions, Optional, Timers)} in one, without
   * memory for writes.
   *
   * @throws DiskRefusedException if the disk is somebody else's or damaged; it is not touched then
   * @throws DiskInUseException if somebody else holds it
   * @throws IOException if it cannot be opened or read
   */
  public static LogStore open(
      Path path,
      DiskIdentity wanted,
      int segmentBytes,
      StoreOptions options,
      PayloadPool pool,
      Timers timers,
      Executor loop,
      Readiness readiness)
      throws IOException {
    try (DataDisk disk = claim(path, segmentBytes, pool, loop, readiness)) {
      return disk.open(wanted, options, Optional.empty(), timers);
    }
  }

  /**
   * Looks whether {@link #open} would take a disk; changes nothing. Blocking. Devices that are
   * mounted or part of something else, or of which a partition is, are in use: the kernel knows.
   *
   * @throws DiskInUseException if it is this node's already, and in use nevertheless
   * @throws IOException saying why it cannot be used
   */
  public static void look(
      Path path,
      DiskIdentity wanted,
      int segmentBytes,
      PayloadPool pool,
      Executor loop,
      Readiness readiness)
      throws IOException {
    FileDisk disk;
    try {
      disk =
          FileDisk.openReadOnly(
              path, DiskImage.isBlankOrServes(path, pool, wanted), loop, readiness);
    } catch (DiskInUseException inUse) {
      throw DiskImage.serves(path, pool, wanted)
          ? inUse
          : new IOException(inUse.getMessage(), inUse);
    }
    try {
      var _ = StoreFormat.usable(disk, pool, wanted, segmentBytes);
    } finally {
      disk.close();
    }
  }
}
