package io.ashlar.node.metrics;

import io.ashlar.block.BlockRequest;
import io.ashlar.control.v1.IoTotals;
import io.ashlar.control.v1.VolumeIo;
import io.ashlar.model.Blocks;
import io.ashlar.model.DiskClass;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeView;
import io.ashlar.protocol.ResyncBudget;
import io.ashlar.protocol.machine.CoordinatorMachine;
import io.ashlar.runtime.VolumeCoordinator;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.StoreCounters;
import io.ashlar.store.StoreEngine.Space;
import io.ashlar.store.WriteCause;
import io.ashlar.store.schedule.DiskActivity;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * What a node measures. I/O is counted on the data loop with plain meters of the volume; states of
 * the machines are copied into {@link VolumeGauges} by the loop every second, so that a scrape
 * never touches a machine.
 */
public final class NodeMetrics {

  /** Observations, one a second: scrapes still tell how it ended. */
  private static final int VOLUME_FORGOTTEN_AFTER = 55;

  /** More than one, because the coordinator is observed on another loop. */
  private static final int STATE_FORGOTTEN_AFTER = 3;

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Map<String, DiskMeters> disks = new ConcurrentHashMap<>();
  private final Map<VolumeId, VolumeMeters> volumes = new ConcurrentHashMap<>();
  private final Map<VolumeId, ReplicaMeters> replicas = new ConcurrentHashMap<>();
  private final Map<NodeId, Timer> links = new ConcurrentHashMap<>();
  // By disk class.
  private final Map<String, Integer> resyncsActive = new ConcurrentHashMap<>();
  private final Map<String, Integer> resyncsQueued = new ConcurrentHashMap<>();

  /** Meters of one volume's front-end requests. */
  public final class VolumeMeters {
    private final Map<BlockRequest.Kind, Timer> latency = new EnumMap<>(BlockRequest.Kind.class);
    private final Map<BlockRequest.Kind, Counter> bytes = new EnumMap<>(BlockRequest.Kind.class);
    private final Counter errors;
    private final Counter spaceWaits;
    private final AtomicLong inSync = new AtomicLong();
    private final AtomicLong resyncDone = new AtomicLong();
    private final AtomicLong resyncLeft = new AtomicLong();
    private final AtomicLong resyncRate = new AtomicLong();
    private final AtomicLong resyncSeconds = new AtomicLong();
    private final AtomicLong fences = new AtomicLong();
    private final AtomicLong removals = new AtomicLong();
    private final List<Meter> meters = new ArrayList<>();
    private final Tags tags;

    /** The gauges of the coordinator's state, which is untrue once it has closed. */
    private final List<Meter> state = new ArrayList<>();

    /** Observations since it had a coordinator here. */
    private final AtomicInteger unused = new AtomicInteger();

    VolumeMeters(VolumeId volume) {
      tags = Tags.of("volume", volume.value());
      List.of(BlockRequest.Kind.READ, BlockRequest.Kind.WRITE, BlockRequest.Kind.FLUSH)
          .forEach(this::register);
      errors = counter("ashlar_volume_errors", "Failed requests.", tags);
      meters.add(errors);
      spaceWaits =
          counter("ashlar_volume_space_waits", "Attempts to write that found a pool full.", tags);
      meters.add(spaceWaits);
      meters.add(
          gauge("ashlar_volume_fences", "Times a coordinator here was fenced.", tags, fences::get));
      meters.add(
          gauge(
              "ashlar_volume_member_removals",
              "Replicas that the coordinator removed from the in-sync set.",
              tags,
              removals::get));
    }

    private synchronized void register(BlockRequest.Kind kind) {
      Tags withKind = tags.and("kind", kind.name().toLowerCase(Locale.ROOT));
      Timer timer =
          histogram("ashlar_volume_io", "Request latency. The rate of _count is IOPS.", withKind);
      Counter counter =
          counter("ashlar_volume_bytes", "Bytes requested. Its rate is throughput.", withKind);
      bytes.put(kind, counter);
      latency.put(kind, timer);
      meters.addAll(List.of(timer, counter));
    }

