package io.ashlar.controller.placement.space;

import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.placement.PlacementRules;
import io.ashlar.controller.placement.SpacePolicy;
import io.ashlar.controller.state.SourceLink;
import io.ashlar.controller.state.TrashEntry;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Shares the available space among all missing replicas: least redundant volumes first, then the
 * smallest. A replica that fits nowhere takes nothing, so it does not starve the others. Volumes
 * with no replica to copy from are left out. Linked clones come after their sources, and follow
 * them. The trash gets no share, and its space counts as available. Immutable.
 */
public final class RebuildPlan {
  /** Whether a missing replica can be built. */
  public enum Outcome {
    FITS,
    /** An eligible node exists, but none has the space. */
    NO_SPACE,
    /**
     * Every node has a replica, is out of service, breaks a rule or is at its provisioning limit.
     */
    NO_NODE
  }

  private record Demand(VolumeRecord volume, int rank, long bytes, List<NodeId> holders) {}

  private record Site(Target target, long bytes) {}

  private record Grant(int rank, PoolId pool, long bytes) {}

  /** A pool that takes replicas, with what the plan has left of it. */
  private static final class Target {
    final NodeStatus node;
    final PoolId pool;
    final int position;

    /** The sets that are sorted by its available space. */
    final List<SortedSet<Target>> listedIn = new ArrayList<>();

    long availableBytes;
    long provisionableBytes;

    Target(Account account, long trashBytes, SpacePolicy policy, int position) {
      this.position = position;
      node = account.node().node();
      pool = account.id();
      availableBytes =
          account.freeAfter(Claim.Kind.COPY) + trashBytes - policy.marginBytes(account.pool());
      provisionableBytes = policy.headroomBytes(account.node());
    }
  }

  private static final Comparator<Target> ROOMIEST_FIRST =
      (one, other) ->
          one.availableBytes == other.availableBytes
              ? Integer.compare(one.position, other.position)
              : Long.compare(other.availableBytes, one.availableBytes);

  private final Ledger ledger;
  private final List<Target> targets = new ArrayList<>();
  private final Map<PlacementRules, Map<String, SortedSet<Target>>> eligible = new HashMap<>();
  private final List<Grant> grants = new ArrayList<>();
  private final Map<VolumeId, Outcome> outcomes = new LinkedHashMap<>();
  private final SortedMap<PoolId, Long> missingBytes =
      new TreeMap<>(Comparator.comparing(PoolId::node).thenComparing(PoolId::diskClass));
  private boolean estimated;

  /** The nodes of each volume that misses replicas, with the planned ones. */
  private final Map<VolumeId, List<NodeId>> holdersByVolume = new HashMap<>();

  /** For the replicas that are missing now, or on unreachable or draining nodes. */
  public static RebuildPlan of(Ledger ledger) {
    return without(ledger, Set.of());
  }

  /** The same if these nodes were lost too. */
  public static RebuildPlan without(Ledger ledger, Set<NodeId> lost) {
    return new RebuildPlan(ledger, ledger.volumes(), lost);
  }

  RebuildPlan(Ledger ledger, Collection<VolumeRecord> volumes, Set<NodeId> lost) {
    this.ledger = ledger;
    for (Account account : ledger.accounts()) {
      if (account.node().node().inService() && !lost.contains(account.node().id())) {
        targets.add(
            new Target(account, ledger.trashBytes(account), ledger.policy(), targets.size()));
      }
    }
    List<Demand> unplaced = new ArrayList<>();
    for (Demand demand : demands(volumes, lost)) {
      Optional<Site> site = site(demand, true);
      if (site.isPresent()) {
        take(demand, site.get());
        grants.add(new Grant(demand.rank(), site.get().target.pool, site.get().bytes));
        outcomes.putIfAbsent(demand.volume().id(), Outcome.FITS);
      } else {
        unplaced.add(demand);
      }
    }
    unplaced.forEach(this::overdraw);
  }

  private List<Demand> demands(Collection<VolumeRecord> volumes, Set<NodeId> lost) {
    List<Demand> demands = new ArrayList<>();
    for (VolumeRecord volume : volumes) {
      Redundancy left = Redundancy.of(ledger, volume, lost);
      if (volume.exists()
          && !TrashEntry.yields(volume)
          && left.inSync() > 0
          && left.missing() > 0) {
        List<NodeId> holders = new ArrayList<>(left.staying()); // shared by the volume's demands
        holdersByVolume.put(volume.id(), holders);
        for (int index = 0; index < left.missing(); index++) {
          demands.add(
              new Demand(volume, left.rank() + index, ledger.footprint(volume).bytes(), holders));
        }
      }
    }
    demands.sort(
        Comparator.<Demand>comparingInt(it ->
                SourceLink.isKept(it.volume())
                    ? it.volume().source().orElseThrow().origins().size()
                    : 0)
            .thenComparingInt(Demand::rank)
            .thenComparingLong(Demand::bytes)
            .thenComparing(it -> it.volume().id().value()));
    return demands;
  }

