package io.ashlar.controller.placement;

import io.ashlar.controller.placement.Move.Reason;
import io.ashlar.controller.state.MemberGroup;
import io.ashlar.controller.state.MemberGroup.Relation;
import io.ashlar.controller.state.PoolState;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeParameter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds a move that improves the placement of a volume, into the disk class of the candidates.
 * Pure.
 *
 * <p>Every move lowers one of (rule violations, replicas in another class, data in nearly full
 * pools, volumes without their local replica, replica pairs that share a node or a domain, replicas
 * beside the only API server, sum of squared replica counts of the nodes) and raises none before
 * it, so moves converge. The single replicas of an application's members count as replicas of one
 * volume, and a member whose volumes are on different nodes counts as such a pair.
 */
public final class MovePlanner {
  /** Nodes are balanced while their replica counts differ by less than either threshold. */
  private static final int LOAD_GAP_MIN = 4;

  private static final int LOAD_GAP_PERCENT = 20;

  /** A shared node counts for more than any number of shared domains. */
  private static final long SHARED_NODE = 1 << 20;

  /** A node shared with a member of another pool. It does not outrank data locality. */
  private static final long SHARED_WITH_POOL = 1 << 14;

  /** Two volumes of one member on different nodes, which counts for more than shared domains. */
  private static final long SPLIT_MEMBER = 1 << 9;

  private final Placement placement;
  private final Map<NodeId, Candidate> nodes = new HashMap<>();
  private final Function<NodeId, Duration> stableFor;
  private final Optional<NodeId> soleApiServer;
  private Function<VolumeRecord, List<VolumeRecord>> siblings = _ -> List.of();

  /** Another replica of the volume, or one of its application. */
  private record Neighbour(NodeId node, Relation relation) {}

  /**
   * @param crowding change in the number of replica pairs that share a failure domain
   */
  private record Option(Candidate from, Candidate to, long crowding) {
    boolean changesNode() {
      return !from.id().equals(to.id());
    }

    int loadGap() {
      return from.copies() - to.copies();
    }
  }

  /**
   * @param stableFor how long a node has been in service and unchanged
   */
  public MovePlanner(
      Placement placement, List<Candidate> candidates, Function<NodeId, Duration> stableFor) {
    this.placement = placement;
    this.stableFor = stableFor;
    this.soleApiServer = SoleApiServer.among(candidates);
    candidates.forEach(it -> nodes.put(it.id(), it));
  }

  /** Keeps each volume apart from the other members of its application. */
  public MovePlanner apartFrom(Function<VolumeRecord, List<VolumeRecord>> members) {
    siblings = members;
    return this;
  }

  /** Describes a replica that breaks the volume's rules, if there is one. */
  public Optional<String> violation(VolumeRecord volume) {
    PlacementRules rules = PlacementRules.of(volume.spec());
    for (Member member : volume.membership().members()) {
      Optional<String> why =
          Optional.ofNullable(nodes.get(member.node())).flatMap(it -> rules.violation(it.node()));
      if (why.isPresent()) {
        return Optional.of(member.node() + " " + why.get());
      }
    }
    return Optional.empty();
  }

  /** Whether two replicas are in one failure domain. Only then can a move spread them. */
  public boolean sharesDomain(VolumeRecord volume) {
    PlacementRules rules = PlacementRules.of(volume.spec());
    List<Neighbour> taken = siblingReplicas(volume);
    if (!taken.isEmpty()) {
      return volume.replicas().stream()
          .anyMatch(it ->
              nodes.containsKey(it.node()) && crowding(rules, taken, nodes.get(it.node())) > 0);
    }
    List<String> domains =
        volume.replicas().stream()
            .map(it -> nodes.get(it.node()))
            .filter(Objects::nonNull)
            .map(it -> rules.domain(it.node()))
            .toList();
    return Set.copyOf(domains).size() < domains.size();
  }

  /** Whether a replica should follow the attachment, and has not yet. */
  public static boolean lacksLocalReplica(VolumeRecord volume) {
    return followsPod(volume)
        && volume
            .membership()
            .attachment()
            .filter(at -> volume.membership().memberOn(at.node()).isEmpty())
            .isPresent();
  }

