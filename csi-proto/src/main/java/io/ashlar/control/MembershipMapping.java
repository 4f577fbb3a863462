package io.ashlar.control;

import static io.ashlar.model.Invariants.require;

import io.ashlar.model.Attachment;
import io.ashlar.model.CloneLink;
import io.ashlar.model.CloneSource;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Durability;
import io.ashlar.model.Durability.Departure;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MultiAttachment;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.RollbackProgress;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Optional;

/**
 * A volume's membership, and what it is made of, as control/v1 messages and back, for both ends.
 * What a message says that cannot be is refused with an {@link IllegalArgumentException}.
 */
public final class MembershipMapping {
  /** More than any volume has copies; a replica keeps the list in one page of its log. */
  private static final int IN_SYNC_MAX = 64;

  private MembershipMapping() {}

  public static Membership membership(io.ashlar.control.v1.Membership message) {
    return new Membership(
        message.getLineage(),
        message.getEpoch(),
        message.hasCoordinator()
            ? Optional.of(coordinator(message.getCoordinator()))
            : Optional.empty(),
        message.hasAttachment()
            ? Optional.of(
                new Attachment(
                    new NodeId(message.getAttachment().getNodeId()),
                    message.getAttachment().getBootId()))
            : Optional.empty(),
        message.getGeneration(),
        message.getSettled(),
        message.getMembersList().stream().map(MembershipMapping::member).toList(),
        snapshots(message.getSnapshotsList()),
        message.getRollback(),
        Optional.of(message.getRollbackUnstarted()),
        message.getMultiAttachmentsList().stream().map(MembershipMapping::multiAttachment).toList(),
        Optional.of(durability(message.getDurability())),
        message.hasRollbackProgress()
            ? Optional.of(
                new RollbackProgress(
                    message.getRollbackProgress().getCheckedExtents(),
                    message.getRollbackProgress().getWritingEpoch()))
            : Optional.empty());
  }

  private static Durability durability(io.ashlar.control.v1.Durability message) {
    require(
        message.getDeparturesCount() <= Durability.DEPARTURES_MAX,
        "%s departures",
        message.getDeparturesCount());
    return new Durability(
        message.getFlushed(),
        message.getReportsFrom(),
        message.getDeparturesList().stream()
            .map(it -> new Departure(it.getIncarnation(), it.getCeiling(), it.getDiverged()))
            .toList());
  }

  private static io.ashlar.control.v1.Durability message(Durability durability) {
    var message =
        io.ashlar.control.v1.Durability.newBuilder()
            .setFlushed(durability.flushed())
            .setReportsFrom(durability.reportsFrom());
    for (Departure each : durability.departures()) {
      message
          .addDeparturesBuilder()
          .setIncarnation(each.incarnation())
          .setCeiling(each.ceiling())
          .setDiverged(each.diverged());
    }
    return message.build();
  }

  private static MultiAttachment multiAttachment(io.ashlar.control.v1.MultiAttachment message) {
    return new MultiAttachment(
        new NodeId(message.getNodeId()),
        message.getBootId(),
        message.getGeneration(),
        message.getReadOnly(),
        message.getLeaving());
  }

  /** Without its members' addresses, which only controllers know. */
  public static io.ashlar.control.v1.Membership.Builder message(Membership membership) {
    var message =
        io.ashlar.control.v1.Membership.newBuilder()
            .setLineage(membership.lineage())
            .setEpoch(membership.epoch())
            .setGeneration(membership.generation())
            .setSettled(membership.settled())
            .setRollback(membership.rollback())
            .setRollbackUnstarted(membership.canCancelRollback());
    membership
        .rollbackProgress()
        .ifPresent(it ->
            message
                .getRollbackProgressBuilder()
                .setCheckedExtents(it.checkedExtents())
                .setWritingEpoch(it.writingEpoch()));
    membership.coordinator().ifPresent(ref -> message.setCoordinator(message(ref)));
    membership
        .attachment()
        .ifPresent(at ->
            message.getAttachmentBuilder().setNodeId(at.node().value()).setBootId(at.bootId()));
    membership.durability().ifPresent(it -> message.setDurability(message(it)));
    membership.members().forEach(member -> message.addMembers(message(member)));
    for (MultiAttachment each : membership.multiAttachments()) {
      message
          .addMultiAttachmentsBuilder()
          .setNodeId(each.node().value())
          .setBootId(each.bootId())
          .setGeneration(each.generation())
          .setReadOnly(each.readOnly())
          .setLeaving(each.leaving());
    }
    return message.addAllSnapshots(messages(membership.snapshots()));
  }

