package io.ashlar.node.disk;

import java.io.IOException;
import java.nio.file.Path;

/** The file that says which disks were in use last cannot be believed; it was left as it is. */
public final class RosterDamagedException extends IOException {
  private static final long serialVersionUID = 1;

  RosterDamagedException(Path file, String problem) {
    super(
        ("%s, the disk roster, is corrupt: %s. Attach all disks of the node, remove"
                + " this file and start again; the roster is then rebuilt from the disks")
            .formatted(file, problem));
  }
}
