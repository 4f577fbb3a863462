package io.ashlar.node.agent;

import io.ashlar.control.v1.NodeStatsGrpc;
import io.ashlar.control.v1.NodeStatsReply;
import io.ashlar.control.v1.NodeStatsRequest;
import io.ashlar.node.admin.DisksService;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.frontend.FrontEndChoice;
import io.ashlar.node.http.NodeMetrics;
import io.ashlar.node.internal.rpc.StatsService;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.store.pool.DiskPool;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Reports this node's disks, space usage, I/O counters and resyncs when an operator asks.
 *
 * @deprecated the daemon serves this with an internal class
 */
@Deprecated
public final class NodeStatsService extends NodeStatsGrpc.NodeStatsImplBase {
  private final StatsService service;

  public NodeStatsService(
      Executor loop,
      DiskPool pool,
      DisksService disks,
      PerLoop<Coordinators> coordinators,
      NodeMetrics metrics,
      LongSupplier nanos,
      Supplier<FrontEndChoice> frontEnd) {
    this.service =
        new StatsService(
            usage -> CompletableFuture.runAsync(() -> pool.replicas().forEach(usage), loop),
            disks,
            coordinators,
            metrics,
            nanos,
            frontEnd,
            _ -> {});
  }

  @Override
  public void get(NodeStatsRequest request, StreamObserver<NodeStatsReply> observer) {
    service.get(request, observer);
  }
}
