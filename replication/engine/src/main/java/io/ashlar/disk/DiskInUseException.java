package io.ashlar.disk;

import java.io.IOException;

/** Another process, or the kernel itself, has the disk open for itself. Later it may be free. */
public final class DiskInUseException extends IOException {
  private static final long serialVersionUID = 1;
  private static final String REMEDY =
      ": stop or unmount whatever uses it (see fuser -v and lsblk), or choose another disk";

  DiskInUseException(String message) {
    super(message + REMEDY);
  }

  DiskInUseException(IOException cause) {
    super(cause.getMessage() + REMEDY, cause);
  }
}
