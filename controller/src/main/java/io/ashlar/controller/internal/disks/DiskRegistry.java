package io.ashlar.controller.internal.disks;

import io.ashlar.control.v1.NodeDiskReport;
import io.ashlar.control.v1.PoolDisk;
import io.ashlar.controller.state.NodeRecord;
import io.ashlar.controller.state.internal.RecordedDisks;
import io.ashlar.controller.store.Records;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.env.Clock;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import io.ashlar.model.internal.Feature;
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

  private record Heard(long instance, NodeDiskReport report, String claimVolume, long atNanos) {
    /** A node cannot report its claim while the holder pod is down, so the last one is kept. */
    String claimVolumeOf(long disk, Optional<RecordedDisks.Disk> before) {
      return report.getClaim().getDisk() == disk && !claimVolume.isEmpty()
          ? claimVolume
          : before.map(RecordedDisks.Disk::claimVolume).orElse("");
    }
  }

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
          .disks()
          .forEach(
              it -> index.byDisk.computeIfAbsent(it.id(), _ -> new ArrayList<>()).add(node.id()));
    }
    return index;
  }

  /**
   * @param claimVolume the PersistentVolume of the report's claim, or empty
   */
  public void report(NodeId node, long instance, NodeDiskReport report, String claimVolume) {
    heard.put(node, new Heard(instance, report, claimVolume, clock.nanos()));
  }

  public Optional<NodeDiskReport> lastReport(NodeId node) {
    return Optional.ofNullable(heard.get(node)).map(Heard::report);
  }

  /** From the cache. */
  public RecordedDisks of(NodeId node) {
    return index.byNode.getOrDefault(node, RecordedDisks.NONE);
  }

  /**
   * Whether the volume would lose writes if this pool were adopted from a late copy: one taken
   * after the node's last report, which therefore passes for the original. From the cache.
   */
  public boolean dependsOnOriginals(Membership volume, NodeId node, String pool) {
    return !of(node).stopped()
        && !volume.inSync().isEmpty()
        && volume.members().stream()
            .filter(Member::inSync)
            .allMatch(it -> it.node().equals(node) && it.pool().equals(pool));
  }

  /** The nodes whose records list the disk; two during an adoption. From the cache. */
  List<NodeId> owners(long disk) {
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
        .filter(owner -> !of(owner).claimants().contains(node.value()))
        .filter(
            owner ->
                of(owner)
                    .disk(disk)
                    .filter(it -> it.formerNodes().contains(node.value()))
                    .isPresent())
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
        .flatMap(it -> RecordedDisks.of(it.value()).claimants().stream())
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
        && one.disks().size() == other.disks().size()
        && one.disks().stream()
            .allMatch(
                it ->
                    other
                        .disk(it.id())
                        .filter(same -> same.claimVolume().equals(it.claimVolume()))
                        .isPresent());
  }

  /** Writes the node's last report into its record, unless that has a newer one. */
  public void flush(NodeId node) {
    Heard last = heard.get(node);
    if (last != null && records.allows(Feature.DISK_ADOPTION)) {
      var _ = records.update(node.value(), it -> merged(it, last).map(it::withDisks).orElse(it));
      writtenAtNanos.put(node, clock.nanos());
    }
  }

  /** Empty if the record is as new as the report, or must not change during an adoption. */
  private Optional<RecordedDisks> merged(NodeRecord node, Heard last) {
    RecordedDisks old = RecordedDisks.of(node);
    boolean learnsClaim =
        old.sequence() == last.report.getSequence()
            && old.disks().stream()
                .anyMatch(
                    it -> !last.claimVolumeOf(it.id(), Optional.of(it)).equals(it.claimVolume()));
    boolean newer =
        old.instance() == last.instance
            ? old.sequence() < last.report.getSequence() || learnsClaim
            : node.instance() == last.instance;
    if (!newer || old.adoption().isPresent()) {
      return Optional.empty();
    }
    List<RecordedDisks.Disk> disks = new ArrayList<>();
    for (PoolDisk disk : last.report.getDisksList()) {
      Optional<RecordedDisks.Disk> before = old.disk(disk.getId());
      if (!disk.hasDurableLsn()) {
        before.ifPresent(disks::add);
      } else if (adopterOf(node.id(), disk.getId()).isEmpty()) {
        disks.add(
            new RecordedDisks.Disk(
                disk.getId(),
                disk.getPool(),
                disk.getDurableLsn(),
                before.map(RecordedDisks.Disk::formerNodes).orElse(List.of()),
                last.claimVolumeOf(disk.getId(), before)));
      }
    }
    // The node has returned with its disks, so whatever a claimant has relabelled is a copy.
    boolean returned =
        !isSilent(last) && last.report.getDisksList().stream().allMatch(PoolDisk::hasDurableLsn);
    return Optional.of(
        new RecordedDisks(
            last.instance,
            last.report.getSequence(),
            last.report.getStopped(),
            disks,
            returned ? List.of() : old.claimants(),
            Optional.empty()));
  }
}
