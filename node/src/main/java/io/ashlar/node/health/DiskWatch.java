package io.ashlar.node.health;

import io.ashlar.control.v1.Disk;
import io.ashlar.control.v1.DiskTiming;
import io.ashlar.control.v1.HostShortage;
import io.ashlar.control.v1.SmartHealth;
import io.ashlar.env.Clock;
import io.ashlar.model.Blocks;
import io.ashlar.node.disk.DeviceSelection;
import io.ashlar.node.host.HostSpace;
import io.ashlar.node.metrics.NodeMetrics;
import io.ashlar.partition.PoolPartition;
import io.ashlar.progress.DependencyProblem;
import io.ashlar.progress.DependencyProblem.Condition;
import io.ashlar.progress.DependencyProblem.Kind;
import io.ashlar.store.StoreCounters;
import io.ashlar.store.engine.LogStore;
import io.ashlar.store.schedule.MonitoredDisk;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The progress, latency and SMART data of one disk. Sampled on its loop, and read on any thread.
 */
final class DiskWatch {
  private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
  private static final long HOST_INTERVAL_NANOS = Duration.ofSeconds(15).toNanos();
  private static final long SMART_INTERVAL_NANOS = Duration.ofMinutes(5).toNanos();

  /** Its prober does not know the signature of a pool disk that has no partition table. */
  private static final boolean IS_TALOS = System.getProperty("os.version").contains("talos");

  final String pool;
  final LogStore store;
  private final Path path;
  private final Clock clock;
  private final Timer latency;
  private final SlowStreak slow = new SlowStreak(Kind.DISK);
  private final AtomicBoolean readingSmart = new AtomicBoolean();
  private final Map<Path, SmartHealth> smartByDisk = new ConcurrentSkipListMap<>();
  private final HostSpace host;
  private final AtomicBoolean readingHost = new AtomicBoolean();
  private long hostDueNanos;
  private volatile boolean inMemory;
  private volatile boolean looksBlank;
  private volatile Optional<HostShortage> hostShortage = Optional.empty();
  private long smartDueNanos;
  private volatile Optional<SmartHealth> smart = Optional.empty();
  private volatile DiskTiming sampled = DiskTiming.getDefaultInstance();
  private volatile long stalledNanos;
  private volatile long sampledAtNanos;

  DiskWatch(
      String id, Path path, LogStore store, Clock clock, NodeMetrics metrics, HostSpace host) {
    this.host = host;
    this.hostDueNanos = clock.nanos();
    this.pool = store.identity().pool();
    this.store = store;
    this.path = path;
    this.clock = clock;
    this.smartDueNanos = clock.nanos();
    this.sampledAtNanos = clock.nanos();
    this.latency =
        metrics.watchDisk(
            id,
            () -> sampled.getOldestRequestNanos() / 1e9,
            () ->
                smart
                    .filter(SmartHealth::hasWearPercent)
                    .map(it -> it.getWearPercent() / 100.0)
                    .orElse(Double.NaN));
    MonitoredDisk device = store.scheduler().device();
    store
        .strand()
        .run(
            () -> device.timeRequests(clock, nanos -> latency.record(nanos, TimeUnit.NANOSECONDS)));
  }

  void sample() {
    store.strand().run(this::sampleInStrand);
  }

  private void sampleInStrand() {
    long now = clock.nanos();
    StoreCounters counters = store.counters();
    DiskTiming next =
        timing().toBuilder()
            .setOldestRequestNanos(store.scheduler().device().oldestNanos())
            .putBackgroundBytes(
                "garbage collection", counters.collectedBlocks() * Blocks.BLOCK_BYTES)
            .putBackgroundBytes(
                "defragmentation", counters.defragmentedBlocks() * Blocks.BLOCK_BYTES)
            .putBackgroundBytes("scrub", counters.scrubbedBytes())
            .putBackgroundBytes("balancing", counters.balancedBytes())
            .build();
    long requests = next.getRequests() - sampled.getRequests();
    if (requests > 0) {
      slow.add((next.getRequestNanos() - sampled.getRequestNanos()) / requests, now);
    }
    sampled = next;
    stalledNanos = store.scheduler().device().stalledNanos();
    sampledAtNanos = now;
    if (now >= smartDueNanos && readingSmart.compareAndSet(false, true)) {
      smartDueNanos = now + SMART_INTERVAL_NANOS;
      Thread.ofPlatform().name("smart").daemon().start(this::readSmart);
    }
    if (now >= hostDueNanos && readingHost.compareAndSet(false, true)) {
      hostDueNanos = now + HOST_INTERVAL_NANOS;
      Thread.ofPlatform().name("host-space").daemon().start(this::readHost);
    }
  }

