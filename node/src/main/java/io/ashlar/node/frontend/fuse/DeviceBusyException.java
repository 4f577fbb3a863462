package io.ashlar.node.frontend.fuse;

import java.io.IOException;

/** A device is being detached, but a process or a mount still has it open. */
public final class DeviceBusyException extends IOException {
  private static final long serialVersionUID = 1;

  DeviceBusyException(String message) {
    super(message);
  }
}
