package io.ashlar.node.csi;

import io.ashlar.csi.v1.VolumeCondition;
import io.ashlar.csi.v1.VolumeHealth;
import io.ashlar.csi.v1.VolumeHealthErrorType;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.DeviceState;
import io.ashlar.node.attach.IoStatusSource;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.MountTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * CSI volume health as seen from this node, for NodeGetVolumeHealth (CSI 1.13) and the volume
 * condition of NodeGetVolumeStats (up to 1.12). Touches no device and needs no controller.
 */
final class NodeVolumeHealth {

  /** Kubernetes accepts 1024 bytes, and a char takes up to three. */
  private static final int MESSAGE_CHARS_MAX = 340;

  private final VolumeAttacher attacher;
  private final Optional<IoStatusSource> io;
  private final NodeMounts mounts;
  private final MountMonitor monitor;
  private final StageRecords records;

  private final MountFailures failures;

  NodeVolumeHealth(
      VolumeAttacher attacher,
      NodeMounts mounts,
      MountMonitor monitor,
      StageRecords records,
      MountFailures failures) {
    this.failures = failures;
    this.attacher = attacher;
    this.io = attacher instanceof IoStatusSource source ? Optional.of(source) : Optional.empty();
    this.mounts = mounts;
    this.monitor = monitor;
    this.records = records;
  }

  /** Without I/O status a stalled volume would look healthy, so health is not advertised. */
  boolean isSupported() {
    return io.isPresent();
  }

  Optional<String> powerLossWait(String volumeId) {
    return Requests.volumeId(volumeId)
        .flatMap(volume -> io.flatMap(it -> it.powerLossWait(volume)));
  }

  /**
   * Everything that is wrong with the volume here.
   *
   * @param path if a mount of the volume, the dead mounts of other pods are left out
   */
  VolumeHealth of(VolumeId volume, Optional<Path> path) throws IOException {
    DeviceState device = attacher.deviceState(volume);
    List<MountEntry> mounted = mounts.all(volume);
    Optional<StageRecords.Stage> stage = records.stage(volume);
    Optional<String> failure = failures.message(volume);
    boolean staged = stage.isPresent() || !mounted.isEmpty();
    if (device == DeviceState.ABSENT && !staged && failure.isEmpty()) {
      throw new RefusedException(
          RefusedException.Kind.NOT_FOUND, "volume %s is not staged on this node", volume);
    }
    VolumeHealth.Builder health = VolumeHealth.newBuilder().setVolumeId(volume.value());
    Optional<String> only = path.flatMap(new MountTable(mounted)::at).map(MountEntry::mountPoint);
    Set<MountFault> faults = EnumSet.noneOf(MountFault.class);
    monitor.of(volume).stream()
        .filter(dead -> only.map(dead.path()::equals).orElse(true))
        .forEach(dead -> faults.add(dead.fault()));
    if (device == DeviceState.ABSENT && staged) {
      faults.add(MountFault.DEVICE_LOST);
    }
    faults.forEach(fault -> inaccessible(health, fault.reason(), advice(fault)));
    boolean usable =
        device == DeviceState.SERVED
            && (stage.equals(Optional.of(StageRecords.Stage.BLOCK))
                || !mounts.alive(volume).isEmpty());
    if (!usable) { // otherwise the request was at fault, not the volume
      failure.ifPresent(message -> inaccessible(health, "MountFailed", message));
    }
    if (device == DeviceState.RESUMING) {
      inaccessible(health, "Resuming", "I/O waits for the restarted node daemon");
    } else if (device == DeviceState.SERVED) {
      io.ifPresent(source -> addIoStatus(health, source.ioStatus(volume)));
    }
    return health.build();
  }

  VolumeCondition condition(VolumeId volume, Path path) throws IOException {
    List<String> problems =
        of(volume, Optional.of(path)).getHealthStatusesList().stream()
            .map(VolumeHealth.VolumeHealthEntry::getMessage)
            .toList();
    return VolumeCondition.newBuilder()
        .setAbnormal(!problems.isEmpty())
        .setMessage(problems.isEmpty() ? "healthy" : String.join("; ", problems))
        .build();
  }

  static VolumeCondition condition(MountFault fault) {
    return VolumeCondition.newBuilder().setAbnormal(true).setMessage(advice(fault)).build();
  }

  private static String advice(MountFault fault) {
    return fault.message() + ": restart the pod";
  }

  private static void addIoStatus(VolumeHealth.Builder health, IoStatusSource.IoStatus status) {
    if (!status.stalledOn().isEmpty()) {
      inaccessible(health, "IoStalled", "I/O is stalled: " + status.stalledOn());
    }
    if (status.inSync() < status.wanted()) {
      add(
          health,
          VolumeHealthErrorType.DEGRADED,
          "ReplicasOutOfSync",
          "%d of %d replicas are in sync".formatted(status.inSync(), status.wanted()));
    }
  }

  private static void inaccessible(VolumeHealth.Builder health, String reason, String message) {
    add(health, VolumeHealthErrorType.INACCESSIBLE, reason, message);
  }

  private static void add(
      VolumeHealth.Builder health, VolumeHealthErrorType type, String reason, String message) {
    health
        .addHealthStatusesBuilder()
        .setStatus(type)
        .setReason(reason)
        .setMessage(message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX)));
  }
}