  private static Member member(io.ashlar.control.v1.Member message) {
    return new Member(
        message.getReplica(),
        new NodeId(message.getNodeId()),
        message.getPool(),
        message.getIncarnation(),
        ReplicaState.ofCode(message.getState().getNumber()),
        message.getLastInSync(),
        message.getJoinAttempt(),
        message.getLeaving());
  }

  private static io.ashlar.control.v1.Member message(Member member) {
    return io.ashlar.control.v1.Member.newBuilder()
        .setReplica(member.replica())
        .setNodeId(member.node().value())
        .setPool(member.pool())
        .setIncarnation(member.incarnation())
        .setStateValue(member.state().code())
        .setLastInSync(member.lastInSync())
        .setJoinAttempt(member.joinAttempt())
        .setLeaving(member.leaving())
        .build();
  }

  public static CoordinatorRef coordinator(io.ashlar.control.v1.CoordinatorRef message) {
    return new CoordinatorRef(
        new NodeId(message.getNodeId()), message.getStateDirId(), message.getInstance());
  }

  public static io.ashlar.control.v1.CoordinatorRef message(CoordinatorRef ref) {
    return io.ashlar.control.v1.CoordinatorRef.newBuilder()
        .setNodeId(ref.node().value())
        .setStateDirId(ref.stateDirId())
        .setInstance(ref.instance())
        .build();
  }

  public static List<Snapshot> snapshots(List<io.ashlar.control.v1.Snapshot> messages) {
    return messages.stream()
        .map(each -> new Snapshot(each.getNumber(), each.getVersion()))
        .toList();
  }

  public static List<io.ashlar.control.v1.Snapshot> messages(List<Snapshot> snapshots) {
    return snapshots.stream()
        .map(each ->
            io.ashlar.control.v1.Snapshot.newBuilder()
                .setNumber(each.number())
                .setVersion(each.version())
                .build())
        .toList();
  }

  public static CloneSource source(io.ashlar.control.v1.CloneSource message) {
    return new CloneSource(
        new VolumeId(message.getVolumeId()),
        new Snapshot(message.getSnapshot(), message.getVersion()),
        message.getLinked() ? CloneLink.KEPT : CloneLink.NONE);
  }

  public static io.ashlar.control.v1.CloneSource message(CloneSource source) {
    return io.ashlar.control.v1.CloneSource.newBuilder()
        .setVolumeId(source.volume().value())
        .setSnapshot(source.snapshot().number())
        .setVersion(source.snapshot().version())
        .setLinked(source.isShared())
        .build();
  }

  public static View view(io.ashlar.control.v1.View message) {
    require(
        message.getEpoch() >= 0 && message.getEpoch() < Version.EPOCH_MAX,
        "epoch %s of a view",
        message.getEpoch());
    require(
        message.getInSyncCount() <= IN_SYNC_MAX, "a view of %s replicas", message.getInSyncCount());
    return new View(
        message.getEpoch(), message.getInSyncList(), message.getLineage(), message.getGeneration());
  }

  public static io.ashlar.control.v1.View message(View view) {
    return io.ashlar.control.v1.View.newBuilder()
        .setEpoch(view.epoch())
        .addAllInSync(view.inSync())
        .setLineage(view.lineage())
        .setGeneration(view.generation())
        .build();
  }
}
