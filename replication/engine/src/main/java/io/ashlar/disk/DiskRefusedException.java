package io.ashlar.disk;

import java.io.IOException;
import java.nio.file.Path;

/** A disk holds something that cannot be used as this node's pool. It was not formatted. */
public final class DiskRefusedException extends IOException {
  private static final long serialVersionUID = 1;

  /**
   * @param problem ends in the advice that fits it, if any does
   */
  public DiskRefusedException(Path path, String problem) {
    super("%s is refused: %s. It was not formatted".formatted(path, problem));
  }

  DiskRefusedException(Path path, String problem, Throwable cause) {
    this(path, problem);
    initCause(cause);
  }
}
