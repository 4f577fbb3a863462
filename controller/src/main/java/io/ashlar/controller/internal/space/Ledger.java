package io.ashlar.controller.internal.space;

import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.placement.Candidate;
import io.ashlar.controller.placement.PlacementRules;
import io.ashlar.controller.placement.SpacePolicy;
import io.ashlar.controller.state.PoolState;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.state.internal.DataLoss;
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
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The space of every pool: what is free, and what copies under way will still take. It is derived
 * from records and node reports alone, so every controller computes the same. Immutable, except for
 * the one that {@link RunningLedger} keeps to itself.
 */
public final class Ledger {
  private final SpacePolicy policy;
  private final ReplicaSizes sizes;
  private final Map<VolumeId, Long> restoring;
  private final Map<NodeId, Tally> nodes = new LinkedHashMap<>();
  private final Map<VolumeId, VolumeRecord> volumes = new LinkedHashMap<>();
  private final Map<VolumeId, VolumeRecord> deleting = new HashMap<>();
  private final Map<VolumeId, VolumeId> sourcesOfClones = new LinkedHashMap<>();
  private final Map<VolumeId, Footprint> footprints = new HashMap<>();
  private final Map<VolumeId, PlacementRules> rules = new ConcurrentHashMap<>();
  private final Map<NodeId, Account> accounts = new LinkedHashMap<>();

  /** The running totals of one node. */
  private static final class Tally {
    final List<Claim> claims = new ArrayList<>();
    NodeStatus status;
    long usedBytes;
    long provisionedBytes;
    int copies;
    long committedBytes;

    Tally(NodeStatus status) {
      report(status);
    }

    void report(NodeStatus now) {
      status = now;
      usedBytes =
          candidate().pool().map(it -> it.totalBytes() - it.freeBytes()).orElse(Long.MAX_VALUE);
    }

    Candidate candidate() {
      return new Candidate(status, provisionedBytes, copies);
    }
  }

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
    this.restoring = restoring;
    nodes.forEach(node -> this.nodes.put(node.id(), new Tally(node)));
    volumes.forEach(this::store);
    volumes.forEach(this::enter);
    this.nodes.values().forEach(this::settle);
  }

  /**
   * Replaces the entries of some volumes.
   *
   * @param changed with no record if the volume is gone
   * @param statuses for the nodes concerned. A replica's newer size lowers its claim, so it must
   *     not meet a pool's older free space.
   */
  void post(
      Map<VolumeId, Optional<VolumeRecord>> changed,
      Function<NodeId, Optional<NodeStatus>> statuses) {
    Map<VolumeId, Optional<VolumeRecord>> all = new LinkedHashMap<>(changed);
    sourcesOfClones.forEach(
        (clone, source) -> {
          if (changed.containsKey(source)) {
            all.putIfAbsent(clone, volume(clone));
          }
        });
    List<VolumeRecord> before = all.keySet().stream().flatMap(id -> remove(id).stream()).toList();
    List<VolumeRecord> after = all.values().stream().flatMap(Optional::stream).toList();
    after.forEach(this::store);
    after.forEach(this::enter);
    Stream.concat(before.stream(), after.stream())
        .flatMap(it -> it.replicas().stream())
        .map(Member::node)
        .distinct()
        .filter(nodes::containsKey)
        .forEach(
            node -> {
              statuses.apply(node).ifPresent(nodes.get(node)::report);
              settle(nodes.get(node));
            });
  }

  /** Precedes {@link #enter} of any volume, since a clone is measured by its source. */
  private void store(VolumeRecord volume) {
    if (volume.operations().deleting().isPresent()) {
      deleting.put(volume.id(), volume);
    } else {
      volumes.put(volume.id(), volume);
      if (volume.needsSource()) {
        sourcesOfClones.put(volume.id(), volume.source().orElseThrow().volume());
      }
    }
  }

  /** A volume that is being deleted still counts as provisioned, but claims nothing. */
  private void enter(VolumeRecord volume) {
    Optional<Footprint> footprint =
        volume.operations().deleting().isPresent()
            ? Optional.empty()
            : Optional.of(measure(volume));
    footprint.ifPresent(it -> footprints.put(volume.id(), it));
    for (Member member : volume.replicas()) {
      Tally node = nodes.get(member.node());
      if (node != null) {
        node.provisionedBytes += volume.spec().sizeBytes();
        node.copies++;
        if (footprint.isPresent() && member.state() != ReplicaState.FAILED) {
          copyClaim(volume, member, footprint.get()).ifPresent(node.claims::add);
          fillClaim(volume, member, footprint.get(), restoring).ifPresent(node.claims::add);
          node.committedBytes += committedBytes(volume, footprint.get());
        }
      }
    }
  }

  /** The replicas of a lost volume are gone or have no source, so they will not fill. */
  private static long committedBytes(VolumeRecord volume, Footprint footprint) {
    return DataLoss.of(volume).replicas().isEmpty() ? footprint.atLeastBytes() : 0;
  }

  /** Undoes {@link #store} and {@link #enter}. */
  private Optional<VolumeRecord> remove(VolumeId id) {
    VolumeRecord volume = volumes.containsKey(id) ? volumes.remove(id) : deleting.remove(id);
    if (volume == null) {
      return Optional.empty();
    }
    Footprint footprint = footprints.remove(id);
    sourcesOfClones.remove(id);
    rules.remove(id);
    for (Member member : volume.replicas()) {
      Tally node = nodes.get(member.node());
      if (node != null) {
        node.provisionedBytes -= volume.spec().sizeBytes();
        node.copies--;
        if (footprint != null && member.state() != ReplicaState.FAILED) {
          node.claims.removeIf(claim -> claim.volume().id().equals(id));
          node.committedBytes -= committedBytes(volume, footprint);
        }
      }
    }
    return Optional.of(volume);
  }

  private void settle(Tally tally) {
    Candidate node = tally.candidate();
    node.pool()
        .ifPresentOrElse(
            pool ->
                accounts.put(
                    node.id(),
                    new Account(node, pool, List.copyOf(tally.claims), tally.committedBytes)),
            () -> accounts.remove(node.id()));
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
    Tally tally = nodes.get(node);
    return tally == null ? Long.MAX_VALUE : tally.usedBytes;
  }

  /**
   * In-sync replicas claim too: a clone is in sync before it is filled, and a record can call a
   * copy complete before its node reports the space that it took.
   */
  private Optional<Claim> copyClaim(VolumeRecord volume, Member member, Footprint footprint) {
    if (!DataLoss.of(volume).replicas().isEmpty()) {
      return Optional.empty(); // a copy without a source must not hold space that others need
    }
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
    return projected(nodes.keySet(), kind, reserved);
  }

  /** The same for some of the ledger's nodes. */
  List<Candidate> projected(Collection<NodeId> among, Claim.Kind kind, Map<NodeId, Long> reserved) {
    List<Candidate> all = new ArrayList<>();
    for (NodeId node : among) {
      Account account = accounts.get(node);
      all.add(
          account == null
              ? nodes.get(node).candidate()
              : withFree(account, account.freeAfter(kind) - reserved.getOrDefault(node, 0L)));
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
    return Optional.ofNullable(nodes.get(node)).map(it -> it.status);
  }
}