  /** On its own thread, because statfs(2) can hang with the disk. */
  private void readHost() {
    try {
      Optional<HostShortage> shortage = host.shortage(path);
      if (shortage.isPresent() && hostShortage.isEmpty()) {
        LOG.warn(
            "event=host_space_low path={} reason=\"{}\"", path, HostSpace.describe(shortage.get()));
      }
      hostShortage = shortage;
      inMemory = host.isInMemory(path);
    } finally {
      readingHost.set(false);
    }
  }

  /** A failed read keeps the last result: a dying disk may stop responding. */
  private void readSmart() {
    try {
      if (!Files.isRegularFile(path)) {
        looksBlank = IS_TALOS && DeviceSelection.isPlainDisk(path) && !PoolPartition.isOn(path);
        List<Path> disks = DeviceSelection.physicalDisks(path);
        smartByDisk.keySet().retainAll(disks);
        for (Path disk : disks) {
          Smartctl.read(disk).ifPresent(it -> smartByDisk.put(disk, it));
        }
        smart = Smartctl.worstOf(smartByDisk, disks.size() > 1);
      }
    } catch (IOException gone) {
      LOG.debug("event=smart_not_read path={} reason=\"{}\"", path, gone.getMessage());
    } finally {
      readingSmart.set(false);
    }
  }

  boolean isInMemory() {
    return inMemory;
  }

  DiskTiming timing() {
    return sampled.toBuilder()
        .setRequests(latency.count())
        .setRequestNanos((long) latency.totalTime(TimeUnit.NANOSECONDS))
        .build();
  }

  /** A device can also block the loop inside a system call, which stops the samples. */
  private Optional<DependencyProblem> stall() {
    long nanos = Math.max(stalledNanos, clock.nanos() - sampledAtNanos);
    return Optional.of(problem(Condition.STALLED, nanos, ""))
        .filter(_ -> Kind.DISK.isStalled(nanos));
  }

  private Optional<DependencyProblem> delay() {
    return stall().or(() -> slow.problem(path.toString(), pool, clock.nanos()));
  }

  Stream<DependencyProblem> problems() {
    return Stream.concat(
        delay().stream(),
        smart
            .map(SmartHealth::getWarning)
            .filter(it -> !it.isEmpty())
            .map(it -> problem(Condition.FAILING, 0, it))
            .stream());
  }

  private DependencyProblem problem(Condition condition, long nanos, String reason) {
    return new DependencyProblem(
        Kind.DISK, path.toString(), condition, Duration.ofNanos(nanos), reason, pool);
  }

  Disk describe(Disk disk) {
    Disk.Builder described = disk.toBuilder().setStalled(stall().isPresent());
    smart.ifPresent(described::setSmart);
    hostShortage.ifPresent(described::setHostShortage);
    described.setInMemory(inMemory).setLooksBlank(looksBlank);
    return described
        .setDetail(
            Stream.of(
                    disk.getDetail(),
                    delay().map(it -> "it " + it.describe()).orElse(""),
                    smart.map(DiskWatch::text).orElse(""))
                .filter(it -> !it.isEmpty())
                .collect(Collectors.joining("; ")))
        .build();
  }

  private static String text(SmartHealth health) {
    return "SMART: "
        + (health.getWarning().isEmpty() ? "healthy" : health.getWarning())
        + (health.hasWearPercent() ? ", wear " + health.getWearPercent() + "%" : "");
  }
}
