package io.ashlar.node.disk;

import java.io.IOException;
import java.nio.file.Path;

/** The {@link DiskOrders} file is corrupt. It is left untouched. */
public final class DiskOrdersDamagedException extends IOException {
  private static final long serialVersionUID = 1;

  DiskOrdersDamagedException(Path file, String problem) {
    super(
        ("%s, the list of added, removed and draining disks, is corrupt: %s. Remove"
                + " it, start again, and repeat those \"ashlar disk\" commands; until then the"
                + " data on added disks is unavailable")
            .formatted(file, problem));
  }
}
