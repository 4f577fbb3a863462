package io.ashlar.node.rpc;

import io.ashlar.control.ComparisonMapping;
import io.ashlar.control.v1.CompareRequest;
import io.ashlar.control.v1.ComparisonCheckpoint;
import io.ashlar.control.v1.ReplicaComparisonGrpc;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ComparisonProgress;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.runtime.VolumeCoordinator;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;

/** Passes the controller's comparisons of replicas to the volumes' coordinators. */
public final class ComparisonService extends ReplicaComparisonGrpc.ReplicaComparisonImplBase {
  private final PerLoop<Coordinators> loops;

  public ComparisonService(PerLoop<Coordinators> loops) {
    this.loops = loops;
  }

  @Override
  public void compare(CompareRequest request, StreamObserver<ComparisonCheckpoint> observer) {
    Calls.onVolumeLoop(
        loops,
        request.getVolumeId(),
        observer,
        coordinators -> {
          ComparisonProgress from = ComparisonMapping.progress(request.getFrom());
          if (from.sides().size() < 2 || from.cursor() < 0 || from.cursor() > ChangedExtents.END) {
            throw new IllegalArgumentException(
                "a comparison needs two replicas and a cursor within the volume");
          }
          Optional<VolumeCoordinator> coordinator =
              coordinators.find(new VolumeId(request.getVolumeId()));
          if (coordinator.isPresent()) {
            Calls.respond(observer, ComparisonMapping.message(coordinator.get().compare(from)));
          } else {
            observer.onError(
                Status.FAILED_PRECONDITION
                    .withDescription("the volume has no coordinator here")
                    .asRuntimeException());
          }
        });
  }
}
