package io.ashlar.controller.sim;

import io.ashlar.control.MembershipMapping;
import io.ashlar.control.v1.CompareAndSetReply;
import io.ashlar.control.v1.CompareAndSetRequest;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.ComparisonProgress;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.DivergenceRules;
import io.ashlar.model.FailureMode;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.MultiAttachRules;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.Snapshot;
import io.ashlar.model.StaleReplicaRules;
import io.ashlar.model.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * A coordinator as the controller sees it: it evicts, resyncs, repairs and takes snapshots by
 * compare-and-sets that production code judges. Like the real one, it reloads its record only when
 * it is told to, loses a race or finds a higher promise.
 */
final class ModelCoordinator {
  /**
   * Applications stop adding data at this share of a pool, so that any ENOSPC is the controller's.
   */
  static final double APPLICATION_LIMIT = 0.85;

  final CoordinatorRef self;

  /** Of its attachment; empty if it was opened for repair. */
  OptionalLong generation;

  /** It has served a standby's job, and may serve the next. */
  boolean retained;

  private final World world;
  private final ModelNode node;
  private final Truth volume;
  private final ModelComparison comparison = new ModelComparison();
  private VolumeView view;
  private Membership membership;
  private boolean reload = true;
  private boolean opened;
  private boolean closing;
  private boolean serving;
  private boolean snapshotWaits;
  private int sealedEpoch;
  private long deviceBytes;
  private long settled;
  private long acknowledged;
  private long writtenToken;

  ModelCoordinator(World world, ModelNode node, Truth volume, OptionalLong generation) {
    this.world = world;
    this.node = node;
    this.volume = volume;
    this.writtenToken = this.volume.content.token();
    this.generation = generation;
    this.self = new CoordinatorRef(node.id, node.stateDirId, world.random.nextLong());
  }

  void recordMayHaveChanged() {
    reload = true;
  }

  void reassign(OptionalLong next) {
    generation = next;
    retained = next.isEmpty();
    reload = true;
  }

  void close() {
    retained = false;
    closing = true;
    step();
  }

  Optional<Membership> membership() {
    return Optional.ofNullable(membership).filter(it -> it.names(self.instance()));
  }

  void step() {
    serving = false;
    try {
      if (reload) {
        load(world.getVolume(node, volume.id));
      }
      if (isReplaced() || (closing && !membership.names(self.instance()))) {
        end();
      } else if (closing) {
        if (swap(MultiAttachRules.vacated(membership).withCoordinator(Optional.empty()))) {
          end();
        }
      } else if (opened || open()) {
        serve();
      }
    } catch (RefusedException refused) {
      Violation.require(
          refused.kind() != RefusedException.Kind.WRONG_STATE
              || refused.getMessage().matches(".*(no coordinator may|is attached to|registered).*"),
          "the model broke the protocol: %s",
          refused.getMessage());
      reload = true;
      if (refused.kind() != RefusedException.Kind.UNREACHABLE || closing) {
        end();
      }
    } catch (ClusterStore.StoreException unknown) {
      reload = true;
      if (closing) {
        end();
      }
    }
  }

  private void load(VolumeView next) {
    deviceBytes = view == null ? next.getSizeBytes() : deviceBytes;
    view = next;
    membership = MembershipMapping.membership(next.getMembership());
    settled = Math.max(settled, membership.settled());
    opened |= membership.names(self.instance());
    reload = false;
  }

  private boolean isReplaced() {
    boolean revoked =
        generation.isPresent()
            ? generation.getAsLong() != generationHere() || isAttachedElsewhere()
            : !retained
                && membership.attachment().filter(it -> !it.node().equals(node.id)).isPresent();
    return revoked || (opened && !membership.names(self.instance()));
  }

  private long generationHere() {
    return membership.isMultiAttached()
        ? membership.generationOf(node.id)
        : membership.generation();
  }

  private boolean isAttachedElsewhere() {
    return membership.isMultiAttached()
        && membership.attachment().filter(it -> !it.node().equals(node.id)).isPresent();
  }

  private void end() {
    node.coordinators.remove(volume.id, this);
  }

  private boolean open() {
    return propose(
        MultiAttachRules.opened(membership, node.id, generation.isPresent())
            .withCoordinator(Optional.of(self))
            .withEpoch(membership.epoch() + 1));
  }

  /** A change under a new epoch. */
  private boolean swap(Membership next) {
    return propose(next.withEpoch(membership.epoch() + 1).withSettled(settled));
  }

