package io.ashlar.node.rpc;

import static io.ashlar.node.rpc.Calls.onPoolLoop;
import static io.ashlar.node.rpc.Calls.respond;

import io.ashlar.control.v1.ListBlocksReply;
import io.ashlar.control.v1.ListBlocksRequest;
import io.ashlar.control.v1.VerifyBlocksReply;
import io.ashlar.control.v1.VerifyBlocksRequest;
import io.ashlar.model.Snapshot;
import io.ashlar.model.VolumeId;
import io.ashlar.node.loop.LocalReplicas;
import io.ashlar.runtime.ReplicaHost;
import io.ashlar.runtime.SnapshotBlocks;
import io.ashlar.store.ReplicaStore;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Lists and verifies the blocks of a complete local replica, on its store loop. */
final class BlockRequests {
  private final LocalReplicas pools;

  BlockRequests(LocalReplicas pools) {
    this.pools = pools;
  }

  void verifyBlocks(VerifyBlocksRequest request, StreamObserver<VerifyBlocksReply> observer) {
    Consumer<Optional<Set<Long>>> done =
        corrupt ->
            corrupt.ifPresentOrElse(
                blocks ->
                    respond(
                        observer,
                        VerifyBlocksReply.newBuilder().addAllCorruptBlocks(blocks).build()),
                () ->
                    observer.onError(
                        Status.FAILED_PRECONDITION
                            .withDescription("no complete replica is readable here")
                            .asException()));
    onPoolLoop(
        pools,
        request.getVolumeId(),
        observer,
        replicas ->
            trustedStore(replicas, request.getVolumeId())
                .ifPresentOrElse(
                    store -> new BlockVerification(store, request.getBlocksList(), done).run(),
                    () -> done.accept(Optional.empty())));
  }

  void listBlocks(ListBlocksRequest request, StreamObserver<ListBlocksReply> observer) {
    onPoolLoop(
        pools,
        request.getVolumeId(),
        observer,
        replicas -> {
          Optional<ReplicaStore> store = trustedStore(replicas, request.getVolumeId());
          Optional<Snapshot> base =
              store
                  .flatMap(its ->
                      its.snapshots().stream()
                          .filter(each -> each.number() == request.getBaseSnapshot())
                          .findFirst())
                  .or(() -> deletedBase(request));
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

  private static Optional<Snapshot> deletedBase(ListBlocksRequest request) {
    return request.hasBaseVersion()
        ? Optional.of(new Snapshot(request.getBaseSnapshot(), request.getBaseVersion()))
        : Optional.empty();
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
    respond(observer, reply.build());
  }

  private static Optional<ReplicaStore> trustedStore(ReplicaHost replicas, String volume) {
    return replicas
        .replica(new VolumeId(volume))
        .filter(machine -> machine.clean() && machine.whole())
        .flatMap(machine -> replicas.store(machine.meta().volume()));
  }
}
