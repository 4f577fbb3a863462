package io.ashlar.node.csi;

import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.DeviceState;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.mount.MountTable;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes stage records that outlived a reboot, where the device folder is on a disk: no unstage
 * comes for a volume that has moved meanwhile. Runs from the daemon's start until each record
 * without mounts is in use again or removed.
 */
final class StageRecordSweeper implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(StageRecordSweeper.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final NodeId node;
  private final VolumeAttacher attacher;
  private final NodeMounts mounts;
  private final StageRecords records;
  private final VolumeTasks tasks;

  StageRecordSweeper(
      NodeId node,
      VolumeAttacher attacher,
      NodeMounts mounts,
      StageRecords records,
      VolumeTasks tasks) {
    this.node = node;
    this.attacher = attacher;
    this.mounts = mounts;
    this.records = records;
    this.tasks = tasks;
  }

  @Override
  public void run() {
    try {
      Set<VolumeId> unused = new HashSet<>(records.volumes());
      while (!unused.isEmpty()) {
        Thread.sleep(INTERVAL);
        unused.retainAll(records.volumes());
        unused.removeAll(mounts.byVolume(MountTable.read()).keySet());
        unused.removeIf(this::sweep);
      }
    } catch (IOException failed) {
      log.warn("event=stage_records_not_swept reason=\"{}\"", failed.toString());
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean sweep(VolumeId volume) {
    try {
      return attacher.deviceState(volume) == DeviceState.ABSENT
          && tasks.run(volume.value(), this, Boolean.class, () -> removeIfMoved(volume));
    } catch (IOException | RuntimeException retried) {
      log.debug("stage record not swept yet volume={}", volume, retried);
      return false;
    }
  }

  private boolean removeIfMoved(VolumeId volume) throws IOException {
    try {
      if (attacher.view(volume).getMembership().getAttachment().getNodeId().equals(node.value())) {
        return false;
      }
    } catch (StatusRuntimeException failed) {
      if (failed.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw failed;
      }
    }
    records.unstaged(volume);
    return true;
  }
}