    synchronized void hasCoordinator() {
      unused.set(0);
      if (!state.isEmpty()) {
        return;
      }
      state.add(
          gauge("ashlar_volume_in_sync_copies", "Size of the in-sync set.", tags, inSync::get));
      state.add(
          gauge(
              "ashlar_volume_resync_done_bytes",
              "Bytes that the current resync has copied.",
              tags,
              resyncDone::get));
      state.add(
          gauge(
              "ashlar_volume_resync_left_bytes",
              "Bytes that the current resync has left to copy.",
              tags,
              resyncLeft::get));
      state.add(
          gauge(
              "ashlar_volume_resync_bytes_per_second",
              "Recent rate of the current resync.",
              tags,
              resyncRate::get));
      state.add(
          gauge(
              "ashlar_volume_resync_left_seconds",
              "Expected time until the current resync ends; 0 if unknown.",
              tags,
              resyncSeconds::get));
    }

    private synchronized boolean isForgotten() {
      if (unused.incrementAndGet() > STATE_FORGOTTEN_AFTER) {
        state.forEach(registry::remove);
        state.clear();
      }
      boolean forgotten = unused.get() > VOLUME_FORGOTTEN_AFTER;
      if (forgotten) {
        meters.forEach(registry::remove);
      }
      return forgotten;
    }

    /** Counts a request that was answered. */
    public void answered(BlockRequest request, BlockRequest.Status status, long nanos) {
      if (status == BlockRequest.Status.NO_SPACE) {
        spaceWaits.increment(); // the write is retried, and counts then
        return;
      }
      if (!latency.containsKey(request.kind())) {
        register(request.kind());
      }
      latency.get(request.kind()).record(nanos, TimeUnit.NANOSECONDS);
      bytes.get(request.kind()).increment((double) request.lengthBytes());
      if (status != BlockRequest.Status.OK) {
        errors.increment();
      }
    }

    public VolumeIo totals() {
      return VolumeIo.newBuilder()
          .setRead(totals(BlockRequest.Kind.READ))
          .setWrite(totals(BlockRequest.Kind.WRITE))
          .setFlush(totals(BlockRequest.Kind.FLUSH))
          .setErrors((long) errors.count())
          .build();
    }

    private IoTotals totals(BlockRequest.Kind kind) {
      Timer timer = latency.get(kind);
      return IoTotals.newBuilder()
          .setOps(timer.count())
          .setBytes((long) bytes.get(kind).count())
          .setNanos((long) timer.totalTime(TimeUnit.NANOSECONDS))
          .build();
    }

    public void fenced() {
      fences.incrementAndGet();
    }
  }

  private Counter counter(String name, String help, Tags tags) {
    return Counter.builder(name).tags(tags).description(help).register(registry);
  }

  private Gauge gauge(String name, String help, Tags tags, Supplier<Number> value) {
    return Gauge.builder(name, value).tags(tags).description(help).register(registry);
  }

  /** Registers the gauges of the memory budget. */
  public void heap(Supplier<Number> limit, Supplier<Number> needed) {
    gauge(
        "ashlar_node_heap_limit_bytes",
        "The most heap that the daemon may take.",
        Tags.empty(),
        limit);
    gauge(
        "ashlar_node_heap_needed_bytes",
        "The heap that its disks and snapshots need.",
        Tags.empty(),
        needed);
  }

  /** Registers the gauges of the node as a whole. */
  public void node(Supplier<Number> featureLevel) {
    Tags none = Tags.empty();
    gauge("ashlar_node_feature_level", "Cluster feature level in force here.", none, featureLevel);
    gauge(
        "ashlar_node_resyncs_active",
        "Incoming resyncs that hold a slot.",
        none,
        () -> sum(resyncsActive));
    gauge(
        "ashlar_node_resyncs_queued",
        "Incoming resyncs that wait for a slot.",
        none,
        () -> sum(resyncsQueued));
    var _ = deviceRenewals();
  }

  public void deviceRenewed() {
    deviceRenewals().increment();
  }

  private Counter deviceRenewals() {
    return counter(
        "ashlar_node_device_renewals",
        "Times the daemon renewed the kernel connection of a stuck device. Each is a bug.",
        Tags.empty());
  }

  /** Called on the pool's loop. */
  public void observeResyncs(String diskClass, ResyncBudget budget) {
    resyncsActive.put(diskClass, budget.active());
    resyncsQueued.put(diskClass, budget.queued());
  }

