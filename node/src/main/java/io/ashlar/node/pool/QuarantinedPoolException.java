package io.ashlar.node.pool;

import java.io.IOException;

/** A pool stays closed because one of its disks is quarantined. */
final class QuarantinedPoolException extends IOException {
  private static final long serialVersionUID = 1;

  QuarantinedPoolException(long disk) {
    super(
        "disk %s is quarantined, so its pool is closed, and the data is untouched. Restart the daemon to retry"
            .formatted(NodeDisk.name(disk)));
  }
}
