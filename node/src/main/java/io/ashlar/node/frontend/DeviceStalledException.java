package io.ashlar.node.frontend;

import io.ashlar.model.VolumeId;
import java.io.IOException;

/** An operation was not started, because it would wait in the kernel for a stalled volume. */
public final class DeviceStalledException extends IOException {
  private static final long serialVersionUID = 1;

  public DeviceStalledException(String operation, VolumeId volume) {
    super(
        "Cannot %s the device of volume %s: its I/O is stalled. Retry when the volume responds."
            .formatted(operation, volume));
  }
}
