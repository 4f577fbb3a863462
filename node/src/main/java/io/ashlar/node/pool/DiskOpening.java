package io.ashlar.node.pool;

import static io.ashlar.model.Invariants.require;

import io.ashlar.block.PayloadPool;
import io.ashlar.disk.DataDisk;
import io.ashlar.disk.DiskInUseException;
import io.ashlar.disk.FileDisk;
import io.ashlar.disk.KeptMemory;
import io.ashlar.model.NodeId;
import io.ashlar.net.DataLoop;
import io.ashlar.node.disk.DeviceSelection;
import io.ashlar.node.disk.DiskOrders;
import io.ashlar.node.disk.NoDeviceException;
import io.ashlar.node.disk.Remedies;
import io.ashlar.node.disk.RosterFile;
import io.ashlar.node.pool.DiskOpener.Ready;
import io.ashlar.store.DiskIdentity;
import io.ashlar.store.LogStore;
import io.ashlar.store.StoreFormat;
import io.ashlar.store.pool.DiskPool;
import io.ashlar.store.pool.PoolOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers the node's disks and opens them in parallel as one pool. An unusable disk is left out
 * if another works, and its replicas are rebuilt. A node that never had a disk and whose filter
 * matches none is compute-only. Blocks the starting thread.
 */
public final class DiskOpening {
  private static final Logger LOG = LoggerFactory.getLogger(DiskOpening.class);
  private static final Path DEV = Path.of("/dev");

  /** In the state directory. */
  private static final String ROSTER = "disks";

  private static final String ORDERS = "disk-orders";

  /**
   * The owner recorded in each superblock.
   *
   * @param cluster id of the cluster
   * @param pool name of the pool on the node
   */
  public record Owner(String cluster, NodeId node, String pool) {
    /** The identity for a blank disk. */
    DiskIdentity disk(LongSupplier random) {
      return new DiskIdentity(cluster, node, pool, random.getAsLong() | 1);
    }
  }

  private final Path stateDir;
  private final DiskSettings settings;
  private final Owner owner;
  private final LongSupplier random;
  private final PayloadPool payloads;
  private final DataLoop loop;
  private final DeferredTimers timers;
  private final DiskOpener opener;
  private final Optional<KeptMemory> memory;
  private final List<Ready> opened = new ArrayList<>();
  private final Map<Path, IOException> leftOut = new LinkedHashMap<>();

  /**
   * @param payloads used exclusively until {@link #open} returns, then owned by the loop
   * @param memory for write-back buffers; the caller keeps ownership
   */
  public DiskOpening(
      Path stateDir,
      DiskSettings settings,
      Owner owner,
      LongSupplier random,
      PayloadPool payloads,
      DataLoop loop,
      Optional<KeptMemory> memory) {
    this.stateDir = stateDir;
    this.settings = settings;
    this.owner = owner;
    this.random = random;
    this.payloads = payloads;
    this.loop = loop;
    this.memory = memory;
    this.timers = new DeferredTimers(loop);
    this.opener = new DiskOpener(settings, owner, random, loop, memory);
  }

  /**
   * Opens all disks and hands the pool to the loop. Call once.
   *
   * @throws DiskInUseException if another process holds a disk; leaving it out would cause a
   *     needless rebuild
   * @throws IOException if no disk is usable or the pool refuses them; all are closed
   * @throws IllegalArgumentException if a disk is named twice
   */
  public NodeDisks open() throws IOException, InterruptedException {
    DiskOrdersFile orders = DiskOrdersFile.open(stateDir.resolve(ORDERS));
    RosterFile roster = RosterFile.open(stateDir.resolve(ROSTER), loop);
    try {
      memory.ifPresent(kept -> roster.known().ifPresent(kept::dropUntrustedMarks));
      List<Path> paths = paths(orders.current(), roster);
      if (paths.isEmpty() && settings.filter().isPresent()) {
        LOG.warn(
            "event=compute_only: this node has no disk; it stores no replicas and attaches volumes"
                + " over the network");
      } else {
        openAll(paths, orders.current());
      }
      List<NodeDisk> disks = opened.stream().map(Ready::disk).toList();
      List<LogStore> stores = disks.stream().map(NodeDisk::store).toList();
      DiskPool pool = DiskPool.open(stores, payloads, timers, roster, PoolOptions.DEFAULT);
      roster.resetStaleConsent();
      opened.forEach(each -> each.timers().release());
      timers.release();
      return new NodeDisks(pool, disks, leftOut, roster, orders, new NewDiskOpener(opener), loop);
    } catch (IOException | InterruptedException | RuntimeException e) {
      opened.forEach(each -> each.disk().store().close());
      roster.close();
      throw e;
    }
  }

  // ---- discovery

  private List<Path> paths(DiskOrders orders, RosterFile roster) throws IOException {
    List<Path> there =
        new ArrayList<>(
            settings.filter().isPresent() ? devicesIfAny(orders, roster) : files(orders));
    Set<String> known = new HashSet<>();
    for (Path path : there) {
      if (Files.exists(path)) {
        known.add(fileKey(path));
      }
    }
    for (Path added : orders.added().values()) {
      if (!Files.exists(added) || known.add(fileKey(added))) {
        there.add(added);
      }
    }
    return there;
  }

  private List<Path> files(DiskOrders orders) throws IOException {
    List<Path> there = new ArrayList<>();
    for (Path disk : settings.paths()) {
      if (orders.removed().containsValue(disk) && !Files.exists(disk)) {
        continue; // do not recreate the file of a removed disk
      }
      try {
        createIfMissing(disk);
        there.add(disk);
      } catch (IOException failed) {
        leftOut.put(disk, failed);
      }
    }
    requireDifferent(there);
    return there;
  }

