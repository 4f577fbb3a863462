package io.ashlar.controller.directory.disks;

import io.ashlar.control.v1.NodeDiskReport;
import io.ashlar.control.v1.PoolDisk;
import io.ashlar.controller.directory.disks.DiskMerge.Report;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.NodeRecord;
import io.ashlar.controller.state.RecordedDisks;
import io.ashlar.controller.state.RecordedDisks.DiskSet;
import io.ashlar.env.Clock;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Keeps the nodes' disk reports, and writes them into the nodes' records: at once when a disk is
 * added or removed or a node falls silent, and otherwise every minute. Runs on every controller,
 * since any may have heard a node last. Thread-safe.
 */
public final class DiskRegistry {
  private static final Duration SILENCE = Duration.ofMillis(2500);
  private static final Duration REFRESH = Duration.ofMinutes(1);

  /** In a large cluster, this stretches the interval instead of loading the store. */
  private static final int REFRESHES_PER_STEP = 2;

  /**
   * @param previous the last report of the node's previous process, which the record may lack
   */
  private record Heard(Report report, long atNanos, Optional<Report> previous) {}

  /** From the cached records, so that a heartbeat visits no other node. */
  private record Index(Map<NodeId, RecordedDisks> byNode, Map<Long, List<NodeId>> byDisk) {}

  private final Records<NodeRecord> records;
  private final Clock clock;
  private final Map<NodeId, Heard> heard = new ConcurrentSkipListMap<>();
  private final Map<NodeId, Long> writtenAtNanos = new ConcurrentHashMap<>();
  private volatile Index index;

  public DiskRegistry(Records<NodeRecord> records, List<NodeRecord> known, Clock clock) {
    this.records = records;
    this.clock = clock;
    this.index = index(known);
  }

  private static Index index(List<NodeRecord> nodes) {
    Index index = new Index(new TreeMap<>(), new HashMap<>());
    for (NodeRecord node : nodes) {
      node.disks().ifPresent(it -> index.byNode.put(node.id(), it));
      RecordedDisks.of(node)
          .allDisks()
          .forEach(
              it -> index.byDisk.computeIfAbsent(it.id(), _ -> new ArrayList<>()).add(node.id()));
    }
    return index;
  }

  /**
   * @param claimVolume the PersistentVolume of the report's claim, or empty
   */
  public void report(NodeId node, long instance, NodeDiskReport report, String claimVolume) {
    heard.compute(
        node,
        (_, old) -> {
          Optional<Report> previous = Optional.empty();
          if (old != null) {
            previous = old.report.instance() == instance ? old.previous : Optional.of(old.report);
          }
          return new Heard(new Report(instance, report, claimVolume), clock.nanos(), previous);
        });
  }

  public Optional<NodeDiskReport> lastReport(NodeId node) {
    return Optional.ofNullable(heard.get(node)).map(it -> it.report.disks());
  }

  /** From the cache. */
  public RecordedDisks of(NodeId node) {
    return index.byNode.getOrDefault(node, RecordedDisks.NONE);
  }

  /** As {@link #of}, but with a new process's report that the record has yet to get. */
  public RecordedDisks latest(NodeId id) {
    Heard last = heard.get(id);
    if (last == null || last.report.instance() == of(id).instance()) {
      return of(id);
    }
    Optional<NodeRecord> node = records.cached().get(id.value()).map(Versioned::value);
    if (node.isEmpty()) {
      return of(id);
    }
    return merged(node.get(), last).orElse(RecordedDisks.of(node.get()));
  }

  /** The nodes with absent or reverted disks. */
  public List<NodeId> nodesWithChangedDisks() {
    return index.byNode.keySet().stream().filter(it -> hasChangedDisks(latest(it))).toList();
  }

  /** Those, and the nodes whose start is yet to be announced. From the cache. */
  public List<NodeId> suspectNodes() {
    return index.byNode.keySet().stream()
        .filter(it -> hasChangedDisks(of(it)) || of(it).suspectStart().isPresent())
        .toList();
  }

  private static boolean hasChangedDisks(RecordedDisks disks) {
    return !disks.absent().isEmpty() || !disks.reverted().isEmpty();
  }

  /**
   * Whether the volume would lose writes if this pool were adopted from a late copy: one taken
   * after the node's last report, which therefore passes for the original.
   */
  public static boolean dependsOnOriginals(Membership volume, NodeId node, DiskSet pool) {
    return !pool.stopped()
        && !volume.inSync().isEmpty()
        && volume.members().stream()
            .filter(Member::inSync)
            .allMatch(it -> it.node().equals(node) && it.pool().equals(pool.pool()));
  }

  /**
   * The nodes whose records list the disk, also as absent; two during an adoption. From the cache.
   */
  public List<NodeId> owners(long disk) {
    return index.byDisk.getOrDefault(disk, List.of());
  }

  /** By the node that is being adopted. From the cache. */
  public Map<NodeId, RecordedDisks.Adoption> adoptions() {
    Map<NodeId, RecordedDisks.Adoption> all = new TreeMap<>();
    index.byNode.forEach((node, disks) -> disks.adoption().ifPresent(it -> all.put(node, it)));
    return all;
  }

  /** Whether the node takes part in an adoption, on either side. From the cache. */
  public boolean isInAdoption(NodeId node) {
    return adoptions().entrySet().stream()
        .anyMatch(it -> it.getKey().equals(node) || it.getValue().node().equals(node));
  }

