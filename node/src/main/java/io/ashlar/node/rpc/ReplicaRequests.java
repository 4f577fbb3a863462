package io.ashlar.node.rpc;

import static io.ashlar.model.Invariants.require;
import static io.ashlar.node.rpc.Calls.onLoop;
import static io.ashlar.node.rpc.Calls.onPoolLoop;
import static io.ashlar.node.rpc.Calls.onVolumeLoop;
import static io.ashlar.node.rpc.Calls.respond;
import static io.ashlar.node.rpc.Calls.validating;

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
import io.ashlar.model.DiskClass;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.loop.LocalReplicas;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.runtime.ReplicaHost;
import io.ashlar.runtime.VolumeCoordinator;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Fenced;
import io.ashlar.wire.Message.Pending;
import io.ashlar.wire.Message.Sealed;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Creates, deletes, lists, fences and resizes replicas, on their store loops. */
final class ReplicaRequests {
  /** Block addresses have 40 bits. */
  private static final long SIZE_BYTES_MAX = (1L << 40) * Blocks.BLOCK_BYTES;

  private final LocalReplicas pools;
  private final ReplicaInventory inventory;
  private final PerLoop<Coordinators> loops;
  private final BiFunction<VolumeId, Long, CompletableFuture<Void>> resized;

  ReplicaRequests(
      LocalReplicas pools,
      ReplicaInventory inventory,
      PerLoop<Coordinators> loops,
      BiFunction<VolumeId, Long, CompletableFuture<Void>> resized) {
    this.pools = pools;
    this.inventory = inventory;
    this.loops = loops;
    this.resized = resized;
  }

  void createReplica(CreateReplicaRequest request, StreamObserver<CreateReplicaReply> observer) {
    Optional<LocalReplicas.Pool> pool = pools.of(DiskClass.orDefault(request.getPool()));
    if (pool.isEmpty()) {
      finish(
          observer,
          Optional.of("no disk of class " + request.getPool() + " is here"),
          CreateReplicaReply.getDefaultInstance());
      return;
    }
    ReplicaHost replicas = pool.get().replicas();
    onLoop(
        pool.get().loop(),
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
    onPoolLoop(
        pools,
        request.getVolumeId(),
        observer,
        replicas -> {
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
    validating(
        observer,
        () -> {
          VolumeId volume = new VolumeId(request.getVolumeId());
          long incarnation = request.getIncarnation();
          // One that no pool lists may be in the middle of its creation or deletion.
          inTurn(
              pools.withReplica(volume, incarnation).map(List::of).orElseGet(pools::all),
              (pool, done) -> delete(pool, volume, incarnation, done),
              error -> finish(observer, error, DeleteReplicaReply.getDefaultInstance()));
        });
  }

  /** Refusing keeps the tombstone, so that the replica is deleted if its disks return. */
  private static void delete(
      LocalReplicas.Pool pool, VolumeId volume, long incarnation, Consumer<Optional<String>> done) {
    if (pool.awaitsDisks().getAsBoolean()) {
      done.accept(
          Optional.of("the disks of class " + pool.diskClass() + " are missing or have failed"));
    } else if (pool.replicas()
            .replica(volume)
            .filter(it -> it.meta().incarnation() == incarnation)
            .isPresent()
        && !pool.replicas().retainForClones(volume, List.of()).isEmpty()) {
      done.accept(Optional.of("a clone still reads its data"));
    } else {
      pool.replicas().delete(volume, incarnation, done);
    }
  }

  /** Runs a change on the loop of one pool after the other, until one fails. */
  private static void inTurn(
      List<LocalReplicas.Pool> left,
      BiConsumer<LocalReplicas.Pool, Consumer<Optional<String>>> change,
      Consumer<Optional<String>> done) {
    Consumer<Optional<String>> next =
        error -> {
          if (error.isPresent() || left.size() == 1) {
            done.accept(error);
          } else {
            inTurn(left.subList(1, left.size()), change, done);
          }
        };
    left.getFirst().loop().execute(() -> change.accept(left.getFirst(), next));
  }

  void listReplicas(ListReplicasRequest request, StreamObserver<ListReplicasReply> observer) {
    var _ =
        inventory
            .list(request)
            .thenCompose(reply ->
                request.getDetailed()
                    ? withCoordinators(reply)
                    : CompletableFuture.completedFuture(reply))
            .whenComplete((reply, failure) -> {
              if (failure == null) {
                respond(observer, reply.build());
              } else {
                observer.onError(failure);
              }
            });
  }

  private CompletableFuture<ListReplicasReply.Builder> withCoordinators(
      ListReplicasReply.Builder reply) {
    return Coordinators.visitAll(loops, each -> addCoordinator(each, reply)).thenApply(_ -> reply);
  }

  /** Skips a coordinator that its record does not name. */
  private static void addCoordinator(VolumeCoordinator coordinator, ListReplicasReply.Builder to) {
    coordinator
        .machine()
        .view()
        .filter(view -> view.membership().names(coordinator.self().instance()))
        .ifPresent(view ->
            to.addCoordinatorsBuilder()
                .setVolumeId(view.volume().value())
                .setMembership(MembershipMapping.message(view.membership())));
  }

  void fence(FenceRequest request, StreamObserver<FenceReply> observer) {
    validating(
        observer,
        () -> {
          VolumeId volume = new VolumeId(request.getVolumeId());
          View view = MembershipMapping.view(request.getView());
          LocalReplicas.Pool pool =
              pools.withReplica(volume, request.getIncarnation()).orElse(pools.all().getFirst());
          onLoop(
              pool.loop(),
              observer,
              () ->
                  pool.replicas()
                      .fence(
                          volume,
                          request.getReplica(),
                          request.getIncarnation(),
                          view,
                          message -> fenced(message, observer)));
        });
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
    validating(
        observer,
        () -> {
          VolumeId volume = new VolumeId(request.getVolumeId());
          long sizeBytes = size(request.getSizeBytes());
          inTurn(
              pools.all(),
              (pool, done) -> pool.replicas().resize(volume, sizeBytes, done),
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
          var _ =
              resized
                  .apply(volume, sizeBytes)
                  .whenComplete((_, stalled) -> grown(observer, stalled));
        });
  }

  private static void grown(StreamObserver<ResizeReply> observer, Throwable stalled) {
    if (stalled == null) {
      respond(observer, ResizeReply.getDefaultInstance());
    } else {
      observer.onError(Status.UNAVAILABLE.withDescription(stalled.getMessage()).asException());
    }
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
