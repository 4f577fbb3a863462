package io.ashlar.controller.node;

import io.ashlar.control.v1.AdoptReply;
import io.ashlar.control.v1.AdoptRequest;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.directory.disks.DiskRegistry;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.NodeRecord;
import io.ashlar.controller.state.RecordedDisks;
import io.ashlar.controller.state.RecordedDisks.DiskSet;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks a request to adopt a node's disks, and records it for {@link AdoptionReconciler}. */
public record AdoptionService(Cluster cluster) {

  /**
   * @param diskClasses the pools that have moved
   * @param refusals why each of the others has not
   */
  public record Outcome(List<String> diskClasses, List<String> refusals) {}

  /**
   * Adopts one pool after the other. Throws IN_PROGRESS until none is left that can be.
   *
   * @throws RefusedException if no pool has moved, and none can
   */
  public Outcome adopt(NodeId from, NodeId to) {
    requirePossible(from, to);
    cluster.nodes().disks().flush(from);
    Optional<RecordedDisks> disks = read(from);
    Map<String, String> reasons = new TreeMap<>();
    for (DiskSet pool : adoptable(from, disks.orElse(RecordedDisks.NONE))) {
      AdoptReply reply = begin(from, to, pool.ids().getFirst());
      if (reply.getState() != AdoptReply.State.REFUSED) {
        throw inProgress(from, to);
      }
      reasons.merge(
          pool.pool(),
          reply.getReason(),
          (one, other) -> one.equals(other) ? one : one + "; or " + other);
    }
    List<String> moved = read(to).orElse(RecordedDisks.NONE).poolsFrom(from);
    reasons.keySet().removeAll(moved);
    List<String> refusals = new ArrayList<>();
    reasons.forEach((pool, reason) -> refusals.add("class %s: %s".formatted(pool, reason)));
    if (!moved.isEmpty()) {
      return new Outcome(moved, refusals);
    }
    if (refusals.isEmpty() && cluster.nodes().isHeard(from)) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "node %s is alive: power it off, and wait until it counts as unreachable",
          from);
    }
    if (disks.isEmpty()) {
      throw new RefusedException(
          Kind.NOT_FOUND,
          "there is no node '%s'. A node is forgotten once no volume needs it, and its disks can"
              + " then be reused with 'ashlar disk add --erase'",
          from);
    }
    if (refusals.isEmpty()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "node %s has reported no disks so far, so none can be told from an"
              + " outdated copy. Start the new machine under the old node's name instead",
          from);
    }
    throw new RefusedException(Kind.WRONG_STATE, "%s", String.join("; ", refusals));
  }

  /** A node that runs keeps its present pools. */
  private List<DiskSet> adoptable(NodeId from, RecordedDisks disks) {
    List<DiskSet> pools = new ArrayList<>(disks.absentPools());
    if (!cluster.nodes().isHeard(from)) {
      pools.addAll(disks.presentPools());
    }
    return pools;
  }

  private Optional<RecordedDisks> read(NodeId node) {
    return cluster.nodes().disks().read(node).map(it -> RecordedDisks.of(it.value()));
  }

  private void requirePossible(NodeId from, NodeId to) {
    if (from.equals(to)) {
      throw new RefusedException(
          Kind.INVALID, "node %s cannot adopt its own disks: it opens them at its start", from);
    }
    if (cluster.nodes().find(to).isEmpty()) {
      throw NodeOperations.notFound(to.value());
    }
  }

  /**
   * Has the new node check a pool, and records the adoption if it passes.
   *
   * @param disk one of the pool's
   * @return DONE once it is recorded
   */
  AdoptReply begin(NodeId from, NodeId to, long disk) {
    DiskRegistry registry = cluster.nodes().disks();
    registry.flush(from);
    Optional<Versioned<NodeRecord>> node = registry.read(from);
    RecordedDisks disks = node.map(it -> RecordedDisks.of(it.value())).orElse(RecordedDisks.NONE);
    Optional<NodeId> adopter = disks.adoption().map(RecordedDisks.Adoption::node);
    if (adopter.filter(it -> !it.equals(to)).isPresent()) {
      throw new RefusedException(
          Kind.CONFLICT,
          "node %s is adopting the disks of node %s. If it is down, that ends within a minute",
          adopter.get(),
          from);
    }
    Optional<DiskSet> pool =
        adoptable(from, disks).stream().filter(it -> it.ids().contains(disk)).findFirst();
    if (adopter.isPresent() || pool.isEmpty() || registry.isInAdoption(from)) {
      return AdoptReply.getDefaultInstance();
    }
    // This controller has just started, or the node has, and may have the disks again.
    boolean hasOtherDisks =
        disks.absent().contains(pool.get())
            && disks.instance() == node.orElseThrow().value().instance();
    if (cluster.nodes().isReachable(from) && !hasOtherDisks) {
      return AdoptReply.getDefaultInstance();
    }
    AdoptReply reply = ask(node.orElseThrow().value(), to, pool.get(), /* dryRun= */ true);
    return reply.getState() != AdoptReply.State.DONE
            || registry.swap(node.orElseThrow(), disks.adopting(to, pool.get()))
        ? reply
        : AdoptReply.getDefaultInstance();
  }

  AdoptReply ask(NodeRecord from, NodeId to, DiskSet pool, boolean dryRun) {
    boolean absent = RecordedDisks.of(from).absent().contains(pool);
    // A replacement often gets the same address.
    boolean reused =
        cluster.nodes().all().stream()
            .filter(it -> !it.id().equals(from.id()) && it.reachable())
            .anyMatch(it -> it.record().replicationAddress().equals(from.replicationAddress()));
    AdoptRequest.Builder request =
        pool.request(from.id())
            .setOwnerAddress(reused || absent ? "" : from.replicationAddress())
            .setDryRun(dryRun);
    try {
      return cluster.agents().adopt(to, request.build());
    } catch (AgentException failed) {
      throw new RefusedException(Kind.UNREACHABLE, "%s", failed.getMessage());
    }
  }

  private static RefusedException inProgress(NodeId from, NodeId to) {
    return new RefusedException(
        Kind.IN_PROGRESS, "node %s is still adopting the disks of node %s", to, from);
  }
}
