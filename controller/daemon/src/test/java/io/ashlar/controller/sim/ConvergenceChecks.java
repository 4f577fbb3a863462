package io.ashlar.controller.sim;

import com.google.common.collect.Sets;
import io.ashlar.controller.SimController;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.DiskClass;
import io.ashlar.model.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Once faults have ended, each volume is repaired, or it cannot be and a finding says so. */
final class ConvergenceChecks {
  /** Space beyond the controller's margin, so that the check does not repeat its arithmetic. */
  private static final double AMPLE_FREE_SHARE = 0.12;

  private static final Set<String> CANNOT_REPAIR = Set.of("DataLost", "RecordUnverified");
  private static final Set<String> CANNOT_PLACE =
      Set.of("RebuildNeedsSpace", "RebuildNeedsNode", "ResyncNeedsSpace", "DataLost");

  private static final Set<String> NO_NODE =
      Set.of("RebuildNeedsNode", "ReplicasMissing", "VolumeBlocked", "DataLost");

  private final World world;

  ConvergenceChecks(World world) {
    this.world = world;
  }

  void check(SimController controller) {
    Map<String, Set<String>> findings = controller.client().findingsByVolume();
    // A user withdraws a claim that needs more nodes than the cluster has left.
    world.claims.removeIf(
        claim -> claim.volume == null && claim.lacksNodes() && world.record(claim.name).isEmpty());
    for (ModelClaim claim : world.claims) {
      Violation.require(claim.volume != null, "claim %s is not provisioned", claim.name);
      Optional<VolumeRecord> record = world.record(claim.name);
      Violation.require(record.isPresent(), "claim %s has no record", claim.name);
      check(
          record.get(),
          claim,
          controller.cluster().isVerified(record.get()),
          findings.getOrDefault(claim.volume.id.value(), Set.of()));
    }
    checkMembers(controller, findings);
  }

  /** Two members share a node only if one of them cannot leave it, and a finding says so. */
  private void checkMembers(SimController controller, Map<String, Set<String>> findings) {
    List<ModelReplica> members = new ArrayList<>();
    for (ModelClaim claim : world.claims) {
      VolumeRecord record = world.record(claim.name).orElseThrow();
      if (claim.member && record.visible() && record.spec().copies() == 1) {
        members.addAll(claim.volume.replicas);
        if (!controller.cluster().isVerified(record)
            || controller.cluster().health().of(record).abnormal()) {
          return; // it needs an operator first
        }
      }
    }
    for (ModelReplica member : members) {
      List<ModelReplica> together = members.stream().filter(it -> it.node == member.node).toList();
      world.count(together.size() > 1 ? "members_together" : "members_apart");
      if (together.size() > 1) {
        Supplier<String> state = () -> "%s; nodes %s".formatted(members, world.nodes.values());
        require(
            findings.getOrDefault(member.volume.id.value(), Set.of()).contains("MembersShareNode"),
            "no finding says that members share a node",
            state);
        for (ModelNode other : world.nodes.values()) {
          require(
              members.stream().anyMatch(it -> it.node == other)
                  || !together.stream().allMatch(it -> takesMove(other, it)),
              "members do not part",
              state);
        }
      }
    }
  }

  /** Moves that no rule demands leave a quarter of a pool free. */
  private boolean takesMove(ModelNode node, ModelReplica replica) {
    String diskClass =
        world.records().stream()
            .filter(it -> it.id().equals(replica.volume.id))
            .findAny()
            .orElseThrow()
            .spec()
            .diskClass();
    ModelPool pool = node.pools.get(diskClass);
    return pool != null && fits(node, diskClass, replica.bytes() + pool.capacityBytes / 4);
  }

