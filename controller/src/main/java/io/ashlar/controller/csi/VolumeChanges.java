package io.ashlar.controller.csi;

import io.ashlar.controller.internal.health.Presence;
import io.ashlar.controller.internal.observe.ReplicaSurvey;
import io.ashlar.controller.reconcile.RecordRecovery;
import io.ashlar.controller.state.Operations.Expanding;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.controller.state.internal.DataLoss;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.ControllerExpandVolumeRequest;
import io.ashlar.csi.v1.ControllerModifyVolumeRequest;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** What can be changed of a volume while it is there, published or not. */
public final class VolumeChanges {
  private final VolumeWork work;

  public VolumeChanges(VolumeWork work) {
    this.work = work;
  }

  /** What is wanted; what is empty stays as it is. */
  public record Change(Optional<CapacityRange> size, ParameterChanges parameters) {
    /**
     * @param parameters keys as in a class; those that cannot be changed yet are refused
     */
    public static Change of(Optional<CapacityRange> size, Map<String, String> parameters) {
      return new Change(size, Parameters.changes(parameters));
    }

    /** Nothing is left to be changed. */
    private boolean isIn(VolumeSpec spec) {
      return size.map(range -> isIn(range, spec.sizeBytes())).orElse(true) && parameters.isIn(spec);
    }

    private static boolean isIn(CapacityRange range, long sizeBytes) {
      return sizeBytes >= range.getRequiredBytes()
          && (range.getLimitBytes() == 0 || sizeBytes <= range.getLimitBytes());
    }

    private VolumeRecord applied(VolumeRecord record, boolean upgraded) {
      VolumeSpec next = applied(record.spec());
      if (upgraded && next.sizeBytes() != record.spec().sizeBytes()) {
        next = next.withSize(next.sizeBytes(), size.orElseThrow().getRequiredBytes());
      }
      return record.withSpec(next);
    }

    private VolumeSpec applied(VolumeSpec spec) {
      long sizeBytes =
          size.map(range -> Sizes.forExpansion(range, spec.sizeBytes())).orElse(spec.sizeBytes());
      return parameters.applied(spec.withSizeBytes(sizeBytes));
    }
  }

  /** ControllerExpandVolume: the expanded volume. */
  VolumeRecord expand(ControllerExpandVolumeRequest request) {
    Requests.requireVolumeId(request.getVolumeId());
    if (!request.hasCapacityRange()) {
      throw Requests.invalid("capacity_range is required");
    }
    if (request.hasVolumeCapability()) {
      var _ = Uses.require(request.getVolumeCapability());
    }
    Change larger = new Change(Optional.of(request.getCapacityRange()), ParameterChanges.NONE);
    VolumeRecord expanded = change(request.getVolumeId(), larger, OptionalLong.empty());
    new SharedPublishing(work).awaitExpansion(expanded);
    return expanded;
  }

  /** ControllerModifyVolume. Returns before new replicas are in sync. */
  void modify(ControllerModifyVolumeRequest request) {
    Requests.requireVolumeId(request.getVolumeId());
    Change wanted = Change.of(Optional.empty(), request.getMutableParamsMap());
    VolumeRecord record = work.require(request.getVolumeId()).value();
    Capacity.requireWritable(work.cluster(), record, wanted.applied(record.spec()));
    var _ = change(request.getVolumeId(), wanted, OptionalLong.empty());
  }

  /**
   * Writes what is wanted, and waits until everybody who has to know was told.
   *
   * @param atRevision the record's, if it must not have changed since
   * @return the volume as it is then
   */
  public VolumeRecord change(String volumeId, Change wanted, OptionalLong atRevision) {
    Versioned<VolumeRecord> found = work.require(volumeId);
    VolumeRecord before = found.value();
    // Who repeats a call has the revision from before the first one.
    OptionalLong expected = wanted.isIn(before.spec()) ? OptionalLong.empty() : atRevision;
    VolumeWork.requireRevision(found, expected);
    CallDeadline deadline = work.deadline();
    requireRoom(before, wanted.applied(before.spec()).sizeBytes() - before.spec().sizeBytes());
    boolean upgraded = work.cluster().volumes().allowsLevel(VolumeSpec.SETTINGS_LEVEL);
    Versioned<VolumeRecord> changed =
        work.update(volumeId, expected, record -> wanted.applied(record, upgraded))
            .orElseThrow(() -> VolumeWork.gone(volumeId));
    return work.await(
            changed.key(),
            "change of volume " + volumeId,
            deadline,
            record -> record.filter(this::isPending).isEmpty())
        .orElseThrow(() -> VolumeWork.gone(volumeId));
  }

  /**
   * Has a volume that nobody uses go back to what one of its snapshots has. That is done when it is
   * attached next, before anybody sees it. Newer snapshots stay.
   *
   * @param atRevision the record's, if it must not have changed since
   */
  public void rollBack(String volumeId, Snapshots.Taken to, OptionalLong atRevision) {
    if (!to.volume().id().value().equals(volumeId)) {
      throw Requests.invalid("snapshot %s is of volume %s", to.id(), to.volume().id());
    }
    var _ = work.require(volumeId);
    boolean tracksStart = work.cluster().volumes().allowsLevel(Membership.CANCEL_ROLLBACK_LEVEL);
    var _ =
        work.update(
            volumeId,
            atRevision,
            record -> RollbackTransitions.request(record, to.snapshot(), tracksStart));
  }

