package io.ashlar.controller.sim;

import io.ashlar.controller.SimController;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A volume stays in the trash until it expires, or a live volume may need its place. Until then
 * {@link SafetyChecks} protect its replicas like any others.
 */
final class TrashChecks {

  private final World world;
  private final Map<VolumeId, Deleted> deleted = new LinkedHashMap<>();

  /** Purged claims whose users have yet to delete the snapshots. */
  private final List<ModelClaim> purged = new ArrayList<>();

  private static final class Deleted {
    final ModelClaim claim;
    final long firstRequestNanos;

    /** When the request was seen to have succeeded; the maximum before. */
    long confirmedNanos = Long.MAX_VALUE;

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
    }
  }

  /** Also called before a replica is deleted. */
  void checkPurges() {

    for (Deleted each : List.copyOf(deleted.values())) {
      Optional<VolumeRecord> record = world.record(each.claim.name);
      if (record.filter(it -> it.visible() || it.trashed()).isEmpty()) {
        boolean expired =
            world.loop.since(each.firstRequestNanos).compareTo(each.claim.keepDeleted) >= 0;
        Violation.require(
            expired || isInTheWay(each.claim.volume),
            "%s is purged early: %s",
            each.claim.name,
            world.nodes.values());
        world.count(expired ? "trash_expired" : "trash_yielded");
        purge(each.claim);
      }
    }
  }

  /** Its node is being emptied, or its pool could not take the largest live volume. */
  private boolean isInTheWay(Truth volume) {
    long largest =
        world.records().stream()
            .filter(it -> it.exists() && !it.trashed())
            .flatMap(it -> world.truth(it.id()).replicas.stream())
            .mapToLong(ModelReplica::bytes)
            .max()
            .orElse(0);
    for (ModelReplica replica : volume.replicas) {
      long promised =
          replica.pool.replicas.values().stream()
              .filter(it -> !it.volume.isGood(it) || !it.isWhole())
              .mapToLong(it ->
                  it.volume.replicas.stream().mapToLong(ModelReplica::bytes).max().orElse(0)
                      - it.bytes())
              .sum();
      if (replica.pool.usedBytes() + promised + largest > 0.88 * replica.pool.capacityBytes
          || world.controllers.running().stream()
              .anyMatch(it -> it.cluster().nodes().isDraining(replica.node.id))) {
        return true;
      }
    }
    return false;
  }

  /** Those that the status reports as damaged. */
  List<ModelClaim> damaged(SimController controller) {
    Map<String, Set<String>> findings = controller.client().findingsByVolume();
    return claims().stream()
        .filter(
            it -> findings.getOrDefault(it.volume.id.value(), Set.of()).contains("TrashDamaged"))
        .toList();
  }

  /** Once faults have ended: the trash is repaired, and expires. */
  void checkCalm(SimController controller) {
    List<ModelClaim> damaged = damaged(controller);
    for (ModelClaim claim : claims()) {
      Deleted each = deleted.get(claim.volume.id);
      Violation.require(
          world.loop.since(each.confirmedNanos).compareTo(claim.keepDeleted.plusHours(2)) < 0,
          "%s does not expire",
          claim.name);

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
