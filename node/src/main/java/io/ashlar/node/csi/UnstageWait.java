package io.ashlar.node.csi;

import io.ashlar.model.VolumeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until the kubelet has unstaged every volume. */
final class UnstageWait {
  private static final Logger log = LoggerFactory.getLogger(UnstageWait.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private UnstageWait() {}

  /** Uses the stage records, because a mount leaves the mount table before its data is written. */
  static boolean await(StageRecords records, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      for (List<VolumeId> left = records.volumes(); !left.isEmpty(); left = records.volumes()) {
        if (System.nanoTime() - deadline >= 0) {
          log.warn("event=still_staged volumes={}", left);
          return false;
        }
        Thread.sleep(POLL_INTERVAL);
      }
      return true;
    } catch (IOException failed) {
      log.warn("event=stage_records_unreadable reason=\"{}\"", failed.toString());
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
