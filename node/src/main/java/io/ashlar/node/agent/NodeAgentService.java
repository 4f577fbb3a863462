package io.ashlar.node.agent;

import io.ashlar.control.MembershipMapping;
import io.ashlar.control.v1.CloseCoordinatorReply;
import io.ashlar.control.v1.CloseCoordinatorRequest;
import io.ashlar.control.v1.CreateReplicaReply;
import io.ashlar.control.v1.CreateReplicaRequest;
import io.ashlar.control.v1.DeleteReplicaReply;
import io.ashlar.control.v1.DeleteReplicaRequest;
import io.ashlar.control.v1.FenceReply;
import io.ashlar.control.v1.FenceRequest;
import io.ashlar.control.v1.HoldAnswersReply;
import io.ashlar.control.v1.HoldAnswersRequest;
import io.ashlar.control.v1.ListBlocksReply;
import io.ashlar.control.v1.ListBlocksRequest;
import io.ashlar.control.v1.ListReplicasReply;
import io.ashlar.control.v1.ListReplicasRequest;
import io.ashlar.control.v1.NodeAgentGrpc;
import io.ashlar.control.v1.OpenCoordinatorReply;
import io.ashlar.control.v1.OpenCoordinatorRequest;
import io.ashlar.control.v1.ReleaseAnswersReply;
import io.ashlar.control.v1.ReleaseAnswersRequest;
import io.ashlar.control.v1.ResizeReply;
import io.ashlar.control.v1.ResizeRequest;
import io.ashlar.control.v1.ResyncProgress;
import io.ashlar.control.v1.TakeSnapshotReply;
import io.ashlar.control.v1.TakeSnapshotRequest;
import io.ashlar.control.v1.VerifyBlocksReply;
import io.ashlar.control.v1.VerifyBlocksRequest;
import io.ashlar.control.v1.VolumeStatusReply;
import io.ashlar.control.v1.VolumeStatusRequest;
import io.ashlar.model.Blocks;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.protocol.CoordinatorMachine.Progress;
import io.ashlar.runtime.ReplicaHost;
import io.ashlar.runtime.SnapshotBlocks;
import io.ashlar.runtime.VolumeCoordinator;
import io.ashlar.store.ReplicaStore;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Fenced;
import io.ashlar.wire.Message.Pending;
import io.ashlar.wire.Message.Sealed;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The controller's calls to a node. Those for replicas run on the store loop, those for a
 * coordinator on its volume's loop.
 */
public final class NodeAgentService extends NodeAgentGrpc.NodeAgentImplBase {

  /** Longer than applications bear. */
  private static final int HOLD_MILLIS_MAX = 10_000;

  private final Executor loop;
  private final ReplicaHost replicas;
  private final PerLoop<Coordinators> loops;
  private final BiConsumer<VolumeId, Long> resized;
  private final LongSupplier nanos;
  private final ReplicaInventory inventory;

  /**
   * @param resized told on the loop when a volume has a new size, for its device
   */
  public NodeAgentService(
      Executor loop,
      ReplicaHost replicas,
      Coordinators coordinators,
      BiConsumer<VolumeId, Long> resized,
      LongSupplier nanos) {
    this(loop, replicas, PerLoop.single(coordinators), resized, nanos);
  }

  public NodeAgentService(
      Executor loop,
      ReplicaHost replicas,
      PerLoop<Coordinators> loops,
      BiConsumer<VolumeId, Long> resized,
      LongSupplier nanos) {
    this.loop = loop;
    this.replicas = replicas;
    this.loops = loops;
    this.resized = resized;
    this.nanos = nanos;
    this.inventory = new ReplicaInventory(replicas, nanos);
  }

  /** Looks for changes of the replicas that controllers should fetch. Call on the store loop. */
  public void sampleInventory() {
    inventory.sample(false);
  }

  /** For heartbeats; 0 before the first sample. Any thread. */
  public long inventoryVersion() {
    return inventory.announcedVersion();
  }

  private static <T> void answer(StreamObserver<T> observer, T reply) {
    observer.onNext(reply);
    observer.onCompleted();
  }

  /**
   * Runs on the loop; a bad value in the request is the caller's, anything else ends the call as
   * internal.
   */
  private void onLoop(StreamObserver<?> observer, Runnable task) {
    loop.execute(() -> validating(observer, task));
  }

