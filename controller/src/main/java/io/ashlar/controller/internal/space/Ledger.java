package io.ashlar.controller.internal.space;

import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.placement.Candidate;
import io.ashlar.controller.placement.Candidates;
import io.ashlar.controller.placement.PlacementRules;
import io.ashlar.controller.placement.SpacePolicy;
import io.ashlar.controller.state.PoolState;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.VolumeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The space of every pool: what is free, and what copies under way will still take. It is derived
 * from records and node reports alone, so every controller computes the same. Immutable.
 */
public final class Ledger {
  private final SpacePolicy policy;
  private final ReplicaSizes sizes;
  private final List<Candidate> candidates;
  private final Map<NodeId, Candidate> nodes = new HashMap<>();
  private final Map<VolumeId, VolumeRecord> volumes = new LinkedHashMap<>();
  private final Map<VolumeId, Footprint> footprints = new HashMap<>();
  private final Map<VolumeId, PlacementRules> rules = new ConcurrentHashMap<>();
  private final Map<NodeId, Account> accounts = new LinkedHashMap<>();

  /**
   * @param restoring the bytes that running restores have yet to write, where known
   */
  public Ledger(
      SpacePolicy policy,
      List<NodeStatus> nodes,
      List<VolumeRecord> volumes,
      ReplicaSizes sizes,
      Map<VolumeId, Long> restoring) {
    this.policy = policy;
    this.sizes = sizes;
    candidates = Candidates.of(nodes, volumes);
    candidates.forEach(node -> this.nodes.put(node.id(), node));
    volumes.stream()
        .filter(volume -> volume.operations().deleting().isEmpty())
        .forEach(volume -> this.volumes.put(volume.id(), volume));
    Map<NodeId, List<Claim>> claims = new HashMap<>();
    Map<NodeId, Long> committed = new HashMap<>();
    for (VolumeRecord volume : this.volumes.values()) {
      Footprint footprint = measure(volume);
      footprints.put(volume.id(), footprint);
      for (Member member : volume.replicas()) {
        if (member.state() != ReplicaState.FAILED) {
          List<Claim> onNode = claims.computeIfAbsent(member.node(), _ -> new ArrayList<>());
          copyClaim(volume, member, footprint).ifPresent(onNode::add);
          fillClaim(volume, member, footprint, restoring).ifPresent(onNode::add);
          committed.merge(member.node(), footprint.atLeastBytes(), Long::sum);
        }
      }
    }
    for (Candidate node : candidates) {
      List<Claim> onNode = claims.getOrDefault(node.id(), List.of());
      long bytes = committed.getOrDefault(node.id(), 0L);
      node.pool().ifPresent(it -> accounts.put(node.id(), new Account(node, it, onNode, bytes)));
    }
  }

  private Footprint measure(VolumeRecord volume) {
    Footprint own = Footprint.of(volume, sizes, this::usedBytes);
    return volume
        .source()
        .filter(source -> source.needed() && volumes.containsKey(source.volume()))
        .map(source -> ofClone(volumes.get(source.volume()), source.direct()))
        .map(filled -> own.reported() ? own.orLarger(filled) : filled)
        .orElse(own);
  }

  private long usedBytes(NodeId node) {
    return Optional.ofNullable(nodes.get(node))
        .flatMap(Candidate::pool)
        .map(pool -> pool.totalBytes() - pool.freeBytes())
        .orElse(Long.MAX_VALUE);
  }

  /**
   * In-sync replicas claim too: a clone is in sync before it is filled, and a record can call a
   * copy complete before its node reports the space that it took.
   */
  private Optional<Claim> copyClaim(VolumeRecord volume, Member member, Footprint footprint) {
    Optional<Long> held = sizes.of(member.node(), volume.id()).map(ReplicaSizes.Size::atMostBytes);
    boolean wasCopied = member.joinAttempt() != 0 && footprint.reported();
    if (member.inSync() && held.isEmpty() && !volume.needsSource() && !wasCopied) {
      return Optional.empty();
    }
    // The report of an empty replica may still be that of a deleted predecessor.
    boolean empty = member.state() == ReplicaState.EMPTY;
    long heldBytes = empty ? 0 : held.orElse(0L);
    long pending = Math.max(0, footprint.bytes() - heldBytes);
    boolean measured = footprint.reported() && (empty || held.isPresent());
    return member.inSync() && pending == 0
        ? Optional.empty()
        : Optional.of(new Claim(Claim.Kind.COPY, volume, member, pending, heldBytes, measured));
  }

  /** A restore or an import writes while its volume is attached. */
  private static Optional<Claim> fillClaim(
      VolumeRecord volume, Member member, Footprint footprint, Map<VolumeId, Long> restoring) {
    if (volume.membership().attachment().isEmpty() || RestoreChanges.active(volume).isEmpty()) {
      return Optional.empty();
    }
    Long remaining = restoring.get(volume.id());
    long unwritten = Math.max(0, volume.spec().sizeBytes() - footprint.atLeastBytes());
    return Optional.of(
        remaining == null
            ? new Claim(Claim.Kind.UNSIZED, volume, member, unwritten, 0, false)
            : new Claim(Claim.Kind.RESTORE, volume, member, remaining, 0, true));
  }

  public Footprint footprint(VolumeRecord volume) {
    Footprint known = footprints.get(volume.id());
    return known == null ? measure(volume) : known;
  }

  /**
   * What each replica of a clone of this volume takes.
   *
   * @param direct the clone is of the current content, not of an older snapshot
   */
  public Footprint ofClone(VolumeRecord source, boolean direct) {
    return Footprint.of(source, sizes, this::usedBytes).cloned(source, direct, sizes);
  }

  /**
   * The nodes with the free space that remains once the claims up to this kind are met.
   *
   * @param reserved further bytes to deduct, by node
   */
  List<Candidate> projected(Claim.Kind kind, Map<NodeId, Long> reserved) {
    List<Candidate> all = new ArrayList<>();
    for (Candidate node : candidates) {
      Account account = accounts.get(node.id());
      all.add(
          account == null
              ? node
              : withFree(account, account.freeAfter(kind) - reserved.getOrDefault(node.id(), 0L)));
    }
    return all;
  }

  private static Candidate withFree(Account account, long freeBytes) {
    Candidate node = account.node();
    NodeStatus status = node.node();
    PoolState pool =
        new PoolState(
            account.pool().name(), account.pool().totalBytes(), Math.max(0, freeBytes), false);
    return new Candidate(
        new NodeStatus(
            status.record().withPools(List.of(pool)), status.reachable(), status.labels()),
        node.provisionedBytes(),
        node.copies());
  }

  /** Parsed once for each volume, since a forecast asks several times. */
  PlacementRules rules(VolumeRecord volume) {
    return rules.computeIfAbsent(volume.id(), _ -> PlacementRules.of(volume.spec()));
  }

  SpacePolicy policy() {
    return policy;
  }

  /** Those that are not being deleted. */
  Collection<VolumeRecord> volumes() {
    return volumes.values();
  }

  public Optional<VolumeRecord> volume(VolumeId id) {
    return Optional.ofNullable(volumes.get(id));
  }

  /** Of the nodes with a working pool. */
  Collection<Account> accounts() {
    return accounts.values();
  }

  /** Empty if the node is unreachable or has no working pool. */
  Optional<Account> live(NodeId node) {
    return Optional.ofNullable(accounts.get(node)).filter(it -> it.node().node().reachable());
  }

  public Optional<NodeStatus> node(NodeId node) {
    return Optional.ofNullable(nodes.get(node)).map(Candidate::node);
  }
}
