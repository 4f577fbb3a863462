package io.ashlar.controller.directory.disks;

import io.ashlar.control.v1.AdoptRequest;
import io.ashlar.control.v1.NodeDiskReport;
import io.ashlar.controller.platform.orchestrator.PoolClaims;
import io.ashlar.controller.platform.orchestrator.PoolClaims.Claim;
import io.ashlar.controller.state.RecordedDisks;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells which pools outlive their node because their only disk is a pool claim. Reads caches, and
 * does not block. Thread-safe.
 */
public final class ClaimedPools {
  /** A claim, and the disk that a node's record places in it. */
  public record Backed(Claim claim, RecordedDisks.Disk disk) {}

  private final DiskRegistry registry;
  private final Optional<PoolClaims> port;

  public ClaimedPools(DiskRegistry registry, Optional<PoolClaims> port) {
    this.registry = registry;
    this.port = port;
  }

  public List<Claim> all() {
    return port.map(PoolClaims::all).orElse(List.of());
  }

  public Map<NodeId, String> assignments() {
    return port.map(PoolClaims::assignments).orElse(Map.of());
  }

  /** The PersistentVolume of the claim in a node's report, or an empty text. */
  public String volumeOf(NodeDiskReport report) {
    String name = report.getClaim().getName();
    return name.isEmpty()
        ? ""
        : all().stream()
            .filter(it -> it.name().equals(name))
            .map(Claim::volume)
            .findAny()
            .orElse("");
  }

  /**
   * Whether nothing but its first format can have written to the disk of the reported claim.
   *
   * @param nodes all that have a record
   */
  public boolean isNew(NodeDiskReport report, List<NodeId> nodes) {
    String name = report.getClaim().getName();
    return all().stream()
            .anyMatch(it -> it.name().equals(name) && it.provisionedEmpty() && !it.deleting())
        && nodes.stream().noneMatch(it -> owns(it, name));
  }

  /** The node that has been assigned the claim with this node's pool. */
  public Optional<NodeId> successorOf(NodeId node) {
    Optional<Backed> backed = portable(node);
    if (backed.isEmpty()) {
      return Optional.empty();
    }
    for (Map.Entry<NodeId, String> each : assignments().entrySet()) {
      if (!each.getKey().equals(node) && each.getValue().equals(backed.get().claim.name())) {
        return Optional.of(each.getKey());
      }
    }
    return Optional.empty();
  }

  /** The node's disk in a claim that is not being deleted. */
  public Optional<Backed> of(NodeId node) {
    return registry.of(node).disks().stream()
        .filter(disk -> !disk.claimVolume().isEmpty())
        .flatMap(disk ->
            all().stream()
                .filter(it -> it.volume().equals(disk.claimVolume()) && !it.deleting())
                .map(it -> new Backed(it, disk)))
        .findFirst();
  }

  /** The node's disk, if another node can take over its whole pool with it. */
  public Optional<Backed> portable(NodeId node) {
    return of(node).filter(it -> it.claim.portable() && isWholePool(node, it.disk));
  }

  /** The record learns of a second disk a moment after the report. */
  private boolean isWholePool(NodeId node, RecordedDisks.Disk disk) {
    return registry.of(node).in(disk.pool()).size() == 1
        && registry.lastReport(node).stream()
            .flatMap(it -> it.getDisksList().stream())
            .noneMatch(it -> it.getPool().equals(disk.pool()) && it.getId() != disk.id());
  }

  /** Whether the replica's disk follows to the node that replaces its own. */
  public boolean follows(Member member) {
    return portable(member.node()).filter(it -> it.disk.pool().equals(member.pool())).isPresent();
  }

  /** Whether the node's record places one of its disks in the claim. */
  public boolean owns(NodeId node, String claim) {
    return of(node).filter(it -> it.claim.name().equals(claim)).isPresent();
  }

  public boolean isAssigned(Claim claim, NodeId node) {
    return claim.name().equals(assignments().get(node));
  }

  /**
   * The pool that a new machine inherits with an old node's name.
   *
   * @throws RefusedException until the claim is assigned to it or adopted elsewhere, since its
   *     first report would erase the evidence that an adoption needs
   */
  public Optional<AdoptRequest> inheritedBy(NodeId node) {
    Optional<Backed> backed = of(node).filter(it -> isWholePool(node, it.disk));
    if (backed.isEmpty() || isAssigned(backed.get().claim, node)) {
      return backed.map(it -> registry.of(node).request(node, it.disk.pool()).build());
    }
    throw new RefusedException(
        RefusedException.Kind.CONFLICT,
        "the former node %s has its disk in claim %s; this one can register once that disk has a"
            + " node, see 'ashlar status'",
        node,
        backed.get().claim.name());
  }
}
