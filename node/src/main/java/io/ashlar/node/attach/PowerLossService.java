package io.ashlar.node.attach;

import io.ashlar.control.v1.CoordinatorWait;
import io.ashlar.control.v1.NodeStatsReply;
import io.ashlar.control.v1.PowerLossGrpc;
import io.ashlar.control.v1.PowerLossReport;
import io.ashlar.control.v1.StopWaitingRequest;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.node.loop.LocalReplicas;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.protocol.PowerLossWait;
import io.ashlar.runtime.VolumeCoordinator;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Tells controllers which volumes wait for replicas after a power loss, and ends such a wait. */
public final class PowerLossService extends PowerLossGrpc.PowerLossImplBase {
  private final LocalReplicas replicas;
  private final PerLoop<Coordinators> coordinators;
  private final Predicate<VolumeId> attached;

  /**
   * @param attached whether this node has, or is resuming, an attachment of the volume
   */
  public PowerLossService(
      LocalReplicas replicas, PerLoop<Coordinators> coordinators, Predicate<VolumeId> attached) {

    this.replicas = replicas;
    this.coordinators = coordinators;
    this.attached = attached;
  }

  /** Blocks until every loop has been visited. */
  public void addReport(NodeStatsReply.Builder stats) {
    PowerLossReport.Builder report = PowerLossReport.newBuilder();
    replicas.visitAll(pool -> report.addAllUnclean(unclean(pool))).join();
    Coordinators.visitAll(coordinators, each -> addWait(each, report)).join();
    stats.setPowerLoss(report);
  }

  private List<String> unclean(LocalReplicas.Pool pool) {
    return pool.replicas().all().stream()
        .filter(
            replica -> !replica.clean() && replicas.current(replica.meta().volume()).equals(pool))
        .map(replica -> replica.meta().volume().value())
        .toList();
  }

  private static void addWait(VolumeCoordinator coordinator, PowerLossReport.Builder report) {
    coordinator
        .machine()
        .powerLossWait()
        .ifPresent(wait ->
            report.putWaits(
                coordinator.machine().view().orElseThrow().volume().value(),
                message(coordinator, wait)));
  }

  private static CoordinatorWait message(VolumeCoordinator coordinator, PowerLossWait wait) {
    return CoordinatorWait.newBuilder()
        .addAllMissing(wait.missing().stream().map(NodeId::value).toList())
        .setMillisLeft(TimeUnit.NANOSECONDS.toMillis(coordinator.nanosLeft(wait)))
        .setInUse(wait.inUse())
        .build();
  }

  @Override
  public void stopWaiting(StopWaitingRequest request, StreamObserver<CoordinatorWait> observer) {
    VolumeId volume = new VolumeId(request.getVolumeId());
    Coordinators home = coordinators.lookUp(volume);
    home.loop().execute(() -> stopWaiting(home, volume, observer));
  }

  private void stopWaiting(
      Coordinators home, VolumeId volume, StreamObserver<CoordinatorWait> observer) {
    // Only the attachment's own coordinator knows whether a surviving device must be revoked.
    if (home.find(volume).isEmpty() && !attached.test(volume)) {
      home.openForRepair(volume);
    }
    Optional<VolumeCoordinator> coordinator = home.find(volume);
    Optional<PowerLossWait> ended = coordinator.flatMap(VolumeCoordinator::stopWaiting);
    if (ended.isPresent()) {
      observer.onNext(message(coordinator.orElseThrow(), ended.get()));
      observer.onCompleted();
      return;
    }
    String reason =
        coordinator
            .map(it -> it.machine().waitingFor())
            .filter(it -> !it.isEmpty())
            .orElse("the coordinator is starting");
    observer.onError(Status.ABORTED.withDescription(reason).asRuntimeException());
  }
}
