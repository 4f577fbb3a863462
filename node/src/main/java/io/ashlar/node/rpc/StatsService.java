package io.ashlar.node.rpc;

import io.ashlar.control.v1.NodeStatsGrpc;
import io.ashlar.control.v1.NodeStatsReply;
import io.ashlar.control.v1.NodeStatsRequest;
import io.ashlar.control.v1.ReplicaUsage;
import io.ashlar.model.Blocks;
import io.ashlar.model.VolumeId;
import io.ashlar.node.admin.DisksService;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.frontend.FrontEndChoice;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.metrics.NodeMetrics;
import io.ashlar.runtime.VolumeCoordinator;
import io.ashlar.store.ReplicaStore;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Reports this node's disks, space usage, I/O counters and resyncs when an operator asks. */
public final class StatsService extends NodeStatsGrpc.NodeStatsImplBase {
  /** Visits the replicas of all pools, each on its loop, one at a time. */
  @FunctionalInterface
  public interface Replicas {
    CompletableFuture<Void> visit(Consumer<ReplicaStore> visitor);
  }

  private final Replicas replicas;
  private final DisksService disks;
  private final PerLoop<Coordinators> coordinators;
  private final NodeMetrics metrics;
  private final LongSupplier nanos;
  private final Supplier<FrontEndChoice> frontEnd;
  private final Consumer<NodeStatsReply.Builder> otherReports;

  /**
   * @param otherReports adds to each reply; may block
   */
  public StatsService(
      Replicas replicas,
      DisksService disks,
      PerLoop<Coordinators> coordinators,
      NodeMetrics metrics,
      LongSupplier nanos,
      Supplier<FrontEndChoice> frontEnd,
      Consumer<NodeStatsReply.Builder> otherReports) {
    this.otherReports = otherReports;
    this.replicas = replicas;
    this.disks = disks;
    this.coordinators = coordinators;
    this.metrics = metrics;
    this.nanos = nanos;
    this.frontEnd = frontEnd;
  }

  @Override
  public void get(NodeStatsRequest request, StreamObserver<NodeStatsReply> observer) {
    try {
      NodeStatsReply.Builder reply = NodeStatsReply.newBuilder();
      replicas.visit(each -> add(each, reply)).join();
      reply.setSampledNanos(nanos.getAsLong());
      Coordinators.visitAll(
              coordinators,
              each -> each.machine().view().ifPresent(view -> add(view.volume(), each, reply)))
          .join();
      otherReports.accept(reply);
      FrontEndChoice choice = frontEnd.get();
      reply
          .setFrontEnd(choice.usable() ? choice.kind().toString() : "none")
          .setFrontEndWarning(choice.warning());
      observer.onNext(reply.addAllDisks(disks.all()).build());
      observer.onCompleted();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      observer.onError(stopping);
    }
  }

  /** Of two during a change of class, the larger is the complete one. */
  private static void add(ReplicaStore replica, NodeStatsReply.Builder reply) {
    String volume = replica.meta().volume().value();
    ReplicaUsage usage =
        ReplicaUsage.newBuilder()
            .setUsedBytes(replica.mappedBlocks() * Blocks.BLOCK_BYTES)
            .setStoredBytes(replica.storedBytes())
            .setSnapshotBytes(replica.snapshotBlocks() * Blocks.BLOCK_BYTES)
            .build();
    if (usage.getUsedBytes() >= reply.getReplicasOrDefault(volume, usage).getUsedBytes()) {
      reply.putReplicas(volume, usage);
    }
  }

  private void add(VolumeId volume, VolumeCoordinator coordinator, NodeStatsReply.Builder reply) {
    reply.putIo(volume.value(), metrics.volume(volume).totals());
    coordinator
        .machine()
        .progress()
        .ifPresent(at -> reply.putResyncs(volume.value(), CoordinatorRequests.progress(at)));
  }
}
