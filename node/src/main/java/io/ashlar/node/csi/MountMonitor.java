package io.ashlar.node.csi;

import io.ashlar.guard.RareLog;
import io.ashlar.guard.ThreadFailures;
import io.ashlar.model.VolumeId;
import io.ashlar.node.mount.DeviceUsers;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.MountTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Scans the node's mounts in the background and remembers the dead ones. Readers never block. */
final class MountMonitor implements AutoCloseable {
  /**
   * A permanently broken mount.
   *
   * @param published a workload's target, as opposed to the staging mount
   */
  record DeadMount(VolumeId volume, String path, MountFault fault, boolean published) {}

  private static final Logger log = LoggerFactory.getLogger(MountMonitor.class);
  private static final RareLog rare = new RareLog(log);
  private static final long INTERVAL_SECONDS = 3;

  private final NodeMounts mounts;
  private final MountInspector inspector;
  private final StageRecords records;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("mount-monitor").daemon().factory());
  private volatile List<DeadMount> dead = List.of();

  /** A scan is about to report a new dead mount. */
  private volatile boolean confirming;

  MountMonitor(NodeMounts mounts, MountInspector inspector, StageRecords records) {
    this.mounts = mounts;
    this.inspector = inspector;
    this.records = records;
  }

  void start() {
    var _ =
        timer.scheduleWithFixedDelay(
            ThreadFailures.repeatable(this::refresh), 0, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  /** The volumes with a dead published target, each with a reason. */
  Map<VolumeId, String> deadTargets() {
    return dead.stream()
        .filter(DeadMount::published)
        .collect(
            Collectors.toUnmodifiableMap(
                DeadMount::volume, mount -> mount.fault().message(), (first, other) -> first));
  }

  List<DeadMount> of(VolumeId volume) {
    return dead.stream().filter(mount -> mount.volume().equals(volume)).toList();
  }

  /** The volume's mounts changed. A stale report could get a healthy replacement pod restarted. */
  void changed(VolumeId volume) {
    if (confirming || !of(volume).isEmpty()) {
      refresh();
    }
  }

  private void refresh() {
    try {
      update();
    } catch (IOException | RuntimeException failed) {
      rare.warn("mount_scan_failed", "event=mount_scan_failed reason=\"{}\"", failed.toString());
    }
  }

  /** Scans now. A failure keeps the previous result. */
  synchronized void update() throws IOException {
    try {
      List<DeadMount> found = scan();
      if (!dead.containsAll(found)) {
        confirming = true;
        // A scan is not atomic: a volume that is unstaged during it seems to have lost its device.
        found.retainAll(scan());
      }
      for (DeadMount mount : found) {
        if (!dead.contains(mount)) {
          log.warn(
              "event=dead_mount volume={} path={} reason=\"{}\"",
              mount.volume(),
              mount.path(),
              mount.fault().message());
        }
      }
      dead = List.copyOf(found);
    } finally {
      confirming = false;
    }
  }

  private List<DeadMount> scan() throws IOException {
    Map<VolumeId, List<MountEntry>> byVolume = mounts.byVolume(MountTable.read());
    Map<MountEntry, MountFault> faults = inspector.faults(byVolume);
    List<DeadMount> found = new ArrayList<>();
    for (var its : byVolume.entrySet()) {
      VolumeId volume = its.getKey();
      for (MountEntry entry : its.getValue()) {
        if (entry.mountPoint().endsWith("/" + mounts.scratch(volume).getFileName())) {
          continue; // no pod uses it
        }
        if (faults.containsKey(entry)) {
          found.add(
              new DeadMount(
                  volume,
                  entry.mountPoint(),
                  faults.get(entry),
                  !isStaging(volume, entry, its.getValue())));
        } else if (usesFormerDevice(volume, entry)) {
          found.add(new DeadMount(volume, entry.mountPoint(), MountFault.DEVICE_LOST, true));
        }
      }
    }
    return found;
  }

  /** Without a record, the staging mount is the oldest one. */
  private boolean isStaging(VolumeId volume, MountEntry entry, List<MountEntry> all)
      throws IOException {
    String path =
        records.stage(volume).map(StageRecords.Stage::path).orElse(all.getFirst().mountPoint());
    return !mounts.isNode(volume, entry) && entry.mountPoint().equals(path);
  }

  /** Rebinding a target does not reach a running container, which keeps the dead device bound. */
  private boolean usesFormerDevice(VolumeId volume, MountEntry target) throws IOException {
    return records.formerDevices(volume, target.mountPoint()).stream()
        .filter(device -> !mounts.number(volume).equals(Optional.of(device)))
        .anyMatch(device -> DeviceUsers.mayBeOpen(device, "@" + volume + "@"));
  }

  @Override
  public void close() {
    timer.shutdown();
  }
}
