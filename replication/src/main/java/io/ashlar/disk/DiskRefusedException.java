package io.ashlar.disk;

import java.io.IOException;
import java.nio.file.Path;

/** A disk holds something that cannot be used as this node's pool. It was not formatted. */
public final class DiskRefusedException extends IOException {
  private static final long serialVersionUID = 1;

  public DiskRefusedException(Path path, String problem) {
    super(
        ("%s is refused: %s. It was not formatted. To continue without its data, replace it"
                + " with a blank disk; volumes with replicas on other nodes are then rebuilt")
            .formatted(path, problem));
  }

  DiskRefusedException(Path path, String problem, Throwable cause) {
    this(path, problem);
    initCause(cause);
  }
}
