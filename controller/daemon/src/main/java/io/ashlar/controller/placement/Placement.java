package io.ashlar.controller.placement;

import io.ashlar.controller.state.PoolState;
import io.ashlar.controller.state.Scheduling;
import io.ashlar.model.ByteSizes;
import io.ashlar.model.DiskClass;
import io.ashlar.model.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Chooses distinct nodes for copies. Immutable. */
public final class Placement {
  private static final String UNREACHABLE = "unreachable";
  private static final String CUT_OFF = "cut off from the storage network, or unreliably linked";
  private static final String STALLED = "a disk hangs";
  private static final String OPENING = "is still opening its disks";

  private final SpacePolicy space;
  private final List<PlacementFilter> filters;

  /** A node and the pool on it. */
  public record Chosen(NodeId node, String pool) {}

  /** A pool that would take a copy if it had this much more free space. */
  public record Shortfall(Chosen pool, long bytes) {}

  /** What was chosen, perhaps fewer than asked, and why each other node was not. */
  public record Plan(
      List<Chosen> chosen, SortedMap<NodeId, String> rejected, List<Shortfall> shortfalls) {
    /** How many might take a copy once they are heard of again. */
    public long unreachable() {
      return rejected.values().stream()
          .filter(Set.of(UNREACHABLE, CUT_OFF, STALLED, OPENING)::contains)
          .count();
    }

    /** For messages: {@code n1: unreachable; n2: ...}. */
    public String reasons() {
      return rejected.isEmpty()
          ? "no other node is registered"
          : rejected.entrySet().stream()
              .map(entry -> entry.getKey() + ": " + entry.getValue())
              .collect(Collectors.joining("; "));
    }
  }

  public Placement(SpacePolicy space) {
    this.space = space;
    this.filters =
        List.of(
            new PlacementFilter("rules", (request, it) -> request.rules().violation(it.node())),
            new PlacementFilter("reachable", Placement::unreachable),
            new PlacementFilter("schedulable", Placement::cordoned),
            new PlacementFilter("one-copy-per-node", Placement::holdsCopy),
            new PlacementFilter("not-excluded", Placement::excluded),
            new PlacementFilter("storage", Placement::noPool),
            new PlacementFilter("durable", Placement::inMemory),
            new PlacementFilter("opened", (_, it) -> reject(it.isOpeningPool(), OPENING)),
            new PlacementFilter("over-provisioning", this::overProvisioned));
  }

  public SpacePolicy space() {
    return space;
  }

  public Plan plan(PlacementRequest request, List<Candidate> candidates) {
    return plan(request, candidates, this::noSpace, pool -> space.reservedBytes(pool) + 1);
  }

  /**
   * For replicas that data will be copied into.
   *
   * @param candidates with the free space that copies under way will leave
   * @param bytes what each replica will take
   */
  public Plan planCopy(PlacementRequest request, List<Candidate> candidates, long bytes) {
    return plan(
        request,
        candidates,
        pool -> noSpaceForCopy(pool, bytes),
        pool -> space.marginBytes(pool) + bytes);
  }

  private Plan plan(
      PlacementRequest request,
      List<Candidate> candidates,
      Function<PoolState, Optional<String>> lacksSpace,
      ToLongFunction<PoolState> neededBytes) {
    SortedMap<NodeId, String> rejected = new TreeMap<>();
    List<Candidate> passed = new ArrayList<>();
    List<Shortfall> shortfalls = new ArrayList<>();
    for (Candidate candidate : candidates) {
      Optional<String> reason = rejection(request, candidate);
      if (reason.isEmpty()) {
        PoolState pool = candidate.pool().orElseThrow();
        reason = lacksSpace.apply(pool);
        if (reason.isPresent()) {
          shortfalls.add(
              new Shortfall(
                  new Chosen(candidate.id(), pool.name()),
                  neededBytes.applyAsLong(pool) - pool.freeBytes()));
        }
      }
      reason.ifPresentOrElse(it -> rejected.put(candidate.id(), it), () -> passed.add(candidate));
    }
    return new Plan(choose(request, passed, candidates), rejected, shortfalls);
  }

