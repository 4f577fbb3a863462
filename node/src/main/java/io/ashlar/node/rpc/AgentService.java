package io.ashlar.node.rpc;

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
import io.ashlar.control.v1.HydrateReply;
import io.ashlar.control.v1.HydrateRequest;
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
import io.ashlar.node.loop.LocalReplicas;
import io.ashlar.node.loop.PerLoop;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/** control/v1 NodeAgent: routes the controller's requests to their handlers. */
public final class AgentService extends NodeAgentGrpc.NodeAgentImplBase {
  private final ReplicaInventory inventory;
  private final ReplicaRequests replicas;
  private final CoordinatorRequests coordinators;
  private final BlockRequests blocks;

  /**
   * For a node with a pool for each disk class.
   *
   * @param resized completes when the device has grown
   */
  public AgentService(
      LocalReplicas pools,
      PerLoop<Coordinators> loops,
      BiFunction<VolumeId, Long, CompletableFuture<Void>> resized,
      LongSupplier nanos) {
    this.inventory = new ReplicaInventory(pools, nanos);
    this.replicas = new ReplicaRequests(pools, inventory, loops, resized);
    this.coordinators = new CoordinatorRequests(loops);
    this.blocks = new BlockRequests(pools);
  }

  /** Looks for changes of the replicas that controllers should fetch. Call on the pool's loop. */
  public void sampleInventory(String diskClass) {
    inventory.sample(diskClass);
  }

  /** For heartbeats; 0 before the first sample. Any thread. */
  public long inventoryVersion() {
    return inventory.announcedVersion();
  }

  @Override
  public void createReplica(
      CreateReplicaRequest request, StreamObserver<CreateReplicaReply> observer) {
    replicas.createReplica(request, observer);
  }

  @Override
  public void deleteReplica(
      DeleteReplicaRequest request, StreamObserver<DeleteReplicaReply> observer) {
    replicas.deleteReplica(request, observer);
  }

  @Override
  public void listReplicas(
      ListReplicasRequest request, StreamObserver<ListReplicasReply> observer) {
    replicas.listReplicas(request, observer);
  }

  @Override
  public void fence(FenceRequest request, StreamObserver<FenceReply> observer) {
    replicas.fence(request, observer);
  }

  @Override
  public void resize(ResizeRequest request, StreamObserver<ResizeReply> observer) {
    replicas.resize(request, observer);
  }

  @Override
  public void openCoordinator(
      OpenCoordinatorRequest request, StreamObserver<OpenCoordinatorReply> observer) {
    coordinators.openCoordinator(request, observer);
  }

  @Override
  public void closeCoordinator(
      CloseCoordinatorRequest request, StreamObserver<CloseCoordinatorReply> observer) {
    coordinators.closeCoordinator(request, observer);
  }

  @Override
  public void takeSnapshot(
      TakeSnapshotRequest request, StreamObserver<TakeSnapshotReply> observer) {
    coordinators.takeSnapshot(request, observer);
  }

  @Override
  public void holdAnswers(HoldAnswersRequest request, StreamObserver<HoldAnswersReply> observer) {
    coordinators.holdAnswers(request, observer);
  }

  @Override
  public void releaseAnswers(
      ReleaseAnswersRequest request, StreamObserver<ReleaseAnswersReply> observer) {
    coordinators.releaseAnswers(request, observer);
  }

  @Override
  public void volumeStatus(
      VolumeStatusRequest request, StreamObserver<VolumeStatusReply> observer) {
    coordinators.volumeStatus(request, observer);
  }

  @Override
  public void listBlocks(ListBlocksRequest request, StreamObserver<ListBlocksReply> observer) {
    blocks.listBlocks(request, observer);
  }

  @Override
  public void verifyBlocks(
      VerifyBlocksRequest request, StreamObserver<VerifyBlocksReply> observer) {
    blocks.verifyBlocks(request, observer);
  }

  @Override
  public void hydrate(HydrateRequest request, StreamObserver<HydrateReply> observer) {
    replicas.hydrate(request, observer);
  }
}
