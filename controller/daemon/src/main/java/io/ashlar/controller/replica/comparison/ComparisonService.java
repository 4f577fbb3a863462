package io.ashlar.controller.replica.comparison;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.Comparison;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** An operator's requests to compare a volume's replicas, and to repair a difference. */
public final class ComparisonService {
  private final Cluster cluster;
  private final VolumeRecords records;
  private final DivergenceRepair repair;

  public ComparisonService(Cluster cluster, VolumeRecords records) {
    this.cluster = cluster;
    this.records = records;
    this.repair = new DivergenceRepair(cluster);
  }

  /** Starts a comparison, or joins the one in progress. Does not wait for it. */
  public Versioned<VolumeRecord> verify(String volumeId) {
    long id = cluster.rng().nextLong();
    return update(volumeId, record -> begun(record, id));
  }

  private VolumeRecord begun(VolumeRecord record, long id) {
    if (Comparison.of(record).run().isPresent()) {
      return record;
    }
    if (record.membership().inSyncCount() < 2) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "volume %s has only one in-sync replica, so there is nothing to compare it with",
          record.id());
    }
    for (Member member : record.membership().members()) {
      if (member.inSync() && !cluster.health().isIntact(member)) {
        throw new RefusedException(
            Kind.WRONG_STATE,
            "the replica of volume %s on %s is unreachable or incomplete: see 'ashlar status'",
            record.id(),
            member.node());
      }
    }
    return Comparison.begun(record, id, true);
  }

  /** Keeps the replica on this node, and has the others overwritten where they differ from it. */
  public Versioned<VolumeRecord> keep(String volumeId, NodeId node) {
    Versioned<VolumeRecord> repaired = update(volumeId, record -> keeping(record, node));
    for (VolumeRecord clone : repair.dependentClones(repaired.value())) {
      var _ =
          cluster
              .volumes()
              .update(
                  VolumeKeys.ofName(clone.spec().name()),
                  now -> now.id().equals(clone.id()) ? Comparison.requested(now) : now);
    }
    return repaired;
  }

  private VolumeRecord keeping(VolumeRecord record, NodeId node) {
    if (!Comparison.differs(record)) {
      boolean repeated =
          Comparison.of(record).isRepairing()
              && record.membership().members().stream()
                  .allMatch(it -> !it.inSync() || it.node().equals(node));
      if (repeated) {
        return record;
      }
      throw new RefusedException(
          Kind.WRONG_STATE,
          "the replicas of volume %s are not known to differ: 'ashlar volume verify' compares them",
          record.id());
    }
    List<Member> choices = DivergenceRepair.choices(record);
    Optional<Member> kept = choices.stream().filter(it -> it.node().equals(node)).findFirst();
    if (kept.isEmpty()) {
      throw new RefusedException(
          record.membership().memberOn(node).isPresent() ? Kind.WRONG_STATE : Kind.NOT_FOUND,
          "volume %s has no compared, in-sync replica on %s; it has on %s",
          record.id(),
          node,
          HealthReport.names(choices.stream().map(Member::node).toList()));
    }
    Optional<String> obstacle = repair.obstacle(record, kept.get());
    if (obstacle.isPresent()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "the replica of volume %s on %s cannot be kept: %s",
          record.id(),
          node,
          obstacle.get());
    }
    requireDetached(record);
    return repair.keeping(record, kept.get().replica());
  }

  /** A page cache may hold another replica's data. */
  private static void requireDetached(VolumeRecord record) {
    if (record.membership().inUse()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "volume %s is attached to %s: stop its pod or unmount it first",
          record.id(),
          HealthReport.names(record.membership().attachedNodes()));
    }
    if (record.operations().fencing().isPresent()) {
      throw new RefusedException(Kind.IN_PROGRESS, "the previous node is still being fenced");
    }
  }

  /** Also of a deleted volume whose replicas remain for the trash, snapshots or clones. */
  private Versioned<VolumeRecord> update(String volumeId, UnaryOperator<VolumeRecord> change) {
    return records
        .update(
            volumeId,
            record -> {
              if (!record.exists()) {
                throw new RefusedException(
                    Kind.WRONG_STATE, "volume %s is being created or deleted", volumeId);
              }
              return change.apply(record);
            })
        .orElseThrow(() -> VolumeRecords.notFound(volumeId));
  }
}