  /** Never creates a file in place of a missing device or a dangling link. */
  private void createIfMissing(Path disk) throws IOException {
    if (!Files.exists(disk, LinkOption.NOFOLLOW_LINKS) && !disk.toAbsolutePath().startsWith(DEV)) {
      FileDisk.createFile(disk, settings.fileBytes());
    }
  }

  private static void requireDifferent(List<Path> disks) throws IOException {
    Map<String, Path> seen = new HashMap<>();
    for (Path disk : disks) {
      if (Files.exists(disk)) {
        Path same = seen.put(fileKey(disk), disk);
        require(same == null, "--disk %s and --disk %s are the same: name it once", same, disk);
      }
    }
  }

  /** A key that is equal for all paths to one file or device. */
  private static String fileKey(Path disk) throws IOException {
    Map<String, Object> found = Files.readAttributes(disk, "unix:dev,ino,rdev");
    return Files.isRegularFile(disk)
        ? "file " + found.get("dev") + " " + found.get("ino")
        : "device " + found.get("rdev");
  }

  /** The filter may match nothing, unless it matched disks that the node still has in use. */
  private List<Path> devicesIfAny(DiskOrders orders, RosterFile roster) throws IOException {
    try {
      return devices();
    } catch (NoDeviceException none) {
      if (Arrays.stream(none.getSuppressed()).anyMatch(DiskInUseException.class::isInstance)) {
        throw none;
      }
      List<String> missing =
          roster.known().stream()
              .flatMap(known -> known.disks().stream())
              .filter(id -> !orders.added().containsKey(id))
              .map(id -> NodeDisk.name(id))
              .toList();
      if (!missing.isEmpty()) {
        throw new NoDeviceException(
            "%s. This node's disks %s are missing: bring them back or, if they are lost for good, remove %s to run compute-only"
                .formatted(none.getMessage(), missing, stateDir.resolve(ROSTER)));
      }
      LOG.warn("event=no_matching_device reason=\"{}\"", none.getMessage());
      return List.of();
    }
  }

  private List<Path> devices() throws IOException {
    DeviceSelection.Found found =
        DeviceSelection.select(
            settings.filter().orElseThrow(),
            device ->
                DataDisk.look(
                    device,
                    owner.disk(random),
                    StoreFormat.SEGMENT_BYTES_DEFAULT,
                    payloads,
                    loop,
                    loop));
    for (Map.Entry<Path, IOException> refused : found.refused().entrySet()) {
      if (refused.getValue() instanceof DiskInUseException ours) {
        throw ours;
      }
      LOG.warn(
          "event=device_left_out device={} filter={} reason=\"{}\"",
          refused.getKey(),
          settings.filter().get(),
          refused.getValue().getMessage());
    }
    LOG.info("event=devices_found devices={} filter={}", found.usable(), settings.filter());
    return found.usable();
  }

  // ---- opening

  /** In parallel, so that a restart waits only for the slowest disk. */
  private void openAll(List<Path> disks, DiskOrders orders)
      throws IOException, InterruptedException {
    Map<Path, Opening<Optional<Ready>>> opening = new LinkedHashMap<>();
    for (Path path : disks) {
      opening.put(
          path,
          Opening.begin(
              "opening-" + path.getFileName(),
              () ->
                  opener.open(path, disks.size(), (disk, ours) -> shouldOpen(path, disk, orders))));
    }
    Optional<DiskInUseException> inUse = Optional.empty();
    for (Map.Entry<Path, Opening<Optional<Ready>>> each : opening.entrySet()) {
      try {
        each.getValue().result().ifPresent(opened::add);
      } catch (DiskInUseException used) {
        inUse = Optional.of(used);
      } catch (IOException failed) {
        leftOut.put(each.getKey(), failed);
      }
    }
    if (inUse.isPresent()) {
      throw inUse.get();
    }
    if (opened.isEmpty()) {
      throw leftOut.isEmpty()
          ? new NoDeviceException(
              "all disks of this node were removed: configure a blank one with --disk or"
                  + " --device-filter")
          : leftOut.values().iterator().next();
    }
    leftOut.forEach(
        (disk, failed) ->
            LOG.error(
                "event=disk_left_out path={} reason=\"{}\": its replicas are rebuilt from"
                    + " other nodes; repair or replace the disk and restart the daemon",
                disk,
                Remedies.explain(failed)));
  }

  /** Skips a removed disk, and refuses a different disk at an added disk's path. */
  private static boolean shouldOpen(Path path, DataDisk disk, DiskOrders orders)
      throws IOException {
    Optional<Long> id = disk.found().map(DiskIdentity::diskId);
    if (id.isPresent() && orders.removed().containsKey(id.get())) {
      LOG.info(
          "event=disk_not_used disk={} path={}: it was removed; \"ashlar disk add\" reuses it",
          NodeDisk.name(id.get()),
          path);
      return false;
    }
    Optional<Long> added = orders.addedAt(path);
    if (added.isPresent() && !added.equals(id)) {
      throw new IOException(
          ("%s was added as disk %s, but is now %s: reattach the original, or accept"
                  + " this one with \"ashlar disk add\". If the daemon cannot start, delete"
                  + " \"disk-orders\" in its state directory first")
              .formatted(
                  path,
                  NodeDisk.name(added.get()),
                  id.map(other -> "the disk " + NodeDisk.name(other)).orElse("a blank one")));
    }
    return true;
  }
}
