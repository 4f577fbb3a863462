package io.ashlar.node.pool;

import io.ashlar.disk.DiskLabel;
import io.ashlar.model.NodeId;
import io.ashlar.model.StartRules;
import io.ashlar.model.StartRules.Directory;
import io.ashlar.model.StartRules.Disk;
import io.ashlar.model.StartRules.Row;
import io.ashlar.node.disk.NoDeviceException;
import io.ashlar.node.pool.DiskLocator.Plan;
import io.ashlar.store.DiskIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies {@link StartRules} to what the state directory and the disks of one pool say. Reads
 * labels, and writes nothing. Blocking.
 */
record StartCheck(DiskOpening.Owner owner, KnownDisks known, Path directory) {

  /** Why a node that never had a disk must leave all these paths alone, if so. */
  Optional<String> awaitsAdoption(List<Path> paths) {
    Map<Disk, Sighting> seen = classify(paths.stream().map(Sighting::at).toList());
    Row row = decide(Directory.EMPTY, seen.keySet());
    if (row.outcome() != StartRules.Outcome.JOINS_WITHOUT_DISKS) {
      return Optional.empty();
    }
    return Optional.of(row.advice(owner.node(), label(seen.get(Disk.OTHER_NODE)).node().value()));
  }

  /**
   * @param name the node that the state directory was last used by
   */
  void requireOwnDirectory(NodeId name, Plan plan) throws NoDeviceException {
    if (name.equals(owner.node())
        || known.ids().isEmpty()
        || known.ids().stream().anyMatch(plan.found()::containsKey)) {
      return;
    }
    Set<Disk> disks = EnumSet.of(Disk.MISSING);
    for (long id : known.ids()) {
      Optional<DiskLabel> there = known.lastPath(id).flatMap(it -> Sighting.at(it).label());
      if (there.filter(it -> it.identity().diskId() == id).isPresent()) {
        disks.add(Disk.OTHER_NODE);
      }
    }
    refuseIfSo(
        decide(Directory.OTHER_NODE, disks),
        "the state directory belongs to node %s, but this is node %s".formatted(name, owner.node()),
        name.value());
  }

  /** The filter may match nothing, unless it matched disks that the node still has in use. */
  void requireNoneMissing(NoDeviceException noMatch, Plan plan) throws NoDeviceException {
    List<Long> missing =
        known.roster().stream()
            .flatMap(roster -> roster.disks().stream())
            .filter(id -> !known.isAdded(id) && !plan.found().containsKey(id))
            .toList();
    refuseIfSo(
        decide(Directory.OWN, missing.isEmpty() ? Set.of() : Set.of(Disk.MISSING)),
        "%s. This node's disks %s are missing".formatted(noMatch.getMessage(), names(missing)),
        "");
  }

  /**
   * For a pool of which no disk was opened. Returns if the node needs none.
   *
   * @param failures the paths of the plan that could not be opened
   */
  void requireNoDiskNeeded(Plan plan, Map<Path, IOException> failures) throws IOException {
    List<Sighting> present = new ArrayList<>(plan.strangers());
    for (Map.Entry<Path, IOException> failure : failures.entrySet()) {
      Sighting there = Sighting.at(failure.getKey());
      if (there.label().isEmpty() || label(there).serves(owner.disk(() -> 0))) {
        throw failure.getValue(); // damaged or foreign content, and no question of identity
      }
      present.add(there);
    }
    Map<Disk, Sighting> seen = classify(present);
    Set<Disk> disks = EnumSet.of(Disk.STALE, Disk.OTHER_NODE, Disk.OTHER_CLUSTER);
    disks.retainAll(seen.keySet());
    List<String> problems = new ArrayList<>();
    List<Long> missing =
        plan.missing().keySet().stream()
            .filter(id -> known.isAdded(id) || !plan.strangers().isEmpty())
            .toList();
    if (!missing.isEmpty()) {
      disks.add(Disk.MISSING);
      problems.add(describe(missing, plan));
    }
    String other = "";
    Sighting foreign = seen.getOrDefault(Disk.OTHER_CLUSTER, seen.get(Disk.OTHER_NODE));
    if (foreign != null) {
      DiskIdentity label = label(foreign);
      other = seen.containsKey(Disk.OTHER_CLUSTER) ? label.cluster() : label.node().value();
      problems.add(
          "%s belongs to node %s (cluster %s), but this is node %s (cluster %s)"
              .formatted(
                  foreign.path(), label.node(), label.cluster(), owner.node(), owner.cluster()));
    }
    refuseIfSo(decide(Directory.OWN, disks), String.join("; ", problems), other);
    if (!failures.isEmpty()) {
      throw failures.values().iterator().next();
    }
    if (!plan.strangers().isEmpty()) {
      throw new NoDeviceException(DiskReport.describe(plan.strangers().getFirst(), plan));
    }
  }

  private static String describe(List<Long> missing, Plan plan) {
    boolean onlyBlank =
        plan.strangers().stream()
            .allMatch(it -> it.kind() == Sighting.Kind.BLANK || it.kind() == Sighting.Kind.ABSENT);
    return "this node's disks %s are missing%s: %s"
        .formatted(
            names(missing),
            onlyBlank ? ", and only blank ones were found, if any" : "",
            missing.stream().map(plan.missing()::get).collect(Collectors.joining("; ")));
  }

  /** The first disk of each kind. */
  private Map<Disk, Sighting> classify(List<Sighting> disks) {
    Map<Disk, Sighting> first = new EnumMap<>(Disk.class);
    disks.forEach(it -> first.putIfAbsent(classify(it), it));
    return first;
  }

  private Disk classify(Sighting disk) {
    if (disk.label().isEmpty()) {
      return Disk.NEW;
    }
    DiskIdentity label = label(disk);
    if (!label.cluster().equals(owner.cluster())) {
      return Disk.OTHER_CLUSTER;
    }
    if (!label.node().equals(owner.node())) {
      return Disk.OTHER_NODE;
    }
    return disk.label().get().isOlderThan(known.history().generation(label.diskId()))
        ? Disk.STALE
        : Disk.CURRENT;
  }

  private static DiskIdentity label(Sighting disk) {
    return disk.label().orElseThrow().identity();
  }

  /** The name is the controllers' to judge. */
  private static Row decide(Directory state, Set<Disk> disks) {
    return StartRules.decide(new StartRules.Facts(StartRules.Name.OWN, state, disks));
  }

  private void refuseIfSo(Row row, String problem, String other) throws NoDeviceException {
    if (row.outcome() == StartRules.Outcome.REFUSED) {
      throw new NoDeviceException(
          "%s. Nothing was changed. %s. The state directory is %s"
              .formatted(problem, row.advice(owner.node(), other), directory));
    }
  }

  private static String names(List<Long> ids) {
    return ids.stream().map(id -> NodeDisk.name(id)).collect(Collectors.joining(", "));
  }
}