  private boolean propose(Membership next) {
    CompareAndSetRequest request =
        CompareAndSetRequest.newBuilder()
            .setVolumeId(volume.id.value())
            .setExpectedRevision(view.getRevision())
            .setCaller(MembershipMapping.message(self))
            .setMembership(MembershipMapping.message(next))
            .build();
    if (next.inSyncCount() < membership.inSyncCount() && node.link.delays(request)) {
      return false;
    }
    CompareAndSetReply reply = world.compareAndSet(request);
    load(reply.getVolume());
    return reply.getSwapped();
  }

  private Optional<ModelReplica> reach(Member member) {
    return Optional.ofNullable(world.nodes.get(member.node()))
        .filter(node::reaches)
        .flatMap(it -> it.find(volume.id, member))
        .filter(it -> it.pool.hungSinceNanos.isEmpty() && !it.awaitsSource && !it.isQuarantined());
  }

  private List<Member> inSync() {
    return membership.members().stream().filter(Member::inSync).toList();
  }

  private List<ModelReplica> inSyncReplicas() {
    return inSync().stream().flatMap(member -> reach(member).stream()).toList();
  }

  private void serve() {
    Membership drained = MultiAttachRules.removed(membership, _ -> generation.isPresent());
    if (!drained.equals(membership) && !propose(drained)) {
      return;
    }
    if (inSyncReplicas().stream().anyMatch(it -> it.promise.epoch() > membership.epoch())) {
      reload = true;
      return;
    }
    List<Member> faulty =
        inSync().stream()
            .filter(it ->
                reach(it).filter(replica -> !replica.shardMissing && !wentBack(replica)).isEmpty())
            .toList();
    if (faulty.size() == inSync().size()) {
      reload = true;
      return;
    }
    List<Member> silent = faulty.stream().filter(it -> !isConnected(it)).toList();
    if (!silent.isEmpty() && silent.equals(faulty) && isIdle()) {
      serving = true;
      return;
    }
    if ((!silent.isEmpty() && !mayEvict(silent, faulty)) || awaitsHungDisk(faulty)) {
      reload = true;
      return;
    }
    if (faulty.isEmpty()) {
      faulty = inSync().stream().filter(it -> canAvoid(it) && !isIdle()).limit(1).toList();
    }
    if (!faulty.isEmpty() && !evict(faulty)) {
      return;
    }
    seal();
    List<Member> leaving = inSync().stream().filter(Member::leaving).toList();
    if (!leaving.isEmpty() && canDropLeaving()) {
      SafetyChecks.beforeDropping(volume, membership, view.getReplicas() + 1);
      if (!evict(leaving)) {
        return;
      }
      seal();
    }
    repairCorruption();
    if (generation.isPresent() && membership.rollback() != 0) {
      rollBack();
      if (membership.rollback() != 0 && !reload) {
        resync();
      }
      return;
    }
    serving = true;
    if (generation.isPresent() && membership.inSyncNodes() >= copiesToWrite()) {
      write();
    }
    resync();
  }

  /** By the record, by the writes that it has acknowledged, or by another replica that responds. */
  private boolean wentBack(ModelReplica replica) {
    return replica.node.machine.isPresent()
        && (StaleReplicaRules.lacksPromise(membership.settled(), replica.promise.epoch())
            || replica.reached < acknowledged
            || StaleReplicaRules.lacksWrites(membership, replica.reached, /* clean= */ true)
            || inSyncReplicas().stream()
                .anyMatch(it -> it.isWhole() && it.reached > replica.reached));
  }

  private boolean isConnected(Member member) {
    return Optional.ofNullable(world.nodes.get(member.node())).filter(node::reaches).isPresent();
  }

  /** Whether no work waits that an eviction could let proceed. */
  private boolean isIdle() {
    return !view.getAdvice().getOperationWaits()
        && sealedEpoch == membership.epoch()
        && !snapshotWaits
        && membership.rollback() == 0
        && (generation.isEmpty()
            || (volume.content.quiet && volume.content.token() == writtenToken))
        && membership.members().stream()
            .noneMatch(it -> it.inSync() ? it.leaving() && canDropLeaving() : isConnected(it));
  }

  /**
   * It leaves a single node in sync only for a request, or if the others are known to be at fault.
   */
  private boolean mayEvict(List<Member> silent, List<Member> faulty) {
    return inSync().stream().filter(it -> !faulty.contains(it)).map(Member::node).distinct().count()
            > 1
        || (copiesToWrite() == 1 && (generation.isPresent() || snapshotWaits))
        || silent.stream()
            .allMatch(it -> view.getAdvice().getFaultyList().contains(it.node().value()));
  }

