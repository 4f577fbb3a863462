package io.ashlar.node.csi;

import io.ashlar.control.v1.PageCacheGrpc;
import io.ashlar.control.v1.SyncReply;
import io.ashlar.control.v1.SyncRequest;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.DeviceState;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.mount.ChildProcess;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Writes back a volume's page cache for the controller, which is about to take a snapshot. */
final class PageCacheService extends PageCacheGrpc.PageCacheImplBase {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final VolumeAttacher attacher;
  private final NodeMounts mounts;
  private final VolumeTasks tasks;

  PageCacheService(VolumeAttacher attacher, NodeMounts mounts, VolumeTasks tasks) {
    this.attacher = attacher;
    this.mounts = mounts;
    this.tasks = tasks;
  }

  @Override
  public void sync(SyncRequest request, StreamObserver<SyncReply> observer) {
    VolumeId volume = Requests.existing(request.getVolumeId());
    Context call = Context.current();
    // Never joins a sync that is running: that one can miss the latest writes.
    var _ =
        tasks
            .enqueue(volume.value(), new Object(), () -> writeBack(volume, call))
            .whenComplete((_, failure) -> {
              if (failure == null) {
                observer.onNext(SyncReply.getDefaultInstance());
                observer.onCompleted();
              } else {
                observer.onError(new StatusMapper().failure(failure).asException());
              }
            });
  }

  /** Returns false if there was nothing to do. */
  private boolean writeBack(VolumeId volume, Context call) throws IOException {
    if (call.isCancelled() || attacher.deviceState(volume) == DeviceState.ABSENT) {
      return false;
    }
    attacher.requireAnswer(volume); // on a stalled volume the child could not be killed
    List<String> command =
        mounts
            .writableFileSystem(volume)
            .map(mount -> List.of("sync", "-f", "--", mount.mountPoint()))
            .orElse(List.of("sync", "--", mounts.device(volume).toString()));
    ChildProcess.require(TIMEOUT, command);
    return true;
  }
}
