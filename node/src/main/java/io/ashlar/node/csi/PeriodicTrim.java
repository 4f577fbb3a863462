package io.ashlar.node.csi;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.AttachedVolume;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.mount.ChildProcess;
import io.ashlar.node.mount.FileSystemKind;
import io.ashlar.node.mount.FileSystems;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.MountTable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trims each mounted file system soon after it appears, and then daily. That returns what online
 * discard misses: deletions before a crash or a snapshot, and on mounts without that option.
 */
final class PeriodicTrim implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(PeriodicTrim.class);
  private static final Duration SCAN_INTERVAL = Duration.ofMinutes(10);
  private static final Duration TRIM_INTERVAL = Duration.ofDays(1);
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(1);

  /** CSI operations on the volume wait for one step at most. */
  private static final long STEP_BYTES = 4L << 30;

  /** Trimming a smaller gap costs less than another process. */
  private static final long GAP_BYTES_MIN = 1L << 30;

  private record Plan(Set<Range<Long>> ranges) {}

  private final VolumeAttacher attacher;
  private final NodeMounts mounts;
  private final VolumeTasks tasks;
  private final Map<VolumeId, Long> trimmedAtNanos = new HashMap<>();

  PeriodicTrim(VolumeAttacher attacher, NodeMounts mounts, VolumeTasks tasks) {
    this.attacher = attacher;
    this.mounts = mounts;
    this.tasks = tasks;
  }

  @Override
  public void run() {
    while (!Thread.currentThread().isInterrupted()) {
      try {
        Thread.sleep(SCAN_INTERVAL);
        trimDue(System.nanoTime());
      } catch (IOException failed) {
        log.warn("event=trim_failed reason=\"{}\"", failed.toString());
      } catch (InterruptedException closed) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** A volume whose trim fails stays due. */
  void trimDue(long nowNanos) throws IOException {
    Set<VolumeId> mounted = mounts.byVolume(MountTable.read()).keySet();
    trimmedAtNanos.keySet().retainAll(mounted);
    trimmedAtNanos.values().removeIf(at -> nowNanos - at >= TRIM_INTERVAL.toNanos());
    for (VolumeId volume : mounted) {
      if (!trimmedAtNanos.containsKey(volume) && trim(volume)) {
        trimmedAtNanos.put(volume, nowNanos);
      }
    }
  }

  private boolean trim(VolumeId volume) {
    try {
      for (Range<Long> range :
          tasks.run(volume.value(), new Object(), Plan.class, () -> plan(volume)).ranges) {
        for (long offset = range.lowerEndpoint();
            offset < range.upperEndpoint();
            offset += STEP_BYTES) {
          long from = offset;
          long length = Math.min(STEP_BYTES, range.upperEndpoint() - offset);
          if (!tasks.run(
              volume.value(), new Object(), Boolean.class, () -> step(volume, from, length))) {
            return true;
          }
        }
      }
      return true;
    } catch (IOException | RuntimeException failed) {
      log.warn("event=trim_failed volume={} reason=\"{}\"", volume, failed.getMessage());
    }
    return false;
  }

  /** ext4 would send a discard for each of its groups, also for those that never held data. */
  private Plan plan(VolumeId volume) throws IOException {
    Optional<MountEntry> mount = mounts.writableFileSystem(volume);
    Optional<AttachedVolume> attached = attacher.find(volume);
    if (mount.isEmpty() || attached.isEmpty()) {
      return new Plan(Set.of());
    }
    RangeSet<Long> ranges =
        TreeRangeSet.create(List.of(Range.closedOpen(0L, attached.get().sizeBytes())));
    if (mount.get().fsType().equals(FileSystemKind.EXT4.type())) {
      attacher.requireAnswer(volume);
      for (Range<Long> gap :
          new FileSystems(STEP_TIMEOUT)
              .ext4()
              .untouchedRanges(attached.get().devicePath())
              .asRanges()) {
        if (gap.upperEndpoint() - gap.lowerEndpoint() >= GAP_BYTES_MIN) {
          ranges.remove(gap);
        }
      }
    }
    return new Plan(ranges.asRanges());
  }

  /** Returns whether more may follow. */
  private boolean step(VolumeId volume, long offset, long length) throws IOException {
    Optional<MountEntry> mount = mounts.writableFileSystem(volume);
    if (mount.isEmpty()
        || offset >= attacher.find(volume).map(AttachedVolume::sizeBytes).orElse(0L)) {
      return false;
    }
    attacher.requireAnswer(volume); // on a stalled volume the child could not be killed
    List<String> command =
        List.of("fstrim", "--offset=" + offset, "--length=" + length, mount.get().mountPoint());
    ChildProcess.Result result = ChildProcess.run(STEP_TIMEOUT, command);
    boolean pastEnd = offset > 0 && result.said().contains("Invalid argument");
    if (!result.isOk() && !pastEnd) {
      throw ChildProcess.failure(command, result);
    }
    return !pastEnd;
  }
}
