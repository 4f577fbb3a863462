package io.ashlar.node.health;

import io.ashlar.control.v1.DependencyReport;
import io.ashlar.control.v1.Disk;
import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.NetworkReport;
import io.ashlar.control.v1.NodeStatsReply;
import io.ashlar.csi.v1.NodeGetStorageHealthResponse;
import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import io.ashlar.node.agent.HeartbeatListener;
import io.ashlar.node.host.HostSpace;
import io.ashlar.node.metrics.NodeMetrics;
import io.ashlar.node.pool.NodeDisks;
import io.ashlar.progress.Dependencies;
import io.ashlar.progress.DependencyProblem;
import io.ashlar.protocol.LinkTiming;
import io.ashlar.runtime.VolumeCoordinator;
import io.ashlar.store.engine.LogStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Watches the node's disks and links, and sends all dependency problems with each heartbeat.
 * Thread-safe.
 */
public final class ProgressMonitor implements HeartbeatListener {
  private static final int REPORTS_MAX = 64;
  private static final long LINK_RETENTION_NANOS = Duration.ofMinutes(10).toNanos();

  private record Link(SlowStreak slow, long seenNanos) {}

  private final NodeId self;
  private final Dependencies dependencies;
  private final Clock clock;
  private final NodeMetrics metrics;
  private final HostSpace host;
  private final Map<String, DiskWatch> disks = new ConcurrentSkipListMap<>();
  private final Map<String, Integer> lostDisksByClass = new ConcurrentHashMap<>();
  private final Map<NodeId, Link> links = new ConcurrentHashMap<>();

  public ProgressMonitor(
      NodeId self, Dependencies dependencies, Clock clock, NodeMetrics metrics, HostSpace host) {
    this.host = host;
    this.self = self;
    this.dependencies = dependencies;
    this.clock = clock;
    this.metrics = metrics;
  }

  /** Call every second, on the pool's loop. */
  public void sample(String diskClass, NodeDisks pool) {
    Map<Long, Path> working = pool.workingPaths();
    lostDisksByClass.put(diskClass, pool.lostDisks());
    List<LogStore> stores =
        pool.pool().stores().stream()
            .filter(it -> working.containsKey(it.identity().diskId()))
            .toList();
    disks.values().removeIf(it -> it.pool.equals(diskClass) && !stores.contains(it.store));
    for (LogStore store : stores) {
      long id = store.identity().diskId();
      disks
          .computeIfAbsent(
              HexFormat.of().toHexDigits(id),
              name -> new DiskWatch(name, working.get(id), store, clock, metrics, host))
          .sample();
    }
  }

  /** Call every second, on the coordinator's loop. */
  public void sample(VolumeCoordinator coordinator) {
    long now = clock.nanos();
    for (LinkTiming timing : coordinator.machine().linkTimings()) {
      NodeId peer = timing.member().node();
      if (timing.roundTripNanos() > 0 && !peer.equals(self)) {
        metrics.roundTrip(peer, timing.roundTripNanos());
        links
            .compute(
                peer,
                (_, old) ->
                    new Link(
                        old == null ? new SlowStreak(DependencyProblem.Kind.LINK) : old.slow, now))
            .slow
            .add(timing.roundTripNanos(), now);
      }
    }
  }

  /** Adds what is known of the disk's progress and health. */
  public Disk describe(Disk disk) {
    DiskWatch watch = disks.get(disk.getDiskId());
    return watch == null ? disk : watch.describe(disk);
  }

  /** Touches no device, and so responds while one hangs. */
  public NodeGetStorageHealthResponse storageHealth(NetworkReport network) {
    int lost = lostDisksByClass.values().stream().mapToInt(Integer::intValue).sum();
    List<DependencyProblem> problems =
        disks.values().stream().flatMap(DiskWatch::problems).toList();
    return new StorageHealth(disks.size(), lost, problems, network).response();
  }

  public boolean hasStalledDisk() {
    return disks.values().stream()
        .flatMap(DiskWatch::problems)
        .anyMatch(it -> it.condition() == DependencyProblem.Condition.STALLED);
  }

  public void addTimings(NodeStatsReply.Builder reply) {
    disks.forEach((id, watch) -> reply.putDiskTimings(id, watch.timing()));
  }

  @Override
  public Consumer<HeartbeatReply> sending(HeartbeatRequest.Builder request) {
    long now = clock.nanos();
    List<DependencyProblem> problems = new ArrayList<>();
    disks.values().stream().flatMap(DiskWatch::problems).forEach(problems::add);
    problems.addAll(dependencies.problems());
    links.forEach((peer, link) -> {
      link.slow.problem(peer.value(), "", now).ifPresent(problems::add);
      if (now - link.seenNanos > LINK_RETENTION_NANOS && links.remove(peer, link)) {
        metrics.forgetPeer(peer);
      }
    });
    problems.stream()
        .limit(REPORTS_MAX)
        .map(ProgressMonitor::report)
        .forEach(request::addDependencies);
    disks.values().stream()
        .filter(DiskWatch::isInMemory)
        .forEach(it -> request.addPoolsInMemory(it.pool));
    lostDisksByClass.entrySet().stream()
        .filter(it -> it.getValue() > 0)
        .forEach(it -> request.addPoolsWithLostDisks(it.getKey()));
    return _ -> {};
  }

  private static DependencyReport report(DependencyProblem problem) {
    return DependencyReport.newBuilder()
        .setKind(problem.kind().name())
        .setName(problem.name())
        .setCondition(problem.condition().name())
        .setMillis(problem.duration().toMillis())
        .setReason(problem.reason())
        .setPool(problem.pool())
        .build();
  }
}
