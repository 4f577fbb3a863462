package io.ashlar.node.disk;

import java.io.IOException;
import java.nio.file.Path;

/** The roster file is corrupt. It is left untouched. */
public final class RosterDamagedException extends IOException {
  private static final long serialVersionUID = 1;

  RosterDamagedException(Path file, String problem) {
    super(
        ("%s, the disk roster, is corrupt: %s. Attach all disks of the node, remove"
                + " this file and start again; the roster is then rebuilt from the disks")
            .formatted(file, problem));
  }
}