  /** A replica on a hung disk stays in sync while its eviction would let no work proceed. */
  private boolean awaitsHungDisk(List<Member> faulty) {
    return !faulty.isEmpty()
        && faulty.stream().allMatch(this::isOnHungDisk)
        && inSync().size() - faulty.size() < copiesToWrite()
        && !view.getAdvice().getOperationWaits()
        && membership.members().stream().noneMatch(it -> !it.inSync() && reach(it).isPresent());
  }

  private boolean isOnHungDisk(Member member) {
    return isConnected(member)
        && world
            .nodes
            .get(member.node())
            .find(volume.id, member)
            .filter(it -> it.pool.hungSinceNanos.isPresent())
            .isPresent();
  }

  private boolean canAvoid(Member member) {
    List<String> unreliable = view.getAdvice().getUnreliableList();
    return unreliable.contains(member.node().value())
        && inSync().stream()
                .map(it -> it.node().value())
                .filter(it -> !unreliable.contains(it))
                .distinct()
                .count()
            >= Math.max(2, copiesToWrite());
  }

  /** The dry run takes one step, and the writes another. */
  private void rollBack() {
    if (membership.canCancelRollback()) {
      propose(membership.withRollbackUnstarted(false));
    } else if (!world.slow.contains(World.Work.JOBS)) {
      volume.content.rollBack(membership.rollback());
      propose(membership.withRollback(0));
    }
  }

  boolean isServing() {
    return serving;
  }

  /** The kernel resizes an NBD or ublk device only while its requests complete. */
  boolean growDevice(long sizeBytes) {
    if (generation.isEmpty() || view == null || sizeBytes <= deviceBytes) {
      return true;
    }
    if (!serving || membership.inSyncNodes() < copiesToWrite()) {
      return false;
    }
    deviceBytes = sizeBytes;
    return true;
  }

  private int copiesToWrite() {
    FailureMode.Kind kind =
        FailureMode.Kind.valueOf(view.getFailureMode().toUpperCase(Locale.ROOT));
    return new FailureMode(kind, 0).copiesToWrite(view.getReplicas());
  }

  private boolean canDropLeaving() {
    return membership.stayingCount() > view.getReplicas();
  }

  private boolean evict(List<Member> members) {
    Membership next = membership;
    for (Member member : members) {
      next =
          next.withMember(
              member.replica(), it -> it.withState(ReplicaState.OUTDATED).withLastInSync(settled));
    }
    return swap(next);
  }

  private void seal() {
    sealedEpoch = membership.epoch();
    for (ModelReplica replica : inSyncReplicas()) {
      replica.resyncing = false; // a join whose response was lost
      Violation.require(
          replica.promise.epoch() > membership.epoch() || !volume.wanted || volume.isGood(replica),
          "a stale replica on %s is served: %s",
          replica.node.id,
          volume);
      replica.promise(MembershipRules.view(membership));
      if (replica.snapshots.keySet().retainAll(membership.snapshots())) {
        replica.node.changed(replica);
      }
    }
    settled = Math.max(settled, Version.of(membership.epoch(), 0));
    inSyncReplicas().forEach(it -> it.watermark = Math.max(it.watermark, settled));
  }

  /** Read repair; a block that no replica has intact stays corrupt. */
  private void repairCorruption() {
    List<ModelReplica> replicas = inSyncReplicas();
    for (ModelReplica replica : replicas) {
      if (replica.corrupt.removeIf(
          block -> replicas.stream().anyMatch(it -> !it.corrupt.contains(block)))) {
        replica.node.changed(replica);
      }
    }
  }

  ComparisonProgress compare(ComparisonProgress from) {
    List<ModelReplica> replicas = new ArrayList<>();
    for (long replica : serving ? from.replicas() : List.<Long>of()) {
      membership
          .member(replica)
          .filter(Member::inSync)
          .flatMap(this::reach)
          .ifPresent(replicas::add);
    }
    return comparison.resume(
        world, from, replicas.size() == from.sides().size() ? replicas : List.of());
  }

  OptionalLong lastVersion() {
    return serving ? OptionalLong.of(settled) : OptionalLong.empty();
  }

