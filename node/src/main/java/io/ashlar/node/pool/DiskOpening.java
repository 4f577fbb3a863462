package io.ashlar.node.pool;

import static io.ashlar.model.Invariants.require;

import io.ashlar.block.PayloadPool;
import io.ashlar.disk.DataDisk;
import io.ashlar.disk.DiskInUseException;
import io.ashlar.disk.FileDisk;
import io.ashlar.disk.KeptMemory;
import io.ashlar.model.FeatureLevel;
import io.ashlar.model.NodeId;
import io.ashlar.net.DataLoop;
import io.ashlar.node.disk.DeviceSelection;
import io.ashlar.node.disk.DiskOrders;
import io.ashlar.node.disk.NoDeviceException;
import io.ashlar.node.disk.RosterFile;
import io.ashlar.node.pool.DiskLocator.Plan;
import io.ashlar.node.pool.DiskOpener.Ready;
import io.ashlar.store.DiskIdentity;
import io.ashlar.store.LogStore;
import io.ashlar.store.StoreFormat;
import io.ashlar.store.internal.BalancePlan;
import io.ashlar.store.pool.DiskPool;
import io.ashlar.store.pool.PoolOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the disks that {@link DiskLocator} finds, in parallel, as one pool. An unusable disk is
 * left out if another works, and its replicas are rebuilt. A node that never had a disk and whose
 * filter matches none is compute-only. Blocks the starting thread.
 */
public final class DiskOpening {
  private static final Logger LOG = LoggerFactory.getLogger(DiskOpening.class);
  private static final Path DEV = Path.of("/dev");

  /** In the state directory. */
  private static final String ROSTER = "disks";

  private static final String ORDERS = "disk-orders";
  private static final String HISTORY = "disk-history";

