package io.ashlar.controller.sim;

import io.ashlar.controller.SimController;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A volume stays in the trash until it expires, unless it is the oldest that a filling pool can
 * gain space from. Until then {@link SafetyChecks} protect its replicas like any others.
 */
final class TrashChecks {
  /** A controller acts on the pool reports of the last few rounds. */
  private static final int REPORT_ROUNDS = 3;

  private final World world;
  private final Map<VolumeId, Deleted> deleted = new LinkedHashMap<>();
  private final Map<NodeId, Long> fillingInRound = new HashMap<>();

  /** Purged claims whose users have yet to delete the snapshots. */
  private final List<ModelClaim> purged = new ArrayList<>();

  private long round;

  private static final class Deleted {
    final ModelClaim claim;
    final long firstRequestNanos;

    /** When the request was seen to have succeeded; the maximum before. */
    long confirmedNanos = Long.MAX_VALUE;

    /** The nodes that have had something to gain from it since {@link #steadySince}. */
    Set<NodeId> holders = Set.of();

    long steadySince;

    Deleted(ModelClaim claim, long firstRequestNanos) {
      this.claim = claim;
      this.firstRequestNanos = firstRequestNanos;
    }
  }

  TrashChecks(World world) {
    this.world = world;
  }

  void deleting(ModelClaim claim) {
    deleted.putIfAbsent(claim.volume.id, new Deleted(claim, world.loop.now()));
  }

  boolean contains(VolumeId volume) {
    return deleted.containsKey(volume);
  }

  /** Those whose deletion is complete. */
  List<ModelClaim> claims() {
    return deleted.values().stream()
        .map(it -> it.claim)
        .filter(it -> !world.claims.contains(it))
        .toList();
  }

  void restored(ModelClaim claim) {
    world.count("trash_restored");
    deleted.remove(claim.volume.id);
    claim.deleted = false;
    claim.changed();
    world.claims.add(claim);
  }

  /** Its data is no longer wanted. */
  void forget(ModelClaim claim) {
    deleted.remove(claim.volume.id);
    claim.volume.wanted = false;
    claim.keepDeleted = Duration.ZERO;
  }

  /** With a restored store, the operator deletes every volume that has no claim. */
  void forgetAll() {
    List.copyOf(deleted.values()).forEach(it -> forget(it.claim));
  }

  /** Has its user delete it for good. */
  void purge(ModelClaim claim) {
    forget(claim);
    purged.add(claim);
  }

  void checkRound() {
    round++;
    checkPurges();
    for (ModelClaim claim : purged) {
      if (!world.claims.contains(claim)) {
        world.claims.add(claim);
      }
    }
    purged.clear();
    for (Deleted each : deleted.values()) {
      Optional<VolumeRecord> record = world.record(each.claim.name).filter(VolumeRecord::trashed);
      record.ifPresent(_ -> each.confirmedNanos = Math.min(each.confirmedNanos, world.loop.now()));
      Set<NodeId> holders = record.map(it -> holders(it, each.claim.volume)).orElse(Set.of());
      if (!holders.equals(each.holders)) {
        each.holders = holders;
        each.steadySince = round;
      }
    }
  }

  private static Set<NodeId> holders(VolumeRecord record, Truth volume) {
    return volume.replicas.stream()
        .filter(
            it ->
                it.node.up
                    && it.bytes() > 0
                    && record.snapshots().all().isEmpty()
                    && record.membership().memberOn(it.node.id).isPresent())
        .map(it -> it.node.id)
        .collect(Collectors.toSet());
  }

  /** Also called before a replica is deleted. */
  void checkPurges() {
    world.nodes.values().stream()
        .filter(it -> isFuller(it, 0.795))
        .forEach(it -> fillingInRound.put(it.id, round));
    for (Deleted each : List.copyOf(deleted.values())) {
      Optional<VolumeRecord> record = world.record(each.claim.name);
      if (record.filter(it -> it.visible() || it.trashed()).isEmpty()) {
        boolean expired =
            world.loop.since(each.firstRequestNanos).compareTo(each.claim.keepDeleted) >= 0;
        if (!expired) {
          requireNeeded(each, record);
        }
        world.count(expired ? "trash_expired" : "trash_purged_early");
        purge(each.claim);
      }
    }
  }

  private void requireNeeded(Deleted victim, Optional<VolumeRecord> record) {
    List<NodeId> filling =
        victim.claim.volume.replicas.stream()
            .map(it -> it.node.id)
            .filter(it -> fillingInRound.getOrDefault(it, Long.MIN_VALUE) >= round - REPORT_ROUNDS)
            .toList();
    Violation.require(
        !filling.isEmpty() && record.filter(VolumeRecord::exists).isEmpty(),
        "%s is purged early, though no filling pool gains space: %s",
        victim.claim.name,
        world.nodes.values());
    Violation.require(
        filling.stream().anyMatch(node -> !holdsOlder(node, victim)),
        "%s is purged before an older volume in the same pool",
        victim.claim.name);
  }

  private boolean holdsOlder(NodeId node, Deleted victim) {
    return deleted.values().stream()
        .anyMatch(
            it ->
                it.confirmedNanos < victim.firstRequestNanos
                    && it.holders.contains(node)
                    && it.steadySince < round - REPORT_ROUNDS
                    && world.record(it.claim.name).filter(VolumeRecord::trashed).isPresent());
  }

  private static boolean isFuller(ModelNode node, double share) {
    return node.usedBytes() > share * node.capacityBytes;
  }

  /** Those that the status reports as damaged. */
  List<ModelClaim> damaged(SimController controller) {
    Map<String, Set<String>> findings = controller.client().findingsByVolume();
    return claims().stream()
        .filter(
            it -> findings.getOrDefault(it.volume.id.value(), Set.of()).contains("TrashDamaged"))
        .toList();
  }

  /** Once faults have ended: the trash is repaired, and gives way. */
  void checkCalm(SimController controller) {
    List<ModelClaim> damaged = damaged(controller);
    for (ModelClaim claim : claims()) {
      Deleted each = deleted.get(claim.volume.id);
      Violation.require(
          world.loop.since(each.confirmedNanos).compareTo(claim.keepDeleted.plusHours(2)) < 0,
          "%s does not expire",
          claim.name);
      Violation.require(
          world.nodes.values().stream()
              .noneMatch(it -> each.holders.contains(it.id) && isFuller(it, 0.805)),
          "%s stays in the trash of a filling pool: %s",
          claim.name,
          world.nodes.values());
      List<ModelReplica> good = claim.volume.good().toList();
      Violation.require(
          !good.isEmpty() || damaged.contains(claim),
          "no finding reports the loss of %s in the trash",
          claim.name);
      Violation.require(
          damaged.contains(claim)
              || good.size() >= world.record(claim.name).orElseThrow().spec().copies()
              || world.nodes.values().stream()
                  .noneMatch(it -> new ConvergenceChecks(world).couldTake(it, good)),
          "a replica of %s is not rebuilt in the trash: %s",
          claim.name,
          claim.volume);
    }
  }
}