  private static boolean followsPod(VolumeRecord volume) {
    return VolumeParameter.AUTOMATIC_DATA_LOCALITY.isTrueIn(volume.spec().settings());
  }

  /** Whether all nodes with a replica have been stable for the reason's delay. */
  public boolean isDue(VolumeRecord volume, Reason reason) {
    return volume.replicas().stream().allMatch(it -> isStable(it.node(), reason));
  }

  private boolean isStable(NodeId node, Reason reason) {
    return nodes.containsKey(node) && stableFor.apply(node).compareTo(reason.delay()) >= 0;
  }

  /** For a replica that takes this much space on any node. */
  public Optional<Move> plan(VolumeRecord volume, Reason reason, long replicaBytes) {
    return plan(volume, reason, _ -> Optional.of(replicaBytes));
  }

  /** Plans to move a replica of known size out of a filling pool. */
  public Optional<Move> planForSpace(VolumeRecord volume, NodeId source, long replicaBytes) {
    return plan(
        volume,
        Reason.SPACE,
        from -> Optional.of(replicaBytes).filter(_ -> from.id().equals(source)));
  }

  /**
   * @param bytesOn the size of the replica on a node; empty if that replica must stay
   */
  private Optional<Move> plan(
      VolumeRecord volume, Reason reason, Function<Candidate, Optional<Long>> bytesOn) {
    if (!isDue(volume, reason)) {
      return Optional.empty();
    }
    Set<NodeId> holders = volume.replicas().stream().map(Member::node).collect(Collectors.toSet());
    PlacementRequest request = PlacementRequest.more(1, volume.spec(), holders, Set.of());
    List<Neighbour> taken = siblingReplicas(volume);
    return holders.stream()
        .map(nodes::get)
        .filter(from -> mayLeave(volume, request.rules(), from, reason))
        .flatMap(from -> options(request, from, taken))
        .filter(it -> holders.size() > 1 || !it.to().node().mayHaveStandInPool())
        .filter(it -> improves(volume, it, reason) && isStable(it.to().id(), reason))
        .filter(it -> placement.rejection(requestFor(request, it, reason), it.to()).isEmpty())
        .filter(it ->
            bytesOn.apply(it.from()).filter(bytes -> fits(bytes, it.to(), reason)).isPresent())
        .min(
            Comparator.comparing(Option::changesNode)
                .thenComparingLong(Option::crowding)
                .thenComparing(it -> !taken.isEmpty() && !volume.usedBy(it.to().id()))
                .thenComparing(it -> isSoleApiServer(it.to()))
                .thenComparingInt(it -> -it.loadGap())
                .thenComparing(it -> it.from().id())
                .thenComparing(it -> it.to().id()))
        .map(it ->
            new Move(
                reason,
                it.from().id(),
                new Placement.Chosen(it.to().id(), it.to().pool().orElseThrow().name())));
  }

  /** A change of class may stay on its node, which needs no spare one and keeps the data local. */
  private static PlacementRequest requestFor(
      PlacementRequest request, Option option, Reason reason) {
    return reason == Reason.CLASS && !option.changesNode()
        ? new PlacementRequest(
            1, request.sizeBytes(), Set.of(), Set.of(), List.of(), request.rules())
        : request;
  }

  private List<Neighbour> siblingReplicas(VolumeRecord volume) {
    List<Neighbour> replicas = new ArrayList<>();
    for (VolumeRecord sibling : siblings.apply(volume)) {
      Relation relation = MemberGroup.relation(volume.spec(), sibling.spec());
      sibling.replicas().forEach(it -> replicas.add(new Neighbour(it.node(), relation)));
    }
    return replicas;
  }

  /**
   * @param taken the replicas of the other volumes of the volume's application
   */
  private Stream<Option> options(PlacementRequest request, Candidate from, List<Neighbour> taken) {
    List<Neighbour> others = new ArrayList<>(taken);
    for (NodeId holder : request.holders()) {
      if (!holder.equals(from.id())) {
        others.add(new Neighbour(holder, Relation.PEER));
      }
    }
    long before = crowding(request.rules(), others, from);
    return nodes.values().stream()
        .map(to -> new Option(from, to, crowding(request.rules(), others, to) - before));
  }

