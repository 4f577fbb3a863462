package io.ashlar.node.internal.rpc;

import static io.ashlar.model.Invariants.require;
import static io.ashlar.node.internal.rpc.Calls.onLoop;
import static io.ashlar.node.internal.rpc.Calls.onVolumeLoop;
import static io.ashlar.node.internal.rpc.Calls.respond;

import io.ashlar.control.MembershipMapping;
import io.ashlar.control.v1.CreateReplicaReply;
import io.ashlar.control.v1.CreateReplicaRequest;
import io.ashlar.control.v1.DeleteReplicaReply;
import io.ashlar.control.v1.DeleteReplicaRequest;
import io.ashlar.control.v1.FenceReply;
import io.ashlar.control.v1.FenceRequest;
import io.ashlar.control.v1.HydrateReply;
import io.ashlar.control.v1.HydrateRequest;
import io.ashlar.control.v1.ListReplicasReply;
import io.ashlar.control.v1.ListReplicasRequest;
import io.ashlar.control.v1.ResizeReply;
import io.ashlar.control.v1.ResizeRequest;
import io.ashlar.model.Blocks;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.runtime.ReplicaHost;
import io.ashlar.runtime.VolumeCoordinator;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Fenced;
import io.ashlar.wire.Message.Pending;
import io.ashlar.wire.Message.Sealed;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Creates, deletes, lists, fences and resizes replicas, on the store loop. */
final class ReplicaRequests {
  /** Block addresses have 40 bits. */
  private static final long SIZE_BYTES_MAX = (1L << 40) * Blocks.BLOCK_BYTES;

  private final Executor loop;
  private final ReplicaHost replicas;
  private final ReplicaInventory inventory;
  private final PerLoop<Coordinators> loops;
  private final BiConsumer<VolumeId, Long> resized;

  ReplicaRequests(
      Executor loop,
      ReplicaHost replicas,
      ReplicaInventory inventory,
      PerLoop<Coordinators> loops,
      BiConsumer<VolumeId, Long> resized) {
    this.loop = loop;
    this.replicas = replicas;
    this.inventory = inventory;
    this.loops = loops;
    this.resized = resized;
  }

  void createReplica(CreateReplicaRequest request, StreamObserver<CreateReplicaReply> observer) {
    onLoop(
        loop,
        observer,
        () -> {
          ReplicaMeta meta =
              ReplicaMeta.created(
                  new VolumeId(request.getVolumeId()),
                  request.getReplica(),
                  request.getIncarnation(),
                  size(request.getSizeBytes()),
                  MembershipMapping.view(request.getView()));
          replicas.create(
              request.hasSource()
                  ? meta.clonedFrom(MembershipMapping.source(request.getSource()))
                  : meta,
              TimeUnit.SECONDS.toNanos(request.getHydrationDelaySeconds()),
              error -> finish(observer, error, CreateReplicaReply.getDefaultInstance()));
        });
  }

  void hydrate(HydrateRequest request, StreamObserver<HydrateReply> observer) {
    onLoop(
        loop,
        observer,
        () -> {
          VolumeId volume = new VolumeId(request.getVolumeId());
          if (request.getStart()) {
            replicas.startHydration(volume);
          }
          respond(
              observer,
              HydrateReply.newBuilder().setDeferred(replicas.isHydrationDeferred(volume)).build());
        });
  }

  void deleteReplica(DeleteReplicaRequest request, StreamObserver<DeleteReplicaReply> observer) {
    onLoop(
        loop,
        observer,
        () ->
            replicas.delete(
                new VolumeId(request.getVolumeId()),
                request.getIncarnation(),
                error -> finish(observer, error, DeleteReplicaReply.getDefaultInstance())));
  }

  void listReplicas(ListReplicasRequest request, StreamObserver<ListReplicasReply> observer) {
    onLoop(
        loop,
        observer,
        () -> {
          ListReplicasReply.Builder reply = inventory.list(request);
          if (request.getDetailed()) {
            var _ =
                Coordinators.visitAll(loops, each -> addCoordinator(each, reply))
                    .whenComplete(
                        (_, failure) -> {
                          if (failure == null) {
                            respond(observer, reply.build());
                          } else {
                            observer.onError(failure);
                          }
                        });
          } else {
            respond(observer, reply.build());
          }
        });
  }

  /** Skips a coordinator that its record does not name. */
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

  void fence(FenceRequest request, StreamObserver<FenceReply> observer) {
    onLoop(
        loop,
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
          respond(
              observer,
              FenceReply.newBuilder().setPromised(true).setPromisedEpoch(sealed.epoch()).build());
      case Pending pending ->
          respond(
              observer,
              FenceReply.newBuilder()
                  .setPendingMillis(1 + pending.afterNanos() / 1_000_000)
                  .build());
      case Fenced higher ->
          respond(observer, FenceReply.newBuilder().setPromisedEpoch(higher.promise()).build());
      case Message.Refused refused ->
          observer.onError(
              Status.FAILED_PRECONDITION.withDescription(refused.reason()).asException());
      default ->
          observer.onError(Status.INTERNAL.withDescription("unexpected answer").asException());
    }
  }

  void resize(ResizeRequest request, StreamObserver<ResizeReply> observer) {
    onLoop(
        loop,
        observer,
        () -> {
          VolumeId volume = new VolumeId(request.getVolumeId());
          long sizeBytes = size(request.getSizeBytes());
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
        loops,
        volume.value(),
        observer,
        coordinators -> {
          coordinators.find(volume).ifPresent(VolumeCoordinator::recordMayHaveChanged);
          resized.accept(volume, sizeBytes);
          respond(observer, ResizeReply.getDefaultInstance());
        });
  }

  private static <T> void finish(StreamObserver<T> observer, Optional<String> error, T reply) {
    if (error.isPresent()) {
      observer.onError(Status.RESOURCE_EXHAUSTED.withDescription(error.get()).asException());
    } else {
      respond(observer, reply);
    }
  }

  private static long size(long bytes) {
    require(bytes > 0 && bytes <= SIZE_BYTES_MAX, "a volume of %s bytes", bytes);
    return bytes;
  }
}