  /** For any reason but free space. */
  Optional<String> rejection(PlacementRequest request, Candidate candidate) {
    return filters.stream()
        .map(filter -> filter.check().rejection(request, candidate))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<String> unreachable(PlacementRequest request, Candidate candidate) {
    return reject(!candidate.node().reachable(), UNREACHABLE)
        .or(() -> reject(candidate.node().cutOff(), CUT_OFF))
        .or(() -> reject(candidate.node().stalled(), STALLED))
        .or(() -> reject(candidate.node().lacksMemory(), "its memory budget is exceeded"));
  }

  private static Optional<String> cordoned(PlacementRequest request, Candidate candidate) {
    Scheduling scheduling = candidate.node().record().scheduling();
    return reject(scheduling != Scheduling.ACTIVE, scheduling.text());
  }

  private static Optional<String> holdsCopy(PlacementRequest request, Candidate candidate) {
    return reject(request.holders().contains(candidate.id()), "holds a copy already");
  }

  private static Optional<String> excluded(PlacementRequest request, Candidate candidate) {
    return reject(request.excluded().contains(candidate.id()), "could not make a replica");
  }

  private static Optional<String> noPool(PlacementRequest request, Candidate candidate) {
    return reject(
        candidate.pool().isEmpty(),
        "has no working pool%s",
        DiskClass.qualifier(request.rules().diskClass()));
  }

  private static Optional<String> inMemory(PlacementRequest request, Candidate candidate) {
    return reject(
        candidate.node().poolsInMemory().contains(request.rules().diskClass()),
        "its pool file is on a tmpfs");
  }

  private Optional<String> noSpaceForCopy(PoolState pool, long bytes) {
    return space.admitsCopy(pool, bytes)
        ? Optional.empty()
        : Optional.of(
            "the replica needs %s, but the pool has %s free after copies under way, and keeps %s for running volumes"
                .formatted(
                    ByteSizes.roundedUp(Math.max(1, bytes)),
                    ByteSizes.roundedUp(pool.freeBytes()),
                    ByteSizes.roundedUp(space.marginBytes(pool))));
  }

  private Optional<String> noSpace(PoolState pool) {
    return reject(
        !space.acceptsReplicas(pool),
        "pool %s has %d of %d bytes free, the reserve is %d",
        pool.name(),
        pool.freeBytes(),
        pool.totalBytes(),
        space.reservedBytes(pool));
  }

  private Optional<String> overProvisioned(PlacementRequest request, Candidate candidate) {
    long headroom = space.headroomBytes(candidate);
    return reject(
        request.sizeBytes() > headroom,
        "%d bytes may still be provisioned (limit %dx), wanted are %d",
        headroom,
        space.overProvisioning(),
        request.sizeBytes());
  }

  private static Optional<String> reject(boolean rejected, String reason, Object... arguments) {
    return rejected ? Optional.of(reason.formatted(arguments)) : Optional.empty();
  }

  /** One after the other, because each choice changes which failure domains are free. */
  private static List<Chosen> choose(
      PlacementRequest request, List<Candidate> passed, List<Candidate> all) {
    Map<String, Integer> copiesInZone = new HashMap<>();
    all.stream()
        .filter(candidate -> request.holders().contains(candidate.id()))
        .forEach(
            holder -> copiesInZone.merge(request.rules().domain(holder.node()), 1, Integer::sum));
    List<Candidate> rest = new ArrayList<>(passed);
    List<Chosen> chosen = new ArrayList<>();
    NodeId server = SoleApiServer.among(all).orElse(null);
    while (chosen.size() < request.copies() && !rest.isEmpty()) {
      // The holders of a first replica are the other members of its application.
      boolean first =
          chosen.isEmpty() && (request.holders().isEmpty() || !request.preferred().isEmpty());
      Candidate best = rest.stream().min(order(request, copiesInZone, first, server)).orElseThrow();
      rest.remove(best);
      copiesInZone.merge(request.rules().domain(best.node()), 1, Integer::sum);
      chosen.add(new Chosen(best.id(), best.pool().orElseThrow().name()));
    }
    return List.copyOf(chosen);
  }

  /**
   * Best first: local to the consumer, another domain, not filling, not the only API server, fewer
   * gibibytes queued for it, fewer replicas, more free space, name. A sole replica takes a possible
   * stand-in pool only if there is no other.
   *
   * @param server null unless one node runs the only API server
   */
  private static Comparator<Candidate> order(
      PlacementRequest request, Map<String, Integer> copiesInZone, boolean first, NodeId server) {
    Comparator<Candidate> local =
        Comparator.comparingInt(candidate -> first ? preference(request, candidate) : 0);
    Comparator<Candidate> filling =
        Comparator.comparing(candidate -> PoolUsage.FILLING.isReached(candidate.node()));
    boolean sole = first && request.copies() == 1;
    return Comparator.comparing((Candidate it) -> sole && it.node().mayHaveStandInPool())
        .thenComparing(local)
        .thenComparingInt(
            candidate -> copiesInZone.getOrDefault(request.rules().domain(candidate.node()), 0))
        .thenComparing(it -> it.node().mayHaveStandInPool())
        .thenComparing(filling)
        .thenComparing(it -> it.id().equals(server))
        .thenComparingLong(it -> it.queuedBytes() >> 30)
        .thenComparingInt(Candidate::copies)
        .thenComparing(
            Comparator.comparingLong(
                    (Candidate candidate) -> candidate.pool().orElseThrow().freeBytes())
                .reversed())
        .thenComparing(Candidate::id);
  }

  private static int preference(PlacementRequest request, Candidate candidate) {
    for (int index = 0; index < request.preferred().size(); index++) {
      Map<String, String> segments = request.preferred().get(index);
      if (candidate.node().isIn(segments)) {
        return index;
      }
    }
    return request.preferred().size();
  }
}
