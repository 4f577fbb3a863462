package io.ashlar.controller.directory.health;

import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSummary.State;
import io.ashlar.model.Attachment;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.network.LinkGraph;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the links between live nodes mean for one volume. The record does not show it, because a
 * replica beyond a failed link stays in sync until its eviction helps. Pure.
 *
 * @param connected its coordinator gets responses from every in-sync replica
 */
public record VolumeLinks(
    VolumeRecord volume, LinkGraph links, Predicate<NodeId> alive, boolean connected) {
  public static VolumeLinks of(VolumeRecord volume, Connectivity network, Predicate<NodeId> alive) {
    Optional<Attachment> attachment = volume.membership().attachment();
    return new VolumeLinks(
        volume,
        network.links(),
        alive,
        attachment.isPresent() && network.isConnected(attachment.get().node(), volume.id()));
  }

  /** Whether probes to its replicas fail, but only because they need new connections. */
  public boolean worksOnOldConnections() {
    if (!connected) {
      return false;
    }
    NodeId from = attached().orElseThrow();
    List<NodeId> suspects = inSync().stream().filter(to -> links.delaysWrites(from, to)).toList();
    return !suspects.isEmpty()
        && suspects.stream().allMatch(to -> links.failsOnlyToConnect(from, to));
  }

  private Optional<NodeId> attached() {
    return volume.membership().attachment().map(Attachment::node);
  }

  private List<NodeId> inSync() {
    return volume.membership().members().stream()
        .filter(Member::inSync)
        .map(Member::node)
        .distinct()
        .filter(alive)
        .toList();
  }

  /** How many in-sync replicas on live nodes the attached node cannot write to. */
  public int replicasBeyond() {
    if (worksOnOldConnections()) {
      return 0;
    }
    return attached()
        .map(from -> (int) inSync().stream().filter(to -> links.stallsWrites(from, to)).count())
        .orElse(0);
  }

  /** Whether writes lack replicas that are in sync and alive. */
  public boolean blockWrites() {
    int beyond = replicasBeyond();
    return beyond > 0 && inSync().size() - beyond < volume.spec().copiesToWrite();
  }

  /**
   * The nodes that pods must leave or avoid, if links block the volume on this one; otherwise
   * empty.
   *
   * @param storage the live nodes with a pool
   */
  public Set<NodeId> toAvoid(NodeId user, Set<NodeId> storage) {
    if (attached().equals(Optional.of(user))) {
      return worksOnOldConnections()
          ? Set.of()
          : links.toAvoid(user, inSync(), storage, volume.spec().copiesToWrite());
    }
    // An NFS client, or a node that forwards to the coordinator.
    boolean blocked =
        (volume.usedBy(user) || Share.of(volume).client(user).isPresent())
            && links.culprits().contains(user)
            && attached().filter(server -> links.stallsWrites(user, server)).isPresent();
    return blocked ? Set.of(user) : Set.of();
  }

  /** The report without the replicas beyond failed links. */
  public HealthReport adjust(HealthReport report) {
    int beyond = replicasBeyond();
    if (beyond == 0 || !report.state().writable()) {
      return report;
    }
    // Zero would mean that no replica is left to fail over to.
    int available = Math.max(1, report.available() - beyond);
    State state =
        blockWrites()
            ? State.BLOCKED
            : available < report.copies() ? State.DEGRADED : report.state();
    return new HealthReport(
        state,
        available,
        report.copies(),
        report.unreachable(),
        report.resyncing(),
        report.receiving(),
        report.faults());
  }
}
