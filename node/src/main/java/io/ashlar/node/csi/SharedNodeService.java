package io.ashlar.node.csi;

import io.ashlar.control.v1.VolumeProblem;
import io.ashlar.csi.v1.NodeExpandVolumeRequest;
import io.ashlar.csi.v1.NodeExpandVolumeResponse;
import io.ashlar.csi.v1.NodeGetCapabilitiesRequest;
import io.ashlar.csi.v1.NodeGetCapabilitiesResponse;
import io.ashlar.csi.v1.NodeGetInfoRequest;
import io.ashlar.csi.v1.NodeGetInfoResponse;
import io.ashlar.csi.v1.NodeGetStorageHealthRequest;
import io.ashlar.csi.v1.NodeGetStorageHealthResponse;
import io.ashlar.csi.v1.NodeGetVolumeHealthRequest;
import io.ashlar.csi.v1.NodeGetVolumeHealthResponse;
import io.ashlar.csi.v1.NodeGetVolumeStatsRequest;
import io.ashlar.csi.v1.NodeGetVolumeStatsResponse;
import io.ashlar.csi.v1.NodeGrpc;
import io.ashlar.csi.v1.NodePublishVolumeRequest;
import io.ashlar.csi.v1.NodePublishVolumeResponse;
import io.ashlar.csi.v1.NodeStageVolumeRequest;
import io.ashlar.csi.v1.NodeStageVolumeResponse;
import io.ashlar.csi.v1.NodeUnpublishVolumeRequest;
import io.ashlar.csi.v1.NodeUnpublishVolumeResponse;
import io.ashlar.csi.v1.NodeUnstageVolumeRequest;
import io.ashlar.csi.v1.NodeUnstageVolumeResponse;
import io.ashlar.csi.v1.VolumeHealth;
import io.ashlar.csi.v1.VolumeHealthErrorType;
import io.ashlar.model.VolumeId;
import io.ashlar.node.share.NodeShares;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** CSI Node for shared volumes. Requests for all others go to the {@link NodeService}. */
public final class SharedNodeService extends NodeGrpc.NodeImplBase implements AutoCloseable {
  /** In the publish context. */
  private static final String SHARED = "ashlar.io/shared";

  private final NodeService single;
  private final NodeShares shares;
  private final SharedMounts mounts;

  /** Apart from those of the server, which may run on this node too. */
  private final MountFailures failures = new MountFailures(System::currentTimeMillis);

  /** Separate queues: a mount that waits for the server must not keep it from starting here. */
  private final VolumeTasks tasks = new VolumeTasks(Duration.ofSeconds(110));

  /**
   * @param deviceDir also holds the mount points of intermediate steps
   */
  public SharedNodeService(NodeService single, NodeShares shares, Path deviceDir) {
    this.single = single;
    this.shares = shares;
    this.mounts = new SharedMounts(shares, deviceDir);
  }

  /**
   * What keeps local and shared volumes from mounting, growing or unmounting here. Never blocks.
   */
  public List<VolumeProblem> mountProblems() {
    return Stream.concat(single.failures.problems().stream(), failures.problems().stream())
        .toList();
  }

  private boolean isShared(String volumeId) {
    return Requests.volumeId(volumeId).filter(shares::contains).isPresent();
  }

