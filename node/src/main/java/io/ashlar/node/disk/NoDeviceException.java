package io.ashlar.node.disk;

import java.io.IOException;

/** No usable data disk was found. The message lists the candidates. */
public final class NoDeviceException extends IOException {
  private static final long serialVersionUID = 1;

  public NoDeviceException(String message) {
    super(message);
  }
}
