package io.ashlar.node.pool;

import io.ashlar.node.disk.DiskOrders;
import io.ashlar.node.disk.Remedies;
import io.ashlar.node.pool.DiskOpener.Ready;
import io.ashlar.store.DiskIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/** Creates, formats and opens disks that are added online. Blocking; never on the loop. */
final class NewDiskOpener {
  private final DiskOpener opener;

  NewDiskOpener(DiskOpener opener) {
    this.opener = opener;
  }

  /**
   * A request to add a disk.
   *
   * @param fileBytes size of the file to create if the path is missing; 0 if it must exist
   * @param erase whether to discard the disk's content
   */
  record Request(Path path, long fileBytes, boolean erase) {}

  /**
   * Opens a disk, formatting it if it is blank, was removed from this node, or is to be erased.
   *
   * @param disks the pool's disk count including this one
   */
  Ready open(Request wanted, DiskOrders orders, int disks) throws IOException, DiskRefusal {
    Path path = wanted.path();
    if (wanted.fileBytes() > 0 && !Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      opener.requireMemory(path, wanted.fileBytes());
      create(path, wanted.fileBytes());
    }
    if (!Files.exists(path)) {
      throw new DiskRefusal(
          DiskRefusal.Kind.INVALID,
          "%s does not exist: name an existing device or file, or pass --size to create a file",
          path);
    }
    return opener
        .open(
            path,
            disks,
            wanted.erase(),
            (disk, ours) -> {
              opener.requireMemory(path, disk.sizeBytes());
              // formatAnew refuses a disk that is too small, which must stay as it is.
              if (wanted.erase() && disk.sizeBytes() >= DiskSettings.FILE_BYTES_MIN) {
                Signatures.erase(path);
              }
              if (wanted.erase() || wasRemoved(disk.found(), ours, orders)) {
                disk.formatAnew(ours);
              }
              return true;
            })
        .orElseThrow();
  }

  Optional<String> classOf(Sighting disk) {
    return opener.classOf(disk);
  }

  boolean isOurs(DiskIdentity disk) {
    return opener.isOurs(disk);
  }

  private void create(Path path, long bytes) throws DiskRefusal {
    try {
      opener.createFile(path, bytes);
    } catch (IOException cannot) {
      throw new DiskRefusal(
          DiskRefusal.Kind.INVALID, "cannot create the file: %s", Remedies.explain(cannot));
    }
  }

  private static boolean wasRemoved(
      Optional<DiskIdentity> found, DiskIdentity ours, DiskOrders orders) {
    return found
        .filter(disk -> disk.serves(ours) && orders.removed().containsKey(disk.diskId()))
        .isPresent();
  }
}
