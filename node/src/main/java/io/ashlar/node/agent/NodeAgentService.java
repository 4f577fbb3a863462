package io.ashlar.node.agent;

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
import io.ashlar.control.v1.TakeSnapshotReply;
import io.ashlar.control.v1.TakeSnapshotRequest;
import io.ashlar.control.v1.VerifyBlocksReply;
import io.ashlar.control.v1.VerifyBlocksRequest;
import io.ashlar.control.v1.VolumeStatusReply;
import io.ashlar.control.v1.VolumeStatusRequest;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.internal.rpc.AgentService;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.runtime.ReplicaHost;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * The controller's calls to a node.
 *
 * @deprecated the daemon serves them with an internal class
 */
@Deprecated
public final class NodeAgentService extends NodeAgentGrpc.NodeAgentImplBase {
  private final AgentService service;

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
    this.service = new AgentService(loop, replicas, loops, resized, nanos);
  }

  @Override
  public void createReplica(
      CreateReplicaRequest request, StreamObserver<CreateReplicaReply> observer) {
    service.createReplica(request, observer);
  }

  @Override
  public void deleteReplica(
      DeleteReplicaRequest request, StreamObserver<DeleteReplicaReply> observer) {
    service.deleteReplica(request, observer);
  }

  @Override
  public void listReplicas(
      ListReplicasRequest request, StreamObserver<ListReplicasReply> observer) {
    service.listReplicas(request, observer);
  }

  @Override
  public void fence(FenceRequest request, StreamObserver<FenceReply> observer) {
    service.fence(request, observer);
  }

  @Override
  public void resize(ResizeRequest request, StreamObserver<ResizeReply> observer) {
    service.resize(request, observer);
  }

  @Override
  public void openCoordinator(
      OpenCoordinatorRequest request, StreamObserver<OpenCoordinatorReply> observer) {
    service.openCoordinator(request, observer);
  }

  @Override
  public void closeCoordinator(
      CloseCoordinatorRequest request, StreamObserver<CloseCoordinatorReply> observer) {
    service.closeCoordinator(request, observer);
  }

  @Override
  public void takeSnapshot(
      TakeSnapshotRequest request, StreamObserver<TakeSnapshotReply> observer) {
    service.takeSnapshot(request, observer);
  }

  @Override
  public void holdAnswers(HoldAnswersRequest request, StreamObserver<HoldAnswersReply> observer) {
    service.holdAnswers(request, observer);
  }

  @Override
  public void releaseAnswers(
      ReleaseAnswersRequest request, StreamObserver<ReleaseAnswersReply> observer) {
    service.releaseAnswers(request, observer);
  }

  @Override
  public void volumeStatus(
      VolumeStatusRequest request, StreamObserver<VolumeStatusReply> observer) {
    service.volumeStatus(request, observer);
  }

  @Override
  public void listBlocks(ListBlocksRequest request, StreamObserver<ListBlocksReply> observer) {
    service.listBlocks(request, observer);
  }

  @Override
  public void verifyBlocks(
      VerifyBlocksRequest request, StreamObserver<VerifyBlocksReply> observer) {
    service.verifyBlocks(request, observer);
  }
}
