package io.ashlar.node.disk;

import io.ashlar.disk.DiskInUseException;
import java.io.IOException;

/** There is no data disk that can be used; the message says what was looked at. */
public final class NoDeviceException extends IOException {
  private static final long serialVersionUID = 1;

  public NoDeviceException(String message) {
    super(message);
  }

  NoDeviceException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Whether a matching device is this node's, but another process has it open. */
  public boolean diskInUse() {
    return getCause() instanceof DiskInUseException;
  }
}