  private long crowding(PlacementRules rules, List<Neighbour> others, Candidate node) {
    String domain = rules.domain(node.node());
    long crowding = 0;
    for (Neighbour other : others) {
      boolean sameNode = other.node().equals(node.id());
      if (other.relation() == Relation.SAME_MEMBER) {
        crowding += sameNode ? 0 : SPLIT_MEMBER;
      } else if (sameNode) {
        crowding += other.relation() == Relation.PEER ? SHARED_NODE : SHARED_WITH_POOL;
      } else if (other.relation() == Relation.PEER
          && nodes.containsKey(other.node())
          && rules.domain(nodes.get(other.node()).node()).equals(domain)) {
        crowding++;
      }
    }
    return crowding;
  }

  /** Two members whose pods share a node part all the same. */
  private boolean isUsedBesideSibling(VolumeRecord volume, NodeId node) {
    return siblings.apply(volume).stream()
        .filter(it -> MemberGroup.relation(volume.spec(), it.spec()) == Relation.PEER)
        .anyMatch(it -> it.usedBy(node) && it.membership().memberOn(node).isPresent());
  }

  private boolean mayLeave(
      VolumeRecord volume, PlacementRules rules, Candidate from, Reason reason) {
    return switch (reason) {
      case RULES -> rules.violation(from.node()).isPresent();
      case CLASS ->
          volume
              .membership()
              .memberOn(from.id())
              .filter(it -> !it.pool().equals(rules.diskClass()))
              .isPresent();
      case SPACE -> PoolUsage.CRITICAL.isReached(from.node());
      case LOCALITY -> lacksLocalReplica(volume);
      case SPREAD -> !volume.usedBy(from.id()) || isUsedBesideSibling(volume, from.id());
      case LOAD ->
          !volume.attachedTo(from.id())
              && !volume.changesClass()
              && !followsPod(volume) // its pod may return, and pull the replica back
              && !VolumeParameter.HINT_PRIMARY
                  .in(volume.spec().settings())
                  .equals(from.id().value());
    };
  }

  private boolean improves(VolumeRecord volume, Option option, Reason reason) {
    return switch (reason) {
      case RULES, CLASS -> true;
      case SPACE -> option.crowding() <= 0 || volume.spec().copies() == 1;
      case LOCALITY -> volume.attachedTo(option.to().id()) && allowsLocality(volume, option);
      case SPREAD ->
          // Otherwise a member that follows its pod would leave its domain at each restart.
          option.crowding()
              < (followsPod(volume) && volume.spec().copies() == 1 ? -SHARED_NODE / 2 : 0);
      case LOAD -> option.crowding() <= 0 && balances(volume, option);
    };
  }

  /** A member follows its pod into another member's domain, but not onto its node. */
  private static boolean allowsLocality(VolumeRecord volume, Option option) {
    return option.crowding() <= (volume.spec().copies() == 1 ? SHARED_NODE / 2 : 0);
  }

  private boolean balances(VolumeRecord volume, Option option) {
    if (isSoleApiServer(option.to())) {
      return false;
    }
    // The pod of a detached volume may return to that node.
    if (isSoleApiServer(option.from()) && volume.membership().attachment().isPresent()) {
      return true;
    }
    return option.loadGap() >= LOAD_GAP_MIN
        && option.loadGap() * 100 >= option.from().copies() * LOAD_GAP_PERCENT
        && freeShare(option.to()) >= freeShare(option.from());
  }

  private boolean isSoleApiServer(Candidate node) {
    return soleApiServer.isPresent() && soleApiServer.get().equals(node.id());
  }

  private static double freeShare(Candidate node) {
    return node.pool().map(pool -> (double) pool.freeBytes() / pool.totalBytes()).orElse(0.0);
  }

  /** A move must not fill its target. */
  private boolean fits(long bytes, Candidate to, Reason reason) {
    PoolState target = to.pool().orElseThrow();
    return placement.space().admitsCopy(target, bytes)
        && (reason == Reason.RULES
            || reason == Reason.CLASS
            || !PoolUsage.HIGH.isReached(target, bytes));
  }
}
