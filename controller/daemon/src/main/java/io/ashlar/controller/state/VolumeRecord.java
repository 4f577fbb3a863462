package io.ashlar.controller.state;

import static io.ashlar.model.Invariants.check;

import com.google.common.collect.Sets;
import io.ashlar.controller.state.Operations.Adding;
import io.ashlar.controller.state.Operations.Creating;
import io.ashlar.controller.state.Operations.Deleting;
import io.ashlar.controller.state.Operations.Expanding;
import io.ashlar.controller.state.Operations.Fencing;
import io.ashlar.keys.WrappedKey;
import io.ashlar.model.Attachment;
import io.ashlar.model.DivergenceRules;
import io.ashlar.model.IoLimits;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.MultiAttachRules;
import io.ashlar.model.MultiAttachment;
import io.ashlar.model.NodeId;
import io.ashlar.model.Snapshot;
import io.ashlar.model.StoredAs;
import io.ashlar.model.Version;
import io.ashlar.model.VolumeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One volume: wanted (spec, publication), as it is (membership, format), in progress (operations).
 * Written only by compare-and-set.
 *
 * <p>The key is that of an encrypted volume, from its first moment to its last. The era is that of
 * the store ({@link StoreAge}) in which the record was last known to be right.
 *
 * <p>Invariants: a volume in creation has no in-sync member and no attachment; one in deletion has
 * no attachment and opens no coordinator; while fencing there is neither attachment nor
 * coordinator.
 */