  /** The node that has adopted a disk which this one still has open. From the cache. */
  public Optional<NodeId> adopterOf(NodeId node, NodeDiskReport report) {
    return report.getDisksList().stream()
        .filter(PoolDisk::hasDurableLsn)
        .flatMap(it -> adopterOf(node, it.getId()).stream())
        .findFirst();
  }

  /** A node that is adopting a disk back is not its former node. */
  private Optional<NodeId> adopterOf(NodeId node, long disk) {
    return owners(disk).stream()
        .filter(owner -> !of(owner).allClaimants().contains(node.value()))
        .filter(owner ->
            of(owner).disk(disk).filter(it -> it.formerNodes().contains(node.value())).isPresent())
        .findFirst();
  }

  /** The nodes from which disks were adopted. From the cache. */
  public Set<NodeId> formerNodes() {
    return index.byNode.values().stream()
        .flatMap(it -> it.disks().stream())
        .flatMap(it -> it.formerNodes().stream())
        .map(NodeId::new)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The nodes that have registered again after their disks were adopted. From the cache. */
  public List<NodeId> returnedNodes() {
    List<NodeRecord> nodes = records.cached().values();
    Set<String> former =
        nodes.stream()
            .flatMap(it -> RecordedDisks.of(it).disks().stream())
            .flatMap(it -> it.formerNodes().stream())
            .collect(Collectors.toSet());
    return nodes.stream().map(NodeRecord::id).filter(it -> former.contains(it.value())).toList();
  }

  /** A consistent read. */
  public Optional<Versioned<NodeRecord>> read(NodeId node) {
    return records.get(node.value());
  }

  /**
   * The nodes that may hold replicas which the records still place elsewhere. A consistent read.
   */
  public Set<String> readClaimants() {
    return records.list().stream()
        .flatMap(it -> RecordedDisks.of(it.value()).allClaimants().stream())
        .collect(Collectors.toSet());
  }

  /** False if the record has changed. */
  public boolean swap(Versioned<NodeRecord> node, RecordedDisks next) {
    boolean swapped =
        next.equals(RecordedDisks.of(node.value()))
            || records.swap(node, node.value().withDisks(next)).isPresent();
    index = index(records.cached().values());
    return swapped;
  }

  /** Call every second. */
  public void step() {
    List<NodeRecord> nodes = records.cached().values();
    index = index(nodes);
    Set<NodeId> known = nodes.stream().map(NodeRecord::id).collect(Collectors.toSet());
    heard.entrySet().removeIf(it -> !known.contains(it.getKey()) && isSilent(it.getValue()));
    writtenAtNanos.keySet().retainAll(known);
    List<NodeId> refreshes = new ArrayList<>();
    for (NodeRecord node : nodes) {
      Heard last = heard.get(node.id());
      Optional<RecordedDisks> next = Optional.ofNullable(last).flatMap(it -> merged(node, it));
      if (next.isEmpty()) {
        continue;
      }
      if (isSilent(last) || !hasSameDisks(next.get(), RecordedDisks.of(node))) {
        flush(node.id());
      } else if (clock.nanos() - writtenAtNanos.computeIfAbsent(node.id(), _ -> clock.nanos())
          > REFRESH.toNanos()) {
        refreshes.add(node.id());
      }
    }
    refreshes.stream()
        .sorted(Comparator.comparing(writtenAtNanos::get))
        .limit(REFRESHES_PER_STEP)
        .forEach(this::flush);
  }

  private boolean isSilent(Heard last) {
    return clock.nanos() - last.atNanos > SILENCE.toNanos();
  }

  /** Apart from their progress. */
  private static boolean hasSameDisks(RecordedDisks one, RecordedDisks other) {
    return one.instance() == other.instance()
        && one.stopped() == other.stopped()
        && one.claimants().equals(other.claimants())
        && one.absent().equals(other.absent())
        && one.disks().size() == other.disks().size()
        && one.disks().stream()
            .allMatch(it ->
                other
                    .disk(it.id())
                    .filter(same -> same.claimVolume().equals(it.claimVolume()))
                    .isPresent());
  }

  /** Writes the node's last report into its record, unless that has a newer one. */
  public void flush(NodeId node) {
    Heard last = heard.get(node);
    if (last != null) {

      var _ = records.update(node.value(), it -> merged(it, last).map(it::withDisks).orElse(it));
      writtenAtNanos.put(node, clock.nanos());
    }
  }

  /** Empty if the record is as new as the report, or must not change during an adoption. */
  private Optional<RecordedDisks> merged(NodeRecord node, Heard last) {
    RecordedDisks old = RecordedDisks.of(node);
    Report report = last.report;
    boolean newer =
        old.instance() == report.instance()
            ? isLater(report, old)
            : node.instance() == report.instance();
    if (!newer || old.adoption().isPresent()) {
      return Optional.empty();
    }
    LongPredicate adopted = disk -> adopterOf(node.id(), disk).isPresent();
    // After a quick restart, the record's positions are up to a minute behind that process's.
    Optional<Report> previous =
        last.previous.filter(it -> it.instance() == old.instance() && isLater(it, old));
    RecordedDisks base = old;
    if (previous.isPresent()) {
      base = new DiskMerge(old, previous.get(), adopted).result(/* alive= */ false);
    }
    return Optional.of(new DiskMerge(base, report, adopted).result(!isSilent(last)));
  }

  /** Of two reports of one process. */
  private static boolean isLater(Report report, RecordedDisks old) {
    if (old.sequence() != report.disks().getSequence()) {
      return old.sequence() < report.disks().getSequence();
    }
    return old.disks().stream()
        .anyMatch(it -> !report.claimVolumeOf(it.id(), Optional.of(it)).equals(it.claimVolume()));
  }
}