  /**
   * Cancels the pending rollback of a detached volume.
   *
   * @param force accept a volume that may be partly rolled back
   */
  public void cancelRollback(String volumeId, boolean force, OptionalLong atRevision) {
    var _ = work.require(volumeId);
    var _ = work.update(volumeId, atRevision, record -> RollbackTransitions.cancel(record, force));
  }

  /**
   * Makes a copy that is not in sync the volume: for when all that were are gone for ever. What was
   * written since it left is lost. After the store was restored from a backup, any copy can be
   * chosen of a volume whose others cannot be asked.
   *
   * @param userIsGone somebody knows that the node that used the volume last does so no more,
   *     though nobody could be asked to keep it from writing
   */
  public void promote(String volumeId, NodeId node, boolean userIsGone, OptionalLong atRevision) {
    Optional<Versioned<VolumeRecord>> old = work.findOld(volumeId);
    if (old.isPresent()) {
      VolumeWork.requireRevision(old.get(), atRevision);
      new RecordRecovery(work.cluster()).choose(old.get(), node);
      return;
    }
    ReplicaSurvey survey = new ReplicaSurvey(work.cluster());
    // A disk may have returned since the last report, and with it the newer data.
    work.require(volumeId).value().replicas().forEach(member -> survey.survey(member.node()));
    var _ = work.update(volumeId, atRevision, record -> promoted(record, node, userIsGone));
  }

  /** Accepts the loss of the blocks that are known to be lost. Idempotent. */
  public void acknowledgeLoss(String volumeId, OptionalLong atRevision) {
    var _ = work.require(volumeId);
    var _ = work.update(volumeId, atRevision, this::acknowledged);
  }

  private VolumeRecord acknowledged(VolumeRecord record) {
    DataLoss loss = work.cluster().health().assess(record).loss();
    if (!loss.replicas().isEmpty()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "volume %s has no in-sync replica: bring one back, promote an outdated one, or delete the"
              + " volume",
          record.id());
    }
    if (!loss.hasLostBlocks()) {
      throw new RefusedException(Kind.WRONG_STATE, "volume %s has no known loss", record.id());
    }
    return record.withLoss(loss.withBlocksAcknowledged());
  }

  private VolumeRecord promoted(VolumeRecord record, NodeId node, boolean userIsGone) {
    Member chosen =
        record
            .membership()
            .memberOn(node)
            .orElseThrow(
                () ->
                    new RefusedException(
                        Kind.NOT_FOUND, "volume %s has no copy on %s", record.id(), node));
    if (chosen.inSync() && !work.cluster().health().isDefective(chosen)) {
      return record;
    }
    String obstacle = obstacle(record, chosen, userIsGone);
    if (!obstacle.isEmpty()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "the replica of volume %s on %s cannot be promoted: %s",
          record.id(),
          node,
          obstacle);
    }
    return record.promoted(
        chosen.replica(), new RecordRecovery(work.cluster()).completeSnapshots(record, chosen));
  }

  private String obstacle(VolumeRecord record, Member chosen, boolean userIsGone) {
    Presence presence = work.cluster().nodes().observations().presence(chosen);
    if (presence.isDefect()) {
      return "it is " + presence.text();
    }
    if (chosen.state() != ReplicaState.OUTDATED) {
      return "it is incomplete (" + chosen.state() + ")";
    }
    Optional<Member> better =
        record.membership().members().stream()
            .filter(member -> member.inSync() && isReachable(member))
            .filter(member -> !work.cluster().health().isDefective(member))
            .findFirst();
    if (better.isPresent()) {
      return "the replica on " + better.get().node() + " is in sync and reachable";
    }
    if (record.membership().attachment().isPresent()) {
      return "it is attached to " + record.membership().attachment().get().node() + ": detach it";
    }
    return record.operations().fencing().isPresent() && !userIsGone
        ? "%s may still write to copies that nobody else reaches: say that it is gone for ever"
            .formatted(record.operations().fencing().get().node())
        : "";
  }

  /** Over-provisioning holds for growth too. */
  private void requireRoom(VolumeRecord record, long moreBytes) {
    List<String> full =
        Capacity.nodesWithout(work.cluster(), record, moreBytes).stream()
            .map(Object::toString)
            .toList();
    if (moreBytes > 0 && !full.isEmpty()) {
      throw new RefusedException(
          Kind.SIZE,
          "volume %s cannot grow by %d bytes: too little may be provisioned on %s",
          record.id(),
          moreBytes,
          String.join(", ", full));
    }
  }

  /** While attached every copy that counts has to know; detached, those that can be told now. */
  private boolean isPending(VolumeRecord record) {
    List<Long> left = record.operations().expanding().map(Expanding::replicas).orElse(List.of());
    boolean attached = record.membership().attachment().isPresent();
    return record.membership().members().stream()
        .filter(member -> left.contains(member.replica()))
        .anyMatch(member -> member.inSync() && (attached || isReachable(member)));
  }

  private boolean isReachable(Member member) {
    return work.cluster().nodes().isReachable(member.node());
  }
}