  private <T> void respond(
      VolumeId volume,
      Object request,
      Class<T> type,
      StreamObserver<T> observer,
      VolumeTasks.Task<T> task) {
    try {
      observer.onNext(tasks.run(volume.value(), request, type, task));
      observer.onCompleted();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void nodeStageVolume(
      NodeStageVolumeRequest request, StreamObserver<NodeStageVolumeResponse> observer) {
    if (!isShared(request.getVolumeId()) && !request.containsPublishContext(SHARED)) {
      single.nodeStageVolume(request, observer);
      return;
    }
    Path path = Requests.requirePath("staging_target_path", request.getStagingTargetPath());
    Requests.requireCapability(request.hasVolumeCapability(), request.getVolumeCapability());
    VolumeId volume = Requests.existing(request.getVolumeId());
    respond(
        volume,
        request,
        NodeStageVolumeResponse.class,
        observer,
        () -> {
          failures.mounting(
              volume, Map.of(), () -> mounts.stage(volume, path, request.getVolumeCapability()));
          return NodeStageVolumeResponse.getDefaultInstance();
        });
  }

  @Override
  public void nodeUnstageVolume(
      NodeUnstageVolumeRequest request, StreamObserver<NodeUnstageVolumeResponse> observer) {
    if (!isShared(request.getVolumeId())) {
      single.nodeUnstageVolume(request, observer);
      return;
    }
    Path path = Requests.requirePath("staging_target_path", request.getStagingTargetPath());
    VolumeId volume = Requests.existing(request.getVolumeId());
    respond(
        volume,
        request,
        NodeUnstageVolumeResponse.class,
        observer,
        () -> {
          failures.unmounting(volume.value(), () -> mounts.unstage(volume, path));
          failures.unstaged(volume);
          return NodeUnstageVolumeResponse.getDefaultInstance();
        });
  }

  @Override
  public void nodePublishVolume(
      NodePublishVolumeRequest request, StreamObserver<NodePublishVolumeResponse> observer) {
    if (!isShared(request.getVolumeId()) && !request.containsPublishContext(SHARED)) {
      single.nodePublishVolume(request, observer);
      return;
    }
    var _ = Requests.requirePath("target_path", request.getTargetPath());
    Requests.requireCapability(request.hasVolumeCapability(), request.getVolumeCapability());
    VolumeId volume = Requests.existing(request.getVolumeId());
    respond(
        volume,
        request,
        NodePublishVolumeResponse.class,
        observer,
        () -> {
          failures.mounting(volume, Map.of(), () -> mounts.publish(volume, request));
          return NodePublishVolumeResponse.getDefaultInstance();
        });
  }

  @Override
  public void nodeUnpublishVolume(
      NodeUnpublishVolumeRequest request, StreamObserver<NodeUnpublishVolumeResponse> observer) {
    if (!isShared(request.getVolumeId())) {
      single.nodeUnpublishVolume(request, observer);
      return;
    }
    Path path = Requests.requirePath("target_path", request.getTargetPath());
    VolumeId volume = Requests.existing(request.getVolumeId());
    respond(
        volume,
        request,
        NodeUnpublishVolumeResponse.class,
        observer,
        () -> {
          failures.unmounting(volume.value(), () -> mounts.unpublish(volume, path));
          return NodeUnpublishVolumeResponse.getDefaultInstance();
        });
  }

  @Override
  public void nodeGetVolumeStats(
      NodeGetVolumeStatsRequest request, StreamObserver<NodeGetVolumeStatsResponse> observer) {
    if (!isShared(request.getVolumeId())) {
      single.nodeGetVolumeStats(request, observer);
      return;
    }
    Path path = Requests.requirePath("volume_path", request.getVolumePath());
    VolumeId volume = Requests.existing(request.getVolumeId());
    respond(
        volume,
        request,
        NodeGetVolumeStatsResponse.class,
        observer,
        () -> mounts.stats(volume, path));
  }

  /** The server has expanded the file system during ControllerExpandVolume. */
  @Override
  public void nodeExpandVolume(
      NodeExpandVolumeRequest request, StreamObserver<NodeExpandVolumeResponse> observer) {
    if (!isShared(request.getVolumeId())) {
      single.nodeExpandVolume(request, observer);
      return;
    }
    Path path = Requests.requirePath("volume_path", request.getVolumePath());
    VolumeId volume = Requests.existing(request.getVolumeId());
    respond(
        volume,
        request,
        NodeExpandVolumeResponse.class,
        observer,
        () -> {
          mounts.requireMounted(volume, path);
          return NodeExpandVolumeResponse.newBuilder()
              .setCapacityBytes(shares.sizeBytes(volume))
              .build();
        });
  }

  @Override
  public void nodeGetVolumeHealth(
      NodeGetVolumeHealthRequest request, StreamObserver<NodeGetVolumeHealthResponse> observer) {
    if (!isShared(request.getVolumeId())) {
      single.nodeGetVolumeHealth(request, observer);
      return;
    }
    VolumeHealth.Builder health = VolumeHealth.newBuilder().setVolumeId(request.getVolumeId());
    try {
      shares
          .problem(new VolumeId(request.getVolumeId()))
          .ifPresent(problem ->
              health
                  .addHealthStatusesBuilder()
                  .setStatus(VolumeHealthErrorType.INACCESSIBLE)
                  .setReason("NfsUnavailable")
                  .setMessage(problem));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    observer.onNext(NodeGetVolumeHealthResponse.newBuilder().setVolumeHealth(health).build());
    observer.onCompleted();
  }

  @Override
  public void nodeGetStorageHealth(
      NodeGetStorageHealthRequest request, StreamObserver<NodeGetStorageHealthResponse> observer) {
    single.nodeGetStorageHealth(request, observer);
  }

  @Override
  public void nodeGetCapabilities(
      NodeGetCapabilitiesRequest request, StreamObserver<NodeGetCapabilitiesResponse> observer) {
    single.nodeGetCapabilities(request, observer);
  }

  @Override
  public void nodeGetInfo(
      NodeGetInfoRequest request, StreamObserver<NodeGetInfoResponse> observer) {
    single.nodeGetInfo(request, observer);
  }

  @Override
  public void close() {
    tasks.close();
  }
}
