package io.ashlar.node.pool;

import io.ashlar.net.DataLoop;
import io.ashlar.node.disk.RosterFile;
import io.ashlar.node.metrics.NodeMetrics;
import io.ashlar.store.engine.LogStore;
import io.ashlar.store.pool.DiskPool;
import io.ashlar.store.schedule.DiskActivity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open disks of one pool, with their metrics and failure logging. Loop thread only, after
 * opening.
 */
public final class NodeDisks implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDisks.class);

  private final DiskPool pool;
  private final List<NodeDisk> disks;
  private final List<LeftOutDisk> leftOut;
  private final DiskHistoryFile history;
  private final RosterFile roster;
  private final DiskOrdersFile orders;
  private final DiskChanges changes;
  private final Optional<IOException> refusal;
  private final Map<NodeDisk, Long> lossesTold = new HashMap<>();
  private final Set<NodeDisk> failuresTold = new HashSet<>();
  private Optional<NodeMetrics> metrics = Optional.empty();
  private boolean stopped;

  /** Takes ownership of the pool and the roster. */
  NodeDisks(
      DiskPool pool,
      List<NodeDisk> disks,
      List<LeftOutDisk> leftOut,
      PoolFiles files,
      NewDiskOpener adding,
      DataLoop loop,
      Optional<IOException> refusal) {
    this.refusal = refusal;
    this.pool = pool;
    this.disks = new ArrayList<>(disks);
    this.leftOut = new ArrayList<>(leftOut);
    this.history = files.history();
    this.roster = files.roster();
    this.orders = files.orders();
    this.changes = new DiskChanges(this, files.orders(), history, adding, loop);
  }

  public DiskPool pool() {
    return pool;
  }

  /** The capacity that the pool's files can still gain by themselves. */
  public long growableBytes() {
    long bytes = 0;
    for (NodeDisk disk : disks) {
      if (!orders.current().draining().contains(disk.id())) {
        bytes += disk.growth().growableBytes();
      }
    }
    return bytes;
  }

  /** Whether the pool has no disk, not even a failed one or one that it could not start without. */
  public boolean isComputeOnly() {
    return disks.isEmpty() && !awaitsDisks();
  }

  /** Why the pool started without its disks, while the node's other classes work. Any thread. */
  public Optional<IOException> refusal() {
    return refusal;
  }

  /** Whether disks that may hold the pool's replicas have to return, or be removed. */
  public boolean awaitsDisks() {
    return refusal.isPresent() && leftOut.stream().anyMatch(disk -> disk.id().isPresent());
  }

  /** Any thread. */
  boolean isQuarantined() {
    return refusal.isPresent() && refusal.get() instanceof QuarantinedPoolException;
  }

  /** Whether all its disks are missing or have failed, and may return with replicas. */
  public boolean mayHideReplicas() {
    return awaitsDisks() || (!disks.isEmpty() && pool.failed());
  }

  /** For operators; any thread. */
  public DiskChanges changes() {
    return changes;
  }

  /** Resumes drains from before the restart. */
  public void start() {
    changes.resumeDrains();
  }

  // ---- membership

  /** The disks that have not failed, by id. */
  public Map<Long, Path> workingPaths() {
    return disks.stream()
        .filter(disk -> !disk.store().failed())
        .collect(Collectors.toMap(NodeDisk::id, NodeDisk::path));
  }

  /** How many of its disks have failed or are missing. */
  public int lostDisks() {
    return disks.size()
        - workingPaths().size()
        + (int) leftOut.stream().filter(disk -> disk.id().isPresent()).count();
  }

  /** The disks that a restart needs, each with its durable LSN if it is open. */
  public Map<Long, OptionalLong> positions() {
    Map<Long, OptionalLong> all = new TreeMap<>();
    if (pool.rosterDisks().isEmpty() && awaitsDisks()) {
      roster.known().stream()
          .flatMap(it -> it.disks().stream())
          .filter(id -> missing(id).isPresent())
          .forEach(id -> all.put(id, OptionalLong.empty()));
    }
    for (long id : pool.rosterDisks()) {
      all.put(id, find(id).stream().mapToLong(it -> it.store().durableLsn()).findFirst());
    }
    all.keySet().removeAll(removed()); // a roster keeps its last disk
    return all;
  }

  /** Where an open disk's log ended when this process opened it. */
  public OptionalLong openedLsn(long id) {
    return find(id).stream().mapToLong(NodeDisk::openedLsn).findFirst();
  }

  /** The disks that an operator has removed. */
  public Set<Long> removed() {
    return orders.current().removed().keySet();
  }

  List<NodeDisk> all() {
    return List.copyOf(disks);
  }

  Optional<NodeDisk> find(long id) {
    return disks.stream().filter(disk -> disk.id() == id).findFirst();
  }

  /** Disks that could not be opened, with the reason. */
  List<LeftOutDisk> leftOut() {
    return List.copyOf(leftOut);
  }

  Optional<LeftOutDisk> missing(long id) {
    return leftOut.stream().filter(disk -> disk.id().equals(Optional.of(id))).findFirst();
  }

  void forgetMissing(long id) {
    missing(id).ifPresent(leftOut::remove);
  }

  /** Whether a replica has, or may have, a shard on this disk, present or not. */
  boolean hasShardsOn(long id) {
    return (refusal.isPresent() && missing(id).isPresent())
        || pool.replicas().stream().anyMatch(replica -> replica.meta().spread().countOn(id) > 0);
  }

  void add(NodeDisk disk) {
    disks.add(disk);
    forgetMissing(disk.id());
    leftOut.removeIf(it -> it.id().isEmpty() && it.path().equals(disk.path()));
  }

  void remove(NodeDisk disk) {
    disks.remove(disk);
    metrics.ifPresent(seen -> seen.forgetDisk(disk.name()));
  }

  // ---- monitoring

  /** Updates the metrics and logs new failures. */
  public void observe(NodeMetrics into) {
    metrics = Optional.of(into);
    for (NodeDisk disk : disks) {
      disk.store().strand().run(() -> observe(disk, into));
    }
  }

  private void observe(NodeDisk disk, NodeMetrics into) {
    LogStore store = disk.store();
    into.observe(disk.name(), store.counters(), store.space(), store.failed());
    into.observe(disk.name(), store.activity());
    into.observeClass(disk.name(), store.identity().pool());
    logFailure(disk);
    logLostPages(disk);
  }

  /** By disk id. Loop thread only. */
  public Map<String, DiskActivity> activity() {
    Map<String, DiskActivity> all = new TreeMap<>();
    disks.forEach(disk -> all.put(disk.name(), disk.store().activity()));
    return all;
  }

  private void logFailure(NodeDisk disk) {
    if (disk.store().failed() && failuresTold.add(disk)) {
      LOG.error(
          "event=disk_failed disk={} path={} reason=\"{}\": its replicas are rebuilt"
              + " from other nodes; replace it with \"ashlar disk add\" and \"ashlar disk"
              + " remove\"",
          disk.name(),
          disk.path(),
          disk.store().failure());
    }
  }

  private void logLostPages(NodeDisk disk) {
    long lost = disk.store().counters().lostNodes();
    if (lost > lossesTold.getOrDefault(disk, 0L)) {
      lossesTold.put(disk, lost);
      LOG.warn(
          "event=map_damaged disk={} path={} nodes={} last=\"{}\": the affected blocks"
              + " are repaired from other replicas",
          disk.name(),
          disk.path(),
          lost,
          disk.store().counters().lastLoss());
    }
  }

  // ---- shutdown

  /** Closes the disks. */
  public void stop() {
    stopped = true;
    pool.close();
  }

  public boolean isStopped() {
    return stopped;
  }

  /** Waits for pending roster writes. Call after {@link #stop}, on any thread. */
  @Override
  public void close() {
    history.close();
    roster.close();
  }
}