  private void onVolumeLoop(
      String volume, StreamObserver<?> observer, Consumer<Coordinators> task) {
    validating(
        observer,
        () -> {
          Coordinators home = loops.lookUp(new VolumeId(volume));
          home.loop().execute(() -> validating(observer, () -> task.accept(home)));
        });
  }

  private static void validating(StreamObserver<?> observer, Runnable task) {
    try {
      task.run();
    } catch (IllegalArgumentException e) {
      observer.onError(Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asException());
    }
  }

  @Override
  public void createReplica(
      CreateReplicaRequest request, StreamObserver<CreateReplicaReply> observer) {
    onLoop(
        observer,
        () -> {
          ReplicaMeta meta =
              ReplicaMeta.created(
                  new VolumeId(request.getVolumeId()),
                  request.getReplica(),
                  request.getIncarnation(),
                  ControlMapping.size(request.getSizeBytes()),
                  MembershipMapping.view(request.getView()));
          replicas.create(
              request.hasSource()
                  ? meta.clonedFrom(MembershipMapping.source(request.getSource()))
                  : meta,
              error -> finish(observer, error, CreateReplicaReply.getDefaultInstance()));
        });
  }

  private static <T> void finish(StreamObserver<T> observer, Optional<String> error, T reply) {
    if (error.isPresent()) {
      observer.onError(Status.RESOURCE_EXHAUSTED.withDescription(error.get()).asException());
    } else {
      answer(observer, reply);
    }
  }

  @Override
  public void deleteReplica(
      DeleteReplicaRequest request, StreamObserver<DeleteReplicaReply> observer) {
    onLoop(
        observer,
        () ->
            replicas.delete(
                new VolumeId(request.getVolumeId()),
                request.getIncarnation(),
                error -> finish(observer, error, DeleteReplicaReply.getDefaultInstance())));
  }

  @Override
  public void listReplicas(
      ListReplicasRequest request, StreamObserver<ListReplicasReply> observer) {
    onLoop(
        observer,
        () -> {
          ListReplicasReply.Builder reply = inventory.list(request);
          if (request.getDetailed()) {
            var _ =
                Coordinators.visitAll(loops, each -> addCoordinator(each, reply))
                    .whenComplete(
                        (_, failure) -> {
                          if (failure == null) {
                            answer(observer, reply.build());
                          } else {
                            observer.onError(failure);
                          }
                        });
          } else {
            answer(observer, reply.build());
          }
        });
  }

  /** One that its record names; others have nothing to say. */
  private static void addCoordinator(VolumeCoordinator coordinator, ListReplicasReply.Builder to) {
    coordinator
        .machine()
        .view()
        .filter(view -> view.membership().names(coordinator.self().instance()))
        .ifPresent(
            view ->
                to.addCoordinatorsBuilder()
                    .setVolumeId(view.volume().value())
                    .setMembership(MembershipMapping.message(view.membership())));
  }

  @Override
  public void verifyBlocks(
      VerifyBlocksRequest request, StreamObserver<VerifyBlocksReply> observer) {
    Consumer<Optional<Set<Long>>> respond =
        corrupt ->
            corrupt.ifPresentOrElse(
                blocks ->
                    answer(
                        observer,
                        VerifyBlocksReply.newBuilder().addAllCorruptBlocks(blocks).build()),
                () ->
                    observer.onError(
                        Status.FAILED_PRECONDITION
                            .withDescription("no complete replica is readable here")
                            .asException()));
    onLoop(
        observer,
        () ->
            trustedStore(request.getVolumeId())
                .ifPresentOrElse(
                    store -> new BlockVerification(store, request.getBlocksList(), respond).run(),
                    () -> respond.accept(Optional.empty())));
  }

  private Optional<ReplicaStore> trustedStore(String volume) {
    return replicas
        .replica(new VolumeId(volume))
        .filter(machine -> machine.clean() && machine.whole())
        .flatMap(machine -> replicas.store(machine.meta().volume()));
  }

  @Override
  public void fence(FenceRequest request, StreamObserver<FenceReply> observer) {
    onLoop(
        observer,
        () ->
            replicas.fence(
                new VolumeId(request.getVolumeId()),
                request.getReplica(),
                request.getIncarnation(),
                MembershipMapping.view(request.getView()),
                message -> fenced(message, observer)));
  }