  private void write() {
    if (volume.content.quiet && volume.content.token() == writtenToken) {
      return;
    }
    writtenToken = volume.content.token();
    List<ModelReplica> replicas = inSyncReplicas();
    long bytes = Math.min(volume.growthBytes, node.capacityBytes / 10);
    boolean fits =
        replicas.stream()
            .allMatch(
                it -> it.pool.usedBytes() + bytes <= APPLICATION_LIMIT * it.pool.capacityBytes);
    volume.growthBytes = fits ? volume.growthBytes - bytes : 0;
    volume.writes++;
    volume.writeMillis.put(volume.writes, world.loop.epochMillis());
    settled++;
    volume.versionMillis.put(settled, world.loop.epochMillis());
    acknowledged = settled;
    node.machine.ifPresent(_ -> node.flushed.put(volume.id.value(), settled));
    for (ModelReplica replica : replicas) {
      replica.writes = volume.writes;
      replica.reached = settled;
      if (fits && bytes > 0) {
        long added = Math.min(bytes, replica.sizeBytes - replica.storedBytes);
        replica.storedBytes += added;
        if (!replica.snapshots.isEmpty()) { // the rest overwrites blocks, which a snapshot keeps
          replica.snapshots.merge(replica.snapshots.lastEntry().getKey(), bytes - added, Long::sum);
        }
        replica.node.changed(replica);
        world.activity++;
      }
    }
  }

  private void resync() {
    for (Member member : membership.members()) {
      Optional<ModelReplica> target = reach(member);
      if (member.state() == ReplicaState.SYNCING && target.isEmpty()) {
        propose(membership.withMember(member.replica(), it -> it.withState(ReplicaState.OUTDATED)));
        return;
      }
      if (target.isPresent()
          && !member.inSync()
          && !canAvoid(member)
          && member.state() != ReplicaState.FAILED
          && !(member.leaving() && canDropLeaving())) {
        copyTo(member, target.get());
        return;
      }
    }
  }

  private void copyTo(Member member, ModelReplica target) {
    long attempt = world.random.nextLong() | 1;
    if (member.state() != ReplicaState.SYNCING
        && !propose(
            membership.withMember(
                member.replica(),
                it -> it.withState(ReplicaState.SYNCING).withJoinAttempt(attempt)))) {
      return;
    }
    if (world.slow.contains(World.Work.RESYNCS)) {
      return;
    }
    ModelReplica source = inSyncReplicas().getFirst();
    long bytes = Math.min(source.bytes() - target.bytes(), target.node.resyncBudgetBytes);
    target.node.resyncBudgetBytes -= Math.max(0, bytes);
    target.storedBytes = target.bytes() + bytes;
    target.snapshots.clear();
    target.resyncing = true;
    target.writes = -1;
    target.shardMissing = false;
    target.promise(MembershipRules.view(membership));
    target.node.changed(target);
    world.activity++;
    Violation.require(
        bytes <= 0 || target.pool.usedBytes() < 0.99 * target.pool.capacityBytes,
        "a copy fills the pool of %s: %s",
        target.node,
        volume);
    if (target.bytes() == source.bytes()) {
      target.storedBytes = source.storedBytes;
      target.snapshots.putAll(source.snapshots);
      target.writes = source.writes;
      target.reached = source.reached;
      target.sizeBytes = source.sizeBytes;
      target.corrupt.clear();
      target.corrupt.addAll(source.corrupt);
      if (member.lastInSync() <= DivergenceRules.DIVERGED) { // a delta misses what was forgotten
        target.forgotten.clear();
        target.forgotten.addAll(source.forgotten);
        target.writesWhenForgetting = source.writesWhenForgetting;
      }
      if (swap(membership.withMember(member.replica(), it -> it.withState(ReplicaState.IN_SYNC)))) {
        target.resyncing = false;
        serve();
      }
    }
  }

  /** Whether the record names the snapshot now; empty if this coordinator does not serve. */
  Optional<Boolean> takeSnapshot(int number) {
    reload = true;
    snapshotWaits = true;
    step();
    snapshotWaits = false;
    if (!serving
        || inSyncReplicas().size() < inSync().size()
        || world.slow.contains(World.Work.SNAPSHOTS)) {
      return Optional.empty();
    }
    if (membership.snapshots().stream().anyMatch(it -> it.number() >= number)) {
      return Optional.of(membership.snapshot(number).isPresent());
    }
    long newest = membership.snapshots().stream().mapToLong(Snapshot::version).max().orElse(0);
    Snapshot snapshot = new Snapshot(number, Math.max(settled, newest));
    inSyncReplicas().forEach(replica -> replica.snapshots.put(snapshot, 0L));
    volume.content.snapshot(number);
    reload = true; // in case the response is lost
    return Optional.of(propose(membership.withSnapshot(snapshot)));
  }

  /** The bytes that each running resync has copied, by replica. */
  Map<Long, Long> progress() {
    Map<Long, Long> done = new TreeMap<>();
    membership().stream()
        .flatMap(it -> it.members().stream())
        .filter(member -> member.state() == ReplicaState.SYNCING)
        .forEach(member ->
            reach(member).ifPresent(replica -> done.put(member.replica(), replica.bytes())));
    return done;
  }
}