  /** Stands for the name of a missing device that an earlier release did not record. */
  static final Path UNKNOWN_DEVICE = DEV.resolve("unknown");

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
  private final IntSupplier featureLevel;
  private final DiskSearch search;
  private final List<Ready> opened = new ArrayList<>();
  private final List<LeftOutDisk> declined = new ArrayList<>();
  private final Map<Path, IOException> failures = new LinkedHashMap<>();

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
    this(stateDir, settings, owner, random, payloads, loop, memory, () -> FeatureLevel.SUPPORTED);
  }

  /**
   * @param featureLevel the cluster's, which decides what the state directory may hold
   */
  public DiskOpening(
      Path stateDir,
      DiskSettings settings,
      Owner owner,
      LongSupplier random,
      PayloadPool payloads,
      DataLoop loop,
      Optional<KeptMemory> memory,
      IntSupplier featureLevel) {
    this.featureLevel = featureLevel;
    this.search = new DiskSearch(DeviceSelection::searchable);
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
      DiskHistoryFile history = new DiskHistoryFile(stateDir.resolve(HISTORY), featureLevel);
      KnownDisks known = new KnownDisks(roster.known(), orders.current(), history.current());
      DeviceAdoption adoption =
          new DeviceAdoption(settings, history.current(), roster.known().isPresent());
      Plan plan = locate(known, adoption, roster.acceptsStaleDisks());
      openAll(plan, known.orders());
      DiskReport report = new DiskReport(plan, known, failures);
      if (opened.isEmpty()) {
        requireComputeOnly(plan, report);
      }
      List<NodeDisk> disks = opened.stream().map(Ready::disk).toList();
      List<LogStore> stores = disks.stream().map(NodeDisk::store).toList();
      DiskPool pool = DiskPool.open(stores, payloads, timers, roster, PoolOptions.DEFAULT);
      pool.balance(BalancePlan.atMost(settings.balanceRate()), System::nanoTime, LOG::info);
      orders.change(_ -> report.orders(disks));
      history.change(_ -> report.history(disks, history).withFilter(settings.filter()));
      roster.resetStaleConsent();
      report.log();
      opened.forEach(each -> each.timers().release());
      timers.release();
      history.start();
      List<LeftOutDisk> leftOut =
          Stream.concat(report.leftOut().stream(), declined.stream()).toList();
      return new NodeDisks(
          pool, disks, leftOut, roster, orders, history, new NewDiskOpener(opener), loop);
    } catch (IOException | InterruptedException | RuntimeException e) {
      opened.forEach(each -> each.disk().store().close());
      roster.close();
      throw e;
    }
  }

  // ---- discovery

  private Plan locate(KnownDisks known, DeviceAdoption adoption, boolean acceptsStale)
      throws IOException {
    boolean byFilter = settings.filter().isPresent();
    requireDifferent(byFilter ? List.of() : settings.paths());
    List<Path> configured = List.of();
    Optional<NoDeviceException> noMatch = Optional.empty();
    try {
      configured = byFilter ? devices(adoption) : settings.paths();
    } catch (NoDeviceException none) {
      if (Arrays.stream(none.getSuppressed()).anyMatch(DiskInUseException.class::isInstance)) {
        throw none;
      }
      noMatch = Optional.of(none);
    }
    Plan plan =
        new DiskLocator(owner.disk(random), known, configured, byFilter, acceptsStale, search)
            .locate();
    if (noMatch.isPresent()) {
      requireNoneMissing(noMatch.get(), known, plan);
    }
    return plan;
  }

  /** Never creates a file in place of a missing device or a dangling link. */
  private void createIfMissing(Path disk) throws IOException {
    if (!Files.exists(disk, LinkOption.NOFOLLOW_LINKS) && !disk.toAbsolutePath().startsWith(DEV)) {
      FileDisk.createFile(disk, settings.fileBytes());
    }
  }

  private static void requireDifferent(List<Path> disks) {
    Map<String, Path> seen = new HashMap<>();
    for (Path disk : disks) {
      Path same = seen.put(Sighting.key(disk), disk);
      require(same == null, "--disk %s and --disk %s are the same: name it once", same, disk);
    }
  }

  /** The filter may match nothing, unless it matched disks that the node still has in use. */
  private void requireNoneMissing(NoDeviceException none, KnownDisks known, Plan plan)
      throws NoDeviceException {
    List<String> missing =
        known.roster().stream()
            .flatMap(roster -> roster.disks().stream())
            .filter(id -> !known.isAdded(id) && !plan.found().containsKey(id))
            .map(id -> NodeDisk.name(id))
            .toList();
    if (!missing.isEmpty()) {
      throw new NoDeviceException(
          "%s. This node's disks %s are missing: bring them back or, if they are lost for good, remove %s to start with blank disks or compute-only"
              .formatted(none.getMessage(), missing, stateDir.resolve(ROSTER)));
    }
    LOG.warn("event=no_matching_device reason=\"{}\"", none.getMessage());
  }

  private List<Path> devices(DeviceAdoption adoption) throws IOException {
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
    declined.addAll(adoption.declined(found));
    List<Path> taken = new ArrayList<>(found.usable());
    for (LeftOutDisk device : declined) {
      taken.remove(device.path());
      LOG.warn(
          "event=device_left_out device={} filter={} reason=\"{}\"",
          device.path(),
          settings.filter().get(),
          device.reason());
    }
    if (taken.isEmpty()) {
      throw new NoDeviceException(
          "--device-filter %s matches only blank devices that may have another owner: %s"
              .formatted(settings.filter().get(), found.usable()));
    }
    LOG.info("event=devices_found devices={} filter={}", taken, settings.filter());
    return taken;
  }

  // ---- opening

  /** In parallel, so that a restart waits only for the slowest disk. */
  private void openAll(Plan plan, DiskOrders orders) throws IOException, InterruptedException {
    Map<Path, DiskOpener.Check> checks = new LinkedHashMap<>();
    plan.found().forEach((id, path) -> checks.put(path, (disk, _) -> isStill(id, path, disk)));
    for (Path path : plan.fresh()) {
      if (orders.removed().containsValue(path) && !Files.exists(path)) {
        continue; // do not recreate the file of a removed disk
      }
      try {
        createIfMissing(path);
        checks.put(path, (disk, _) -> isNotRemoved(path, disk, orders));
      } catch (IOException failed) {
        failures.put(path, failed);
      }
    }
    int count = checks.size();
    Map<Path, Opening<Optional<Ready>>> opening = new LinkedHashMap<>();
    checks.forEach(
        (path, check) ->
            opening.put(
                path,
                Opening.begin(
                    "opening-" + path.getFileName(), () -> opener.open(path, count, check))));
    Optional<DiskInUseException> inUse = Optional.empty();
    for (Map.Entry<Path, Opening<Optional<Ready>>> each : opening.entrySet()) {
      try {
        each.getValue().result().ifPresent(opened::add);
      } catch (DiskInUseException used) {
        inUse = Optional.of(used);
      } catch (IOException failed) {
        failures.put(each.getKey(), failed);
      }
    }
    if (inUse.isPresent()) {
      throw inUse.get();
    }
  }

  private void requireComputeOnly(Plan plan, DiskReport report) throws IOException {
    Optional<IOException> refusal = report.whyNoDisk();
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    if (settings.filter().isEmpty() || !plan.fresh().isEmpty()) {
      throw new NoDeviceException(
          "all disks of this node were removed: configure a blank one with --disk or"
              + " --device-filter");
    }
    LOG.warn(
        "event=compute_only: this node has no disk; it stores no replicas and attaches volumes"
            + " over the network");
  }

  /** Names can change again between the search and the lock. */
  private static boolean isStill(long id, Path path, DataDisk disk) throws IOException {
    if (!disk.found().map(DiskIdentity::diskId).equals(Optional.of(id))) {
      throw new IOException(path + " changed while the daemon started: restart the daemon");
    }
    return true;
  }

  private static boolean isNotRemoved(Path path, DataDisk disk, DiskOrders orders)
      throws IOException {
    Optional<Long> removed =
        disk.found().map(DiskIdentity::diskId).filter(orders.removed()::containsKey);
    removed.ifPresent(
        id ->
            LOG.info(
                "event=disk_not_used disk={} path={}: it was removed; \"ashlar disk add\" reuses"
                    + " it",
                NodeDisk.name(id),
                path));
    return removed.isEmpty();
  }
}