  private static int sum(Map<String, Integer> counts) {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }

  public VolumeMeters volume(VolumeId volume) {
    return volumes.computeIfAbsent(volume, VolumeMeters::new);
  }

  /** Copies what can be seen of a coordinator; called on the loop. */
  public void observe(VolumeId volume, VolumeCoordinator coordinator) {
    VolumeMeters meters = volume(volume);
    meters.inSync.set(
        coordinator
            .machine()
            .view()
            .map(VolumeView::membership)
            .map(it -> it.inSyncNodes())
            .orElse(0));
    meters.removals.set(coordinator.machine().counters().removals);
    Optional<CoordinatorMachine.Progress> resync = coordinator.machine().progress();
    meters.resyncDone.set(resync.map(it -> it.doneBytes()).orElse(0L));
    meters.resyncLeft.set(resync.map(it -> it.leftBytes()).orElse(0L));
    meters.resyncRate.set(resync.map(it -> it.bytesPerSecond()).orElse(0L));
    meters.resyncSeconds.set(resync.map(it -> it.secondsLeft()).orElse(0L));
    meters.hasCoordinator();
  }

  /**
   * Copies what can be seen of a disk; called on the loop.
   *
   * @param id of the disk, 16 hex digits
   */
  public void observe(String id, StoreCounters counters, Space space, boolean failed) {
    DiskMeters disk = disks.computeIfAbsent(id, DiskMeters::new);
    disk.bytes.set(space.totalBytes());
    disk.freeBytes.set(space.freeBytes());
    disk.failed.set(failed ? 1 : 0);
    disk.corruptBlocks.set(counters.corruptBlocks());
    disk.repairedBlocks.set(counters.repairedBlocks());
    disk.lostNodes.set(counters.lostNodes());
    disk.scrubbedBytes.set(counters.scrubbedBytes());
    disk.checkpoints.set(counters.checkpoints());
    disk.collectedBlocks.set(counters.collectedBlocks());
    disk.defragmentedBlocks.set(counters.defragmentedBlocks());
    disk.balancedBytes.set(counters.balancedBytes());
    disk.discardedBytes.set(counters.discardedBytes());
    disk.writtenBytes.forEach((cause, bytes) -> bytes.set(counters.writtenBytes(cause)));
  }

  /** Called on the loop. */
  public void observe(String id, DiskActivity activity) {
    DiskMeters disk = disks.computeIfAbsent(id, DiskMeters::new);
    disk.mapLookups.set(activity.mapLookups());
    disk.mapMisses.set(activity.mapMisses());
    disk.mapBytes.set(activity.mapBytes());
    disk.mapLimitBytes.set(activity.mapLimitBytes());
    disk.bufferedUpdates.set(activity.bufferedUpdates());
    disk.syncs.set(activity.syncs());
    disk.threadTransfers.set(activity.threadTransfers());
  }

  /** Called on the loop. */
  public void observeClass(String id, String diskClass) {
    DiskMeters disk = disks.computeIfAbsent(id, DiskMeters::new);
    if (!disk.hasInfo) {
      disk.hasInfo = true;
      gauge(
          "ashlar_disk_info",
          "1, with the disk's class as pool.",
          disk.tags.and("pool", diskClass),
          () -> 1);
    }
  }

  /** Registers a disk's progress gauges, and returns the timer for its requests. */
  public Timer watchDisk(String id, Supplier<Number> oldestSeconds, Supplier<Number> wear) {
    Tags tags = Tags.of("disk", id);
    gauge(
        "ashlar_disk_oldest_request_seconds",
        "Age of the oldest unfinished request.",
        tags,
        oldestSeconds);
    gauge(
        "ashlar_disk_wear_ratio",
        "Share of the rated endurance that is used; NaN if unknown.",
        tags,
        wear);
    return histogram("ashlar_disk_io", "Request latency of the device.", tags);
  }