public record VolumeRecord(
    @StoredAs("id") VolumeId id,
    @StoredAs("spec") VolumeSpec spec,
    @StoredAs("membership") Membership membership,
    @StoredAs("format") FormatState format,
    @StoredAs("fsType") String fsType,
    @StoredAs("publication") Optional<Publication> publication,
    @StoredAs("operations") Operations operations,
    @StoredAs("key") Optional<WrappedKey> key,
    @StoredAs("snapshots") SnapshotBook snapshots,
    @StoredAs("source") Optional<ContentSource> source,
    @StoredAs("era") Integer era,
    @StoredAs(value = "share", omitEmpty = true) Optional<Share> share,
    @StoredAs(value = "loss", omitEmpty = true) Optional<DataLoss> loss,
    @StoredAs(value = "trash", omitEmpty = true) Optional<TrashEntry> trash,
    @StoredAs(value = "rewind", omitEmpty = true) Optional<Rewind> rewind,
    @StoredAs(value = "history", omitEmpty = true) Optional<VolumeHistory> history,
    @StoredAs(value = "rollbackJob", omitEmpty = true) Optional<RollbackJob> rollbackJob,
    @StoredAs(value = "replacement", omitEmpty = true) Optional<Replacement> replacement,
    @StoredAs(value = "comparison", omitEmpty = true) Optional<Comparison> comparison,
    @StoredAs(value = "repair", omitEmpty = true) Optional<FileSystemRepair> repair,
    @StoredAs(value = "evictions", omitEmpty = true) List<EvictionTime> evictions)
    implements Indexed {

  public VolumeRecord {
    snapshots =
        Objects.requireNonNullElse(snapshots, SnapshotBook.EMPTY); // older records have none
    source = Objects.requireNonNullElse(source, Optional.empty());
    era = Objects.requireNonNullElse(era, 0);
    share = Objects.requireNonNullElse(share, Optional.empty());
    loss = Objects.requireNonNullElse(loss, Optional.empty());
    trash = Objects.requireNonNullElse(trash, Optional.empty());
    rewind = Objects.requireNonNullElse(rewind, Optional.empty());
    history = Objects.requireNonNullElse(history, Optional.empty());
    rollbackJob = Objects.requireNonNullElse(rollbackJob, Optional.empty());
    replacement = Objects.requireNonNullElse(replacement, Optional.empty());
    comparison = Objects.requireNonNullElse(comparison, Optional.empty());
    repair = Objects.requireNonNullElse(repair, Optional.empty());
    evictions = evictions == null ? List.of() : List.copyOf(evictions);
  }

  /** With no recorded eviction. */
  public VolumeRecord(
      VolumeId id,
      VolumeSpec spec,
      Membership membership,
      FormatState format,
      String fsType,
      Optional<Publication> publication,
      Operations operations,
      Optional<WrappedKey> key,
      SnapshotBook snapshots,
      Optional<ContentSource> source,
      Integer era,
      Optional<Share> share,
      Optional<DataLoss> loss,
      Optional<TrashEntry> trash,
      Optional<Rewind> rewind,
      Optional<VolumeHistory> history,
      Optional<RollbackJob> rollbackJob,
      Optional<Replacement> replacement,
      Optional<Comparison> comparison,
      Optional<FileSystemRepair> repair) {
    this(
        id,
        spec,
        membership,
        format,
        fsType,
        publication,
        operations,
        key,
        snapshots,
        source,
        era,
        share,
        loss,
        trash,
        rewind,
        history,
        rollbackJob,
        replacement,
        comparison,
        repair,
        List.of());
  }

  /** With a file system that was never repaired. */
  public VolumeRecord(
      VolumeId id,
      VolumeSpec spec,
      Membership membership,
      FormatState format,
      String fsType,
      Optional<Publication> publication,
      Operations operations,
      Optional<WrappedKey> key,
      SnapshotBook snapshots,
      Optional<ContentSource> source,
      Integer era,
      Optional<Share> share,
      Optional<DataLoss> loss,
      Optional<TrashEntry> trash,
      Optional<Rewind> rewind,
      Optional<VolumeHistory> history,
      Optional<RollbackJob> rollbackJob,
      Optional<Replacement> replacement,
      Optional<Comparison> comparison) {
    this(
        id,
        spec,
        membership,
        format,
        fsType,
        publication,
        operations,
        key,
        snapshots,
        source,
        era,
        share,
        loss,
        trash,
        rewind,
        history,
        rollbackJob,
        replacement,
        comparison,
        Optional.empty());
  }

  /** With replicas that were never compared. */
  public VolumeRecord(
      VolumeId id,
      VolumeSpec spec,
      Membership membership,
      FormatState format,
      String fsType,
      Optional<Publication> publication,
      Operations operations,
      Optional<WrappedKey> key,
      SnapshotBook snapshots,
      Optional<ContentSource> source,
      Integer era,
      Optional<Share> share,
      Optional<DataLoss> loss,
      Optional<TrashEntry> trash,
      Optional<Rewind> rewind,
      Optional<VolumeHistory> history,
      Optional<RollbackJob> rollbackJob,
      Optional<Replacement> replacement) {
    this(
        id,
        spec,
        membership,
        format,
        fsType,
        publication,
        operations,
        key,
        snapshots,
        source,
        era,
        share,
        loss,
        trash,
        rewind,
        history,
        rollbackJob,
        replacement,
        Optional.empty());
  }

  /** With no history, rollback job or replacement. */
  public VolumeRecord(
      VolumeId id,
      VolumeSpec spec,
      Membership membership,
      FormatState format,
      String fsType,
      Optional<Publication> publication,
      Operations operations,
      Optional<WrappedKey> key,
      SnapshotBook snapshots,
      Optional<ContentSource> source,
      Integer era,
      Optional<Share> share,
      Optional<DataLoss> loss,
      Optional<TrashEntry> trash,
      Optional<Rewind> rewind) {
    this(
        id,
        spec,
        membership,
        format,
        fsType,
        publication,
        operations,
        key,
        snapshots,
        source,
        era,
        share,
        loss,
        trash,
        rewind,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** With no recorded loss, trash entry or rewind. */
  public VolumeRecord(
      VolumeId id,
      VolumeSpec spec,
      Membership membership,
      FormatState format,
      String fsType,
      Optional<Publication> publication,
      Operations operations,
      Optional<WrappedKey> key,
      SnapshotBook snapshots,
      Optional<ContentSource> source,
      Integer era,
      Optional<Share> share) {
    this(
        id,
        spec,
        membership,
        format,
        fsType,
        publication,
        operations,
        key,
        snapshots,
        source,
        era,
        share,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** With no NFS clients. */
  public VolumeRecord(
      VolumeId id,
      VolumeSpec spec,
      Membership membership,
      FormatState format,
      String fsType,
      Optional<Publication> publication,
      Operations operations,
      Optional<WrappedKey> key,
      SnapshotBook snapshots,
      Optional<ContentSource> source,
      Integer era) {
    this(
        id,
        spec,
        membership,
        format,
        fsType,
        publication,
        operations,
        key,
        snapshots,
        source,
        era,
        Optional.empty());
  }

  /** A volume whose replicas have yet to be made. */
  public static VolumeRecord wanted(
      VolumeId id, VolumeSpec spec, long lineage, List<Member> members, Optional<WrappedKey> key) {
    return new VolumeRecord(
        id,
        spec,
        MembershipRules.born(lineage, members),
        FormatState.NEVER_FORMATTED,
        "",
        Optional.empty(),
        Operations.NONE.withCreating(Optional.of(new Creating(List.of()))),
        key,
        SnapshotBook.EMPTY,
        Optional.empty(),
        0);
  }

  /**
   * A new volume that begins with a snapshot of another one. All versions that it gives out itself
   * are higher than those that it has from there.
   */
  public VolumeRecord from(ContentSource content, VolumeSnapshot info) {
    long settled = content.forCopies().settled();
    Membership above = membership.withEpoch(Version.epoch(settled)).withSettled(settled);
    return with(copy -> {
      copy.membership = above;
      copy.format = info.format();
      copy.fsType = info.fsType();
      copy.source = Optional.of(content);
    });
  }

  /** Created and not being deleted: what users see. */
  public boolean visible() {
    return exists() && !deleted();
  }

  /**
   * Its copies are made and needed, if only for snapshots of a volume that its user has deleted.
   */
  public boolean exists() {
    return operations.creating().isEmpty() && operations.deleting().isEmpty();
  }

  /** For users it is not there any more, though its data may be. */
  public boolean deleted() {
    return operations.deleting().isPresent() || snapshots.sourceDeleted() || trash.isPresent();
  }

  /** What it holds, which for a copy can differ from its class. Empty for a raw block volume. */
  public String fileSystemType() {
    VolumeUse use = spec.uses().getFirst();
    return use.block() || format != FormatState.FORMATTED || fsType.isEmpty()
        ? use.fsType()
        : fsType;
  }

  /** Deleted, but it can be restored. */
  public boolean trashed() {
    return trash.isPresent() && exists();
  }

  /** Those that are to leave do not count; below 0 if there are too many. */
  public int copiesMissing() {
    long staying = membership.members().stream().filter(member -> !member.leaving()).count();
    return spec.copies() - (int) staying - (operations.adding().isPresent() ? 1 : 0);
  }

  /** Whether a replica is not in the volume's disk class, after a change or as a new clone. */
  public boolean changesClass() {
    return membership.members().stream().anyMatch(it -> !it.pool().equals(spec.diskClass()));
  }

  /**
   * The replica that takes this one's place on its own node, in another disk class. At most one of
   * the two may stay.
   */
  public Optional<Member> successorOnNode(Member member) {
    return replicas().stream()
        .filter(it -> it.node().equals(member.node()) && it.replica() != member.replica())
        .filter(it -> !it.leaving())
        .findFirst();
  }

  /** Whether members that are to leave can do so now. */
  public boolean canSpareLeaving() {
    return membership.stayingCount() >= spec.copies();
  }

  /** Members, and the one that is being added. */
  public List<Member> replicas() {
    List<Member> all = new ArrayList<>(membership.members());
    operations.adding().ifPresent(adding -> all.add(adding.member()));
    return all;
  }

  /** The nodes that hold a replica or the attachment. */
  @Override
  public Set<String> indexTerms() {
    Set<String> nodes = new HashSet<>();
    replicas().forEach(member -> nodes.add(member.node().value()));
    membership.attachment().ifPresent(attachment -> nodes.add(attachment.node().value()));
    membership.multiAttachments().forEach(each -> nodes.add(each.node().value()));
    return nodes;
  }

  @Override
  public Set<String> secondaryTerms() {
    Set<String> terms = Sets.union(SnapshotTerms.of(id, snapshots), VolumeHistory.claimTerms(this));
    Optional<String> group = MemberGroup.of(this);
    if (group.isPresent()) {
      terms = Sets.union(terms, Set.of(group.get()));
    }
    if (trashed()) {
      return Sets.union(terms, Set.of(TrashEntry.TERM));
    }
    return Rewind.unfinished(this).isPresent() ? Sets.union(terms, Set.of(Rewind.TERM)) : terms;
  }

  public boolean holds(long replica, long incarnation) {
    return replicas().stream()
        .anyMatch(member -> member.replica() == replica && member.incarnation() == incarnation);
  }

  /** Whether the node may have a working device, alone or beside other nodes. */
  public boolean usedBy(NodeId node) {
    return membership.generationOf(node) != Membership.NOT_ATTACHED;
  }

  /** Whether the node's pods can use it: of a shared volume the clients', and not the server's. */
  public boolean isPublishedOn(NodeId node) {
    return shared() ? Share.of(this).client(node).isPresent() : usedBy(node);
  }

  /** Of a multi-attached volume, only the coordinator's node; see {@link #usedBy}. */
  public boolean attachedTo(NodeId node) {
    return membership.attachment().map(at -> at.node().equals(node)).orElse(false);
  }

  public VolumeRecord created() {
    check(operations.creating().isPresent(), "%s is not in creation", id);
    return withMembership(MembershipRules.created(membership))
        .withOperations(operations.withCreating(Optional.empty()));
  }

  /**
   * In creation only: another set of members, because {@code failed} could not make its replica.
   */
  public VolumeRecord replanned(NodeId failed, List<Member> members) {
    Creating creating = operations.creating().orElseThrow();
    return withMembership(membership.withMembers(members))
        .withOperations(operations.withCreating(Optional.of(creating.excluding(failed))));
  }

  public VolumeRecord deleting(String reason) {
    check(!membership.inUse(), "%s is attached", id);
    return withOperations(operations.withDeleting(new Deleting(reason)));
  }

  public VolumeRecord attached(Attachment attachment, VolumeUse use, boolean readOnly) {
    check(visible() && operations.fencing().isEmpty(), "%s cannot be attached now", id);
    Counters.requireAttachable(this);
    return withMembership(MembershipRules.attached(membership, attachment))
        .withPublication(Optional.of(new Publication(attachment.node(), use, readOnly)));
  }

  public VolumeRecord detached() {
    return withMembership(MembershipRules.detached(membership).withMultiAttachments(List.of()))
        .withPublication(Optional.empty());
  }

  /** Ends one node's attachment without its help. Other nodes keep theirs. */
  public VolumeRecord revoked(NodeId node) {
    if (!membership.isMultiAttached()) {
      return revoked();
    }
    VolumeRecord marked = withMembership(MultiAttachRules.revoked(membership, node));
    return attachedTo(node) ? marked.fencing(node) : marked.withoutDrained();
  }

  /** Without a coordinator that serves devices, and without a fence, no write is in flight. */
  public VolumeRecord withoutDrained() {
    return membership.isMultiAttached()
            && membership.attachment().isEmpty()
            && operations.fencing().isEmpty()
        ? withMembership(MultiAttachRules.removed(membership, _ -> true))
        : this;
  }

  /** Whether the node's attachment is revoked, but it may still write. */
  public boolean isFencing(NodeId node) {
    return operations.fencing().filter(it -> it.node().equals(node)).isPresent()
        || membership.multiAttachment(node).filter(MultiAttachment::leaving).isPresent();
  }

  /** Ends the attachment without the node's help: by a fence if its coordinator is recorded. */
  public VolumeRecord revoked() {
    NodeId node = membership.attachment().orElseThrow().node();
    return membership.coordinator().filter(ref -> ref.node().equals(node)).isPresent()
        ? fencing(node)
        : detached();
  }

  /** First half of a fence against {@code node}, in one change of the record. */
  public VolumeRecord fencing(NodeId node) {
    Membership fenced = MembershipRules.fenced(membership);
    return withMembership(fenced)
        .withPublication(Optional.empty())
        .withOperations(operations.withFencing(Optional.of(new Fencing(node, fenced.epoch()))));
  }

  /** A replica had promised {@code promised}: the fence goes above it. */
  public VolumeRecord fencingAbove(int promised) {
    Membership raised = MembershipRules.aboveEpoch(membership, promised);
    Fencing fencing = operations.fencing().orElseThrow();
    return withMembership(raised)
        .withOperations(
            operations.withFencing(Optional.of(new Fencing(fencing.node(), raised.epoch()))));
  }

  public VolumeRecord fenceHolds() {
    return withOperations(operations.withFencing(Optional.empty())).withoutDrained();
  }

  public VolumeRecord adding(Member member) {
    return withOperations(operations.withAdding(Optional.of(new Adding(member))));
  }

  /** The replica that was being added exists: it is a member now. */
  public VolumeRecord added() {
    Member member = operations.adding().orElseThrow().member();
    return withMembership(MembershipRules.withAdded(membership, member))
        .withOperations(operations.withAdding(Optional.empty()));
  }

  public VolumeRecord notAdding() {
    return withOperations(operations.withAdding(Optional.empty()));
  }

  /** Begins to replace a healthy replica, which stays in sync until the new one is. */
  public VolumeRecord moving(Member from, Member to) {
    return withMembership(MembershipRules.leaving(membership, from.replica(), true))
        .withOperations(
            operations.withMoving(Optional.of(new Operations.Moving(from.replica(), to.replica()))))
        .adding(to);
  }

  public VolumeRecord notMoving() {
    return withOperations(operations.withMoving(Optional.empty()));
  }

  /** A lost copy is given up; it is not in sync. */
  public VolumeRecord without(long replica) {
    return withMembership(MembershipRules.without(membership, replica));
  }

  /** Changes the spec, and notifies replicas and coordinator only if the change concerns them. */
  public VolumeRecord withSpec(VolumeSpec next) {
    boolean notify =
        next.sizeBytes() != spec.sizeBytes()
            || next.replicas() != spec.replicas()
            || !next.failureMode().equals(spec.failureMode())
            || next.compression() != spec.compression()
            || !next.readPolicy().equals(spec.readPolicy())
            || !next.writeThrough().equals(spec.writeThrough())
            || !IoLimits.of(next.settings()).equals(IoLimits.of(spec.settings()));
    return notify ? respecified(next) : respecified(next).withOperations(operations);
  }

  /** Changes the spec, and notifies replicas and coordinator. */
  public VolumeRecord respecified(VolumeSpec next) {
    check(next.sizeBytes() >= spec.sizeBytes(), "%s can only grow", id);
    List<Long> all = replicas().stream().map(Member::replica).toList();
    return with(copy -> {
      copy.spec = next;
      copy.operations = operations.withExpanding(Optional.of(new Expanding(all)));
    });
  }

  /** These replicas have yet to be told; none: everybody was, the coordinator too. */
  public VolumeRecord expandingStill(List<Long> replicas) {
    return withOperations(
        operations.withExpanding(
            replicas.isEmpty() ? Optional.empty() : Optional.of(new Expanding(replicas))));
  }

  public VolumeRecord withMembership(Membership next) {
    return with(copy -> copy.membership = next);
  }

  public VolumeRecord withFormat(FormatState next, String nextFsType) {
    return with(copy -> {
      copy.format = next;
      copy.fsType = nextFsType;
    });
  }

  /** The same data key under another wrapping key. */
  public VolumeRecord withKey(WrappedKey next) {
    check(key.isPresent() && key.get().check().equals(next.check()), "%s has another key", id);
    return with(copy -> copy.key = Optional.of(next));
  }

  public VolumeRecord withSource(ContentSource next) {
    return with(copy -> copy.source = Optional.of(next));
  }

  /** All copies have everything that it was made from. */
  public VolumeRecord takenOver() {
    return with(copy -> copy.source = source.map(ContentSource::takenOver));
  }

  /** See {@link MembershipRules#promoted(Membership, long, List)}. */
  public VolumeRecord promoted(long replica, List<Snapshot> complete) {
    Membership next = MembershipRules.promoted(membership, replica, complete);
    return withMembership(next)
        .withSnapshots(
            snapshots
                .only(each ->
                    membership.snapshot(each.number()).isEmpty()
                        || next.snapshot(each.number()).isPresent())
                // Blocks may have gone back to older versions, which a delta would miss.
                .withBookmarks(List.of()))
        .withPublication(Optional.empty())
        .withLoss(DataLoss.of(this).withReplicaFound())
        .withOperations(operations.withFencing(Optional.empty()));
  }

  /**
   * Nobody uses it, and whoever does next finds what this snapshot has: its file system too, if it
   * had one then.
   */
  public VolumeRecord rollingBack(VolumeSnapshot snapshot) {
    return withMembership(MembershipRules.rollingBack(membership, snapshot.number()))
        .withSnapshots(snapshots.withRollbackInDoubt(false))
        .withFormat(snapshot.format(), snapshot.fsType());
  }

  /** Some of its content is with the volume that it was made from. */
  public boolean needsSource() {
    return source.filter(ContentSource::needed).isPresent();
  }

  public VolumeRecord withSnapshots(SnapshotBook next) {
    return with(copy -> copy.snapshots = next);
  }

  public VolumeRecord withEra(int next) {
    return with(copy -> copy.era = next);
  }

  /** Whether nodes use it over NFS. Fixed at creation. */
  public boolean shared() {
    return spec.uses().stream().anyMatch(VolumeUse::overNfs);
  }

  public VolumeRecord withShare(Share next) {
    return with(copy -> copy.share = Optional.of(next).filter(it -> !it.clients().isEmpty()));
  }

  VolumeRecord withPublication(Optional<Publication> next) {
    return with(copy -> copy.publication = next);
  }

  VolumeRecord withOperations(Operations next) {
    return with(copy -> copy.operations = next);
  }

  public VolumeRecord withLoss(DataLoss next) {
    return with(copy -> copy.loss = Optional.of(next).filter(it -> !it.equals(DataLoss.NONE)));
  }

  public VolumeRecord withTrash(Optional<TrashEntry> next) {
    return with(copy -> copy.trash = next);
  }

  public VolumeRecord withRewind(Rewind next) {
    return with(copy -> copy.rewind = Optional.of(next));
  }

  public VolumeRecord withoutRewind() {
    return with(copy -> copy.rewind = Optional.empty());
  }

  public VolumeRecord withHistory(VolumeHistory next) {
    return with(
        copy -> copy.history = Optional.of(next).filter(it -> !it.equals(VolumeHistory.NONE)));
  }

  public VolumeRecord withRollbackJob(Optional<RollbackJob> next) {
    return with(copy -> copy.rollbackJob = next);
  }

  public VolumeRecord withReplacement(Optional<Replacement> next) {
    return with(copy -> copy.replacement = next);
  }

  /** See {@link DivergenceRules#keeping}. As after a promotion, no bookmark is valid. */
  public VolumeRecord keeping(long replica) {
    return withMembership(DivergenceRules.keeping(membership, replica))
        .withSnapshots(snapshots.withBookmarks(List.of()));
  }

  public VolumeRecord withComparison(Comparison next) {
    return with(copy -> copy.comparison = Optional.of(next));
  }

  public VolumeRecord withRepair(FileSystemRepair next) {
    return with(copy -> copy.repair = Optional.of(next));
  }

  public VolumeRecord withEvictions(List<EvictionTime> next) {
    return with(copy -> copy.evictions = next);
  }

  private VolumeRecord with(Consumer<Builder> change) {
    Builder copy = new Builder();
    change.accept(copy);
    return copy.build();
  }

  /** Starts as a copy of this record. */
  private final class Builder {
    VolumeSpec spec = spec();
    Membership membership = membership();
    FormatState format = format();
    String fsType = fsType();
    Optional<Publication> publication = publication();
    Operations operations = operations();
    Optional<WrappedKey> key = key();
    SnapshotBook snapshots = snapshots();
    Optional<ContentSource> source = source();
    Integer era = era();
    Optional<Share> share = share();
    Optional<DataLoss> loss = loss();
    Optional<TrashEntry> trash = trash();
    Optional<Rewind> rewind = rewind();
    Optional<VolumeHistory> history = history();
    Optional<RollbackJob> rollbackJob = rollbackJob();
    Optional<Replacement> replacement = replacement();
    Optional<Comparison> comparison = comparison();
    Optional<FileSystemRepair> repair = repair();
    List<EvictionTime> evictions = evictions();

    VolumeRecord build() {
      return new VolumeRecord(
          id,
          spec,
          membership,
          format,
          fsType,
          publication,
          operations,
          key,
          snapshots,
          source,
          era,
          share,
          loss,
          trash,
          rewind,
          history,
          rollbackJob,
          replacement,
          comparison,
          repair,
          evictions);
    }
  }

  /** For messages: its claim, or else its name. A deleted volume's claim may have a successor. */
  public String displayName() {
    return visible()
        ? spec.claim().map(ClaimState::qualifiedName).orElse(spec.name())
        : spec.name();
  }
}