  private void check(
      VolumeRecord record, ModelClaim claim, boolean verified, Set<String> findings) {
    Truth truth = claim.volume;
    List<Member> members = record.membership().members();
    List<ModelReplica> good =
        truth
            .good()
            .filter(it ->
                members.stream()
                    .anyMatch(member -> member.inSync() && member.incarnation() == it.incarnation))
            .toList();
    long nodes = good.stream().map(it -> it.node).distinct().count();
    Supplier<String> state =
        () ->
            "%s; findings %s; nodes %s; %s; %s"
                .formatted(
                    truth,
                    findings,
                    world.nodes.values(),
                    record.membership(),
                    record.operations());
    // With no replica left to confirm a fence, only an operator can release the volume.
    require(
        !claim.deleted || good.isEmpty() || !verified, "a deleted claim keeps its volume", state);
    if (good.isEmpty() || !verified) {
      boolean awaitsDisk =
          findings.contains("VolumeUnavailable")
              && members.stream()
                  .map(it -> world.nodes.get(it.node()))
                  .anyMatch(it -> it != null && it.disks.hasLost());
      require(
          awaitsDisk || !Collections.disjoint(findings, CANNOT_REPAIR),
          "no finding explains the loss",
          state);
    } else if (nodes < record.spec().copies()) {
      require(
          world.nodes.values().stream()
              .noneMatch(node -> couldTake(node, record.spec().diskClass(), good)),
          "a replica is not rebuilt",
          state);
      require(
          !Collections.disjoint(findings, explanations(record, good)),
          "no finding explains the missing replica",
          state);
    } else {
      require(
          members.size() == record.spec().copies() && truth.replicas.size() == members.size(),
          "a surplus replica stays",
          state);
      require(record.operations().none(), "an operation does not end", state);
      require(
          good.stream().map(it -> it.corrupt).distinct().count() == 1,
          "corruption is not repaired",
          state);
      require(
          claim.wantsPod == record.membership().coordinator().isPresent(),
          "the coordinator does not match the pod",
          state);
      checkClass(record, good, findings, state);
    }
  }

  private Set<String> explanations(VolumeRecord record, List<ModelReplica> good) {
    List<ModelNode> spare =
        world.nodes.values().stream()
            .filter(node -> good.stream().noneMatch(it -> it.node == node))
            .toList();
    if (spare.isEmpty()) {
      return NO_NODE;
    }
    return spare.stream().anyMatch(it -> it.pools.containsKey(record.spec().diskClass()))
        ? CANNOT_PLACE
        : Sets.union(NO_NODE, CANNOT_PLACE);
  }

  /** Each replica is in the volume's class, or fits no pool of it and a finding says so. */
  private void checkClass(
      VolumeRecord record, List<ModelReplica> good, Set<String> findings, Supplier<String> state) {
    String diskClass = record.spec().diskClass();
    for (ModelReplica replica : good) {
      if (!replica.pool.diskClass.equals(diskClass) && !findings.contains("DataLost")) {
        List<ModelReplica> others = good.stream().filter(it -> it != replica).toList();
        require(
            world.nodes.values().stream()
                .noneMatch(node ->
                    others.stream().noneMatch(it -> it.node == node)
                        && fits(node, diskClass, replica.bytes())),
            "a replica does not move to its class",
            state);
        require(findings.contains("DiskClassBlocked"), "no finding explains the class", state);
        world.count("class_changes_blocked");
      }
    }
  }

  boolean couldTake(ModelNode node, List<ModelReplica> good) {
    return couldTake(node, DiskClass.DEFAULT, good);
  }

  boolean couldTake(ModelNode node, String diskClass, List<ModelReplica> good) {
    long bytes = good.stream().mapToLong(ModelReplica::bytes).max().orElseThrow();
    return good.stream().noneMatch(it -> it.node == node) && fits(node, diskClass, bytes);
  }

  private boolean fits(ModelNode node, String diskClass, long bytes) {
    ModelPool pool = node.pools.get(diskClass);
    return world.kubernetes.isSchedulable(node)
        && pool != null
        && pool.usedBytes() + bytes < (1 - AMPLE_FREE_SHARE) * pool.capacityBytes;
  }

  static boolean hasAmpleSpace(ModelNode node, long bytes) {
    return node.usedBytes() + bytes < (1 - AMPLE_FREE_SHARE) * node.capacityBytes;
  }

  private static void require(boolean holds, String problem, Supplier<String> state) {
    if (!holds) {
      throw new Violation("%s: %s", problem, state.get());
    }
  }
}