  private Optional<Site> site(Demand demand, boolean mustFit) {
    VolumeRecord volume = demand.volume();
    if (SourceLink.isKept(volume)) {
      List<NodeId> beside =
          holdersByVolume.getOrDefault(
              volume.source().orElseThrow().volume(), ledger.linkSites(volume));
      Optional<Target> linked =
          best(
              demand,
              ledger.rules(volume),
              mustFit ? demand.bytes() : Long.MIN_VALUE,
              beside::contains);
      if (linked.isPresent()) {
        return Optional.of(new Site(linked.get(), demand.bytes()));
      }
    }
    long bytes = ledger.ofFullCopy(volume).bytes();
    return best(demand, mustFit ? bytes : Long.MIN_VALUE).map(it -> new Site(it, bytes));
  }

  private Optional<Target> best(Demand demand, long availableMin) {
    PlacementRules rules = ledger.rules(demand.volume());
    Optional<Target> best = best(demand, rules, availableMin, _ -> true);
    return best.isPresent() || !demand.volume().changesClass()
        ? best
        : Ledger.classesFor(demand.volume(), rules.diskClass()).stream()
            .flatMap(other -> best(demand, rules.inClass(other), availableMin, _ -> true).stream())
            .findFirst();
  }

  /** Like placement, it prefers the failure domain with the fewest replicas of the volume. */
  private Optional<Target> best(
      Demand demand, PlacementRules rules, long availableMin, Predicate<NodeId> among) {
    VolumeRecord volume = demand.volume();
    List<NodeId> taken = new ArrayList<>(demand.holders());
    volume.replicas().forEach(member -> taken.add(member.node()));
    List<String> domains =
        demand.holders().stream()
            .flatMap(it -> ledger.node(it).stream())
            .map(rules::domain)
            .toList();
    Target best = null;
    int bestCrowding = Integer.MAX_VALUE;
    for (Map.Entry<String, SortedSet<Target>> domain :
        eligible.computeIfAbsent(rules, this::allowedBy).entrySet()) {
      int crowding = Collections.frequency(domains, domain.getKey());
      if (crowding > bestCrowding) {
        continue;
      }
      for (Target target : domain.getValue()) {
        if (target.availableBytes < availableMin
            || (crowding == bestCrowding && target.availableBytes <= best.availableBytes)) {
          break;
        }
        if (target.provisionableBytes >= volume.spec().sizeBytes()
            && !taken.contains(target.node.id())
            && among.test(target.node.id())) {
          best = target;
          bestCrowding = crowding;
        }
      }
    }
    return Optional.ofNullable(best);
  }

  /** By failure domain. */
  private Map<String, SortedSet<Target>> allowedBy(PlacementRules rules) {
    Map<String, SortedSet<Target>> domains = new TreeMap<>();
    for (Target target : targets) {
      if (target.pool.diskClass().equals(rules.diskClass())
          && rules.violation(target.node).isEmpty()) {
        SortedSet<Target> domain =
            domains.computeIfAbsent(rules.domain(target.node), _ -> new TreeSet<>(ROOMIEST_FIRST));
        domain.add(target);
        target.listedIn.add(domain);
      }
    }
    return domains;
  }

  private static void take(Demand demand, Site site) {
    Target target = site.target;
    target.listedIn.forEach(it -> it.remove(target));
    target.availableBytes -= site.bytes;
    target.listedIn.forEach(it -> it.add(target));
    target.provisionableBytes -= demand.volume().spec().sizeBytes();
    demand.holders().add(target.node.id());
  }

  /** Books a replica that does not fit where it would go, to learn how much that node lacks. */
  private void overdraw(Demand demand) {
    Optional<Site> site = site(demand, false);
    if (site.isPresent()) {
      take(demand, site.get());
      missingBytes.put(site.get().target.pool, -site.get().target.availableBytes);
      estimated |= !ledger.footprint(demand.volume()).reported();
    }
    outcomes.merge(
        demand.volume().id(),
        site.isPresent() ? Outcome.NO_SPACE : Outcome.NO_NODE,
        (before, now) -> before == Outcome.FITS ? now : before);
  }

  /** Of every volume that misses a replica: the first obstacle that its rebuild meets. */
  public Map<VolumeId, Outcome> outcomes() {
    return Collections.unmodifiableMap(outcomes);
  }

  public long count(Outcome outcome) {
    return outcomes.values().stream().filter(outcome::equals).count();
  }

  /** The further free space with which every replica that has an eligible node fits. */
  public SortedMap<PoolId, Long> missingBytesByPool() {
    return Collections.unmodifiableSortedMap(missingBytes);
  }

  /** The same over all classes of each node. */
  public SortedMap<NodeId, Long> missingBytesByNode() {
    SortedMap<NodeId, Long> byNode = new TreeMap<>();
    missingBytes.forEach((pool, bytes) -> byNode.merge(pool.node(), bytes, Long::sum));
    return byNode;
  }

  public long missingBytes() {
    return missingBytes.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Whether the missing space includes upper bounds for volumes of unknown size. */
  public boolean isEstimated() {
    return estimated;
  }

  /** What the replicas that fit will copy. */
  public long copyBytes() {
    return grants.stream().mapToLong(Grant::bytes).sum();
  }

  /** The space that goes to volumes with fewer replicas than this. */
  Map<PoolId, Long> reservedBelow(int rank) {
    Map<PoolId, Long> reserved = new HashMap<>();
    for (Grant grant : grants) {
      if (grant.rank() < rank) {
        reserved.merge(grant.pool(), grant.bytes(), Long::sum);
      }
    }
    return reserved;
  }
}