  private static void fenced(Message message, StreamObserver<FenceReply> observer) {
    switch (message) {
      case Sealed sealed ->
          answer(
              observer,
              FenceReply.newBuilder().setPromised(true).setPromisedEpoch(sealed.epoch()).build());
      case Pending pending ->
          answer(
              observer,
              FenceReply.newBuilder()
                  .setPendingMillis(1 + pending.afterNanos() / 1_000_000)
                  .build());
      case Fenced higher ->
          answer(observer, FenceReply.newBuilder().setPromisedEpoch(higher.promise()).build());
      case Message.Refused refused ->
          observer.onError(
              Status.FAILED_PRECONDITION.withDescription(refused.reason()).asException());
      default ->
          observer.onError(Status.INTERNAL.withDescription("unexpected answer").asException());
    }
  }

  @Override
  public void resize(ResizeRequest request, StreamObserver<ResizeReply> observer) {
    onLoop(
        observer,
        () -> {
          VolumeId volume = new VolumeId(request.getVolumeId());
          long sizeBytes = ControlMapping.size(request.getSizeBytes());
          replicas.resize(
              volume,
              sizeBytes,
              error -> {
                if (error.isEmpty()) {
                  growAttachment(volume, sizeBytes, observer);
                } else {
                  finish(observer, error, ResizeReply.getDefaultInstance());
                }
              });
        });
  }

  private void growAttachment(
      VolumeId volume, long sizeBytes, StreamObserver<ResizeReply> observer) {
    onVolumeLoop(
        volume.value(),
        observer,
        coordinators -> {
          coordinators.find(volume).ifPresent(VolumeCoordinator::recordMayHaveChanged);
          resized.accept(volume, sizeBytes);
          answer(observer, ResizeReply.getDefaultInstance());
        });
  }

  @Override
  public void openCoordinator(
      OpenCoordinatorRequest request, StreamObserver<OpenCoordinatorReply> observer) {
    validating(
        observer,
        () -> {
          VolumeId volume = new VolumeId(request.getVolumeId());
          Coordinators home = loops.assign(volume);
          home.loop()
              .execute(
                  () -> {
                    home.openForRepair(volume);
                    answer(observer, OpenCoordinatorReply.getDefaultInstance());
                  });
        });
  }

  @Override
  public void closeCoordinator(
      CloseCoordinatorRequest request, StreamObserver<CloseCoordinatorReply> observer) {
    onVolumeLoop(
        request.getVolumeId(),
        observer,
        coordinators -> {
          coordinators.closeRepair(new VolumeId(request.getVolumeId()));
          answer(observer, CloseCoordinatorReply.getDefaultInstance());
        });
  }

  @Override
  public void takeSnapshot(
      TakeSnapshotRequest request, StreamObserver<TakeSnapshotReply> observer) {
    VolumeId volume = new VolumeId(request.getVolumeId());
    int number = request.getNumber();
    if (number <= 0 || number > Snapshot.NUMBER_MAX) {
      observer.onError(
          Status.INVALID_ARGUMENT
              .withDescription("no snapshot of " + volume + " can have number " + number)
              .asRuntimeException());
      return;
    }
    onVolumeLoop(
        request.getVolumeId(),
        observer,
        coordinators ->
            coordinator(coordinators, request.getVolumeId(), request.getCoordinator())
                .ifPresentOrElse(
                    it -> it.takeSnapshot(number, taken -> taken(volume, number, taken, observer)),
                    () ->
                        observer.onError(
                            Status.FAILED_PRECONDITION
                                .withDescription("that coordinator of " + volume + " is not here")
                                .asRuntimeException())));
  }

  @Override
  public void holdAnswers(HoldAnswersRequest request, StreamObserver<HoldAnswersReply> observer) {
    onVolumeLoop(
        request.getVolumeId(),
        observer,
        coordinators -> {
          long nanos = Math.min(request.getMillis(), HOLD_MILLIS_MAX) * 1_000_000L;
          boolean holds =
              coordinator(coordinators, request.getVolumeId(), request.getCoordinator())
                  .filter(it -> it.holdAnswers(request.getToken(), nanos))
                  .isPresent();
          if (holds) {
            answer(observer, HoldAnswersReply.getDefaultInstance());
          } else {
            observer.onError(
                Status.FAILED_PRECONDITION
                    .withDescription(
                        "that coordinator of "
                            + request.getVolumeId()
                            + " does not serve here now, or another group is being snapshot")
                    .asRuntimeException());
          }
        });
  }