  /** Records a heartbeat to a replica on another node. */
  public void roundTrip(NodeId peer, long nanos) {
    links
        .computeIfAbsent(
            peer,
            _ ->
                histogram(
                    "ashlar_link_round_trip",
                    "Heartbeat latency on the replication connections to a peer.",
                    Tags.of("peer", peer.value())))
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  public void forgetPeer(NodeId peer) {
    Optional.ofNullable(links.remove(peer)).ifPresent(registry::remove);
  }

  /** With buckets that double, from 50 microseconds to 13 seconds. */
  private Timer histogram(String name, String help, Tags tags) {
    return Timer.builder(name)
        .tags(tags)
        .description(help)
        .serviceLevelObjectives(
            IntStream.range(0, 19)
                .mapToObj(it -> Duration.ofNanos(50_000L << it))
                .toArray(Duration[]::new))
        .register(registry);
  }

  /** A disk that is not used any more is not told of any more. */
  public void forgetDisk(String id) {
    disks.remove(id);
    for (Meter meter : registry.getMeters()) {
      if (id.equals(meter.getId().getTag("disk"))) {
        registry.remove(meter);
      }
    }
  }

  /** A data disk: its room, and what its engine does besides what it is asked for. */
  private final class DiskMeters {
    private final Tags tags;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong freeBytes = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong corruptBlocks;
    private final AtomicLong repairedBlocks;
    private final AtomicLong lostNodes;
    private final AtomicLong scrubbedBytes;
    private final AtomicLong checkpoints;
    private final AtomicLong collectedBlocks;
    private final AtomicLong defragmentedBlocks;
    private final AtomicLong balancedBytes;
    private final AtomicLong discardedBytes;
    private final AtomicLong syncs;
    private final Map<WriteCause, AtomicLong> writtenBytes = new EnumMap<>(WriteCause.class);
    private final AtomicLong threadTransfers;
    private final AtomicLong mapLookups;
    private final AtomicLong mapMisses;
    private final AtomicLong mapBytes = new AtomicLong();
    private final AtomicLong mapLimitBytes = new AtomicLong();
    private final AtomicLong bufferedUpdates = new AtomicLong();
    private boolean hasInfo;

    DiskMeters(String id) {
      tags = Tags.of("disk", id);
      gauge("ashlar_disk_bytes", "Usable space of the disk.", tags, bytes::get);
      gauge("ashlar_disk_free_bytes", "Free space of the disk.", tags, freeBytes::get);
      gauge(
          "ashlar_disk_failed",
          "1 if the disk has failed since the daemon started.",
          tags,
          failed::get);
      corruptBlocks = counted("corrupt_blocks", "Corrupt blocks, counted on each read.");
      repairedBlocks = counted("repaired_blocks", "Blocks repaired from another replica.");
      lostNodes = counted("lost_map_nodes", "Corrupt index pages.");
      scrubbedBytes = counted("scrubbed_bytes", "Bytes scrubbed.");
      checkpoints = counted("checkpoints", "Checkpoints written.");
      collectedBlocks = counted("collected_blocks", "Blocks moved by garbage collection.");
      defragmentedBlocks =
          counted("defragmented_blocks", "Scattered blocks rewritten in address order.");
      balancedBytes = counted("balanced_bytes", "Bytes copied to other disks for balance.");
      discardedBytes = counted("discarded_bytes", "Bytes of free space discarded.");
      syncs = counted("syncs", "Syncs and synchronous writes of the device.");
      for (WriteCause cause : WriteCause.values()) {
        writtenBytes.put(
            cause,
            counted(
                "written_bytes",
                "Bytes written, by cause: client, copy, gc, defragmentation, index, log or"
                    + " prewrite.",
                tags.and("cause", cause.name().toLowerCase(Locale.ROOT))));
      }
      threadTransfers = counted("thread_transfers", "Disk operations that needed a thread.");
      mapLookups = counted("map_lookups", "Blocks looked up in the block maps.");
      mapMisses = counted("map_misses", "Index pages read from the disk.");
      gauge("ashlar_disk_map_cache_bytes", "Cached index pages.", tags, mapBytes::get);
      gauge(
          "ashlar_disk_map_cache_limit_bytes",
          "The disk's share of the map cache.",
          tags,
          mapLimitBytes::get);
      gauge(
          "ashlar_disk_map_buffered_updates",
          "Updates of the block maps that wait for their merge.",
          tags,
          bufferedUpdates::get);
    }

    private AtomicLong counted(String name, String help) {
      return counted(name, help, tags);
    }

    private AtomicLong counted(String name, String help, Tags labels) {
      AtomicLong value = new AtomicLong();
      FunctionCounter.builder("ashlar_disk_" + name, value, AtomicLong::doubleValue)
          .tags(labels)
          .description(help)
          .register(registry);
      return value;
    }
  }

  /**
   * Copies what can be seen of the replicas that there are, and forgets volumes that have had no
   * coordinator for a while; called on the loop, every second.
   */
  public void observe(Collection<? extends ReplicaStore> there) {
    observe(DiskClass.DEFAULT, there);
  }

  /** The same for one pool, on its loop. */
  public void observe(String diskClass, Collection<? extends ReplicaStore> there) {
    Set<VolumeId> known = new HashSet<>();
    for (ReplicaStore replica : there) {
      known.add(replica.meta().volume());
      ReplicaBytes bytes =
          new ReplicaBytes(
              replica.mappedBlocks() * Blocks.BLOCK_BYTES,
              replica.storedBytes(),
              replica.snapshotBlocks() * Blocks.BLOCK_BYTES);
      replicas.compute(
          replica.meta().volume(),
          (volume, old) -> {
            ReplicaMeters meters = old == null ? new ReplicaMeters(volume) : old;
            meters.byClass.put(diskClass, bytes);
            return meters;
          });
    }
    for (VolumeId volume : replicas.keySet()) {
      if (!known.contains(volume)) {
        replicas.computeIfPresent(
            volume, (_, meters) -> meters.isGoneWithout(diskClass) ? null : meters);
      }
    }
    if (diskClass.equals(DiskClass.DEFAULT)) { // once a second, however many pools there are
      for (VolumeId volume : volumes.keySet()) {
        volumes.computeIfPresent(volume, (its, meters) -> meters.isForgotten() ? null : meters);
      }
    }
  }

  private record ReplicaBytes(long mapped, long stored, long snapshots) {}

  /** A copy of a volume on this node. */
  private final class ReplicaMeters {
    /** While the replica changes its class there are two, and the larger is the complete one. */
    private final Map<String, ReplicaBytes> byClass = new ConcurrentHashMap<>();

    private final List<Meter> meters;

    ReplicaMeters(VolumeId volume) {
      Tags tags = Tags.of("volume", volume.value());
      meters =
          List.of(
              gauge(
                  "ashlar_replica_mapped_bytes",
                  "Data in this node's replica, before compression.",
                  tags,
                  () -> largest(ReplicaBytes::mapped)),
              gauge(
                  "ashlar_replica_stored_bytes",
                  "Data in this node's replica, after compression.",
                  tags,
                  () -> largest(ReplicaBytes::stored)),
              gauge(
                  "ashlar_replica_snapshot_bytes",
                  "Data kept only for snapshots, before compression.",
                  tags,
                  () -> largest(ReplicaBytes::snapshots)));
    }

    private long largest(ToLongFunction<ReplicaBytes> bytes) {
      return byClass.values().stream().mapToLong(bytes).max().orElse(0);
    }

    private boolean isGoneWithout(String diskClass) {
      byClass.remove(diskClass);
      if (byClass.isEmpty()) {
        meters.forEach(registry::remove);
      }
      return byClass.isEmpty();
    }
  }

  /** A pool's space, asked for at every scrape. */
  public void pool(String name, Supplier<Number> totalBytes, Supplier<Number> freeBytes) {
    gauge("ashlar_pool_bytes", "Usable space of the pool.", Tags.of("pool", name), totalBytes);
    gauge("ashlar_pool_free_bytes", "Free space of the pool.", Tags.of("pool", name), freeBytes);
  }

  /** Counts a CSI call. */
  public void csiCall(String method, String code, Duration duration) {
    Timer.builder("ashlar_csi_call")
        .tags("method", method, "code", code)
        .description("CSI call latency.")
        .register(registry)
        .record(duration);
  }

  /** The volumes that have series. */
  public Set<String> volumeIds() {
    Set<String> ids = new HashSet<>();
    volumes.keySet().forEach(id -> ids.add(id.value()));
    replicas.keySet().forEach(id -> ids.add(id.value()));
    return ids;
  }

  public String scrape() {
    return registry.scrape();
  }
}
