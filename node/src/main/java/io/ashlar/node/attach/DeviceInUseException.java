package io.ashlar.node.attach;

import java.io.IOException;

/** A {@link VolumeAttacher} cannot attach or detach, because the old device is still open. */
public final class DeviceInUseException extends IOException {
  private static final long serialVersionUID = 1;

  public DeviceInUseException(IOException cause) {
    super(cause.getMessage(), cause);
  }
}