  @Override
  public void releaseAnswers(
      ReleaseAnswersRequest request, StreamObserver<ReleaseAnswersReply> observer) {
    onVolumeLoop(
        request.getVolumeId(),
        observer,
        coordinators -> {
          boolean held =
              coordinator(coordinators, request.getVolumeId(), request.getCoordinator())
                  .filter(it -> it.releaseAnswers(request.getToken()))
                  .isPresent();
          answer(observer, ReleaseAnswersReply.newBuilder().setHeld(held).build());
        });
  }

  private static Optional<VolumeCoordinator> coordinator(
      Coordinators coordinators, String volume, long instance) {
    return coordinators.find(new VolumeId(volume)).filter(it -> it.self().instance() == instance);
  }

  private static void taken(
      VolumeId volume,
      int number,
      Optional<Snapshot> taken,
      StreamObserver<TakeSnapshotReply> observer) {
    if (taken.isPresent()) {
      answer(observer, TakeSnapshotReply.getDefaultInstance());
    } else {
      observer.onError(
          Status.ABORTED
              .withDescription(
                  String.format(
                      "the coordinator of %s ended, or began a newer one, before snapshot %s was"
                          + " there",
                      volume, number))
              .asRuntimeException());
    }
  }

  @Override
  public void listBlocks(ListBlocksRequest request, StreamObserver<ListBlocksReply> observer) {
    onLoop(
        observer,
        () -> {
          Optional<ReplicaStore> store = trustedStore(request.getVolumeId());
          Optional<Snapshot> base =
              store.flatMap(
                  its ->
                      its.snapshots().stream()
                          .filter(each -> each.number() == request.getBaseSnapshot())
                          .findFirst());
          if (store.isEmpty() || (request.getBaseSnapshot() != 0 && base.isEmpty())) {
            listed(observer, Optional.empty());
          } else {
            SnapshotBlocks.list(
                store.get(),
                request.getSnapshot(),
                base,
                request.getFromBlock(),
                page -> listed(observer, page));
          }
        });
  }

  private static void listed(
      StreamObserver<ListBlocksReply> observer, Optional<SnapshotBlocks.Page> page) {
    if (page.isEmpty()) {
      observer.onError(
          Status.FAILED_PRECONDITION
              .withDescription("no whole copy with these snapshots is here")
              .asRuntimeException());
      return;
    }
    ListBlocksReply.Builder reply = ListBlocksReply.newBuilder();
    for (SnapshotBlocks.Range range : page.get().ranges()) {
      reply.addRangesBuilder().setFirstBlock(range.first()).setBlocks(range.count());
    }
    if (page.get().nextBlock() >= 0) {
      reply.setNextBlock(page.get().nextBlock());
    }
    answer(observer, reply.build());
  }

  @Override
  public void volumeStatus(
      VolumeStatusRequest request, StreamObserver<VolumeStatusReply> observer) {
    onVolumeLoop(
        request.getVolumeId(),
        observer,
        coordinators -> {
          VolumeStatusReply.Builder reply = VolumeStatusReply.newBuilder();
          coordinators
              .find(new VolumeId(request.getVolumeId()))
              .ifPresent(
                  it -> {
                    reply.setCoordinatorHere(true).setState(it.state().name());
                    reply.setMessage(it.machine().waitingFor());
                    it.machine()
                        .progress()
                        .ifPresent(at -> reply.addResyncs(progress(at, nanos.getAsLong())));
                  });
          answer(observer, reply.build());
        });
  }

  static ResyncProgress progress(Progress at, long nowNanos) {
    long seconds = Math.max(1, (nowNanos - at.startedAt()) / 1_000_000_000L);
    long rate = at.extentsDone() * Blocks.EXTENT_BYTES / seconds;
    long left = at.extentsLeft() * Blocks.EXTENT_BYTES;
    return ResyncProgress.newBuilder()
        .setReplica(at.replica())
        .setDoneBytes(at.extentsDone() * Blocks.EXTENT_BYTES)
        .setLeftBytes(left)
        .setBytesPerSecond(rate)
        .setSecondsLeft(rate == 0 ? 0 : left / rate)
        .build();
  }
}
