package io.ashlar.node.csi;

import io.ashlar.control.v1.FileSystemFigures;
import io.ashlar.control.v1.FileSystemStatsGrpc;
import io.ashlar.control.v1.MeasureReply;
import io.ashlar.control.v1.MeasureRequest;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.DeviceState;
import io.ashlar.node.attach.IoStatusSource;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.MountTable;
import io.ashlar.node.mount.Usage;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells the controller how full file systems are, so that it can expand their claims. */
final class FileSystemStatsService extends FileSystemStatsGrpc.FileSystemStatsImplBase {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final VolumeAttacher attacher;
  private final NodeMounts mounts;

  FileSystemStatsService(VolumeAttacher attacher, NodeMounts mounts) {
    this.attacher = attacher;
    this.mounts = mounts;
  }

  @Override
  public void measure(MeasureRequest request, StreamObserver<MeasureReply> observer) {
    try {
      observer.onNext(measure(Set.copyOf(request.getVolumeIdsList())));
      observer.onCompleted();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  MeasureReply measure(Set<String> wanted) throws IOException {
    Map<VolumeId, MountEntry> found = new HashMap<>();
    mounts
        .byVolume(MountTable.read())
        .forEach((volume, entries) -> {
          if (wanted.contains(volume.value()) && responds(volume)) {
            entries.stream()
                .filter(it -> mounts.isWritableFileSystem(volume, it))
                .findFirst()
                .ifPresent(it -> found.put(volume, it));
          }
        });
    MeasureReply.Builder reply = MeasureReply.newBuilder();
    if (found.isEmpty()) {
      return reply.build();
    }
    Map<String, Usage> usage =
        Usage.ofAll(
            TIMEOUT,
            found.values().stream().map(MountEntry::mountPoint).collect(Collectors.toSet()));
    // After an unmount, the path gives the figures of the host's file system.
    List<MountEntry> remaining = MountTable.read().entries();
    found.forEach((volume, mount) -> {
      if (remaining.contains(mount) && usage.containsKey(mount.mountPoint())) {
        reply.putFileSystems(volume.value(), figures(usage.get(mount.mountPoint())));
      }
    });
    return reply.build();
  }

  /**
   * On some kernels XFS writes during statfs(2), and a child that waits for it cannot be killed.
   */
  private boolean responds(VolumeId volume) {
    return attacher.deviceState(volume) == DeviceState.SERVED
        && !(attacher instanceof IoStatusSource io && !io.ioStatus(volume).stalledOn().isEmpty());
  }

  private static FileSystemFigures figures(Usage usage) {
    return FileSystemFigures.newBuilder()
        .setUsedBytes(usage.usedBytes())
        .setAvailableBytes(usage.availableBytes())
        .setUsedInodes(usage.usedInodes())
        .setFreeInodes(usage.freeInodes())
        .build();
  }
}
