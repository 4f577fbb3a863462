package io.ashlar.node.health;

import io.ashlar.control.v1.Disk;
import io.ashlar.control.v1.HostShortage;
import io.ashlar.model.ByteSizes;
import io.ashlar.node.host.HostSpace;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Tells the user who adds a disk how much of it is usable, and what it leaves of the host. */
public record NewDiskNotes(HostSpace host) implements UnaryOperator<Disk> {
  @Override
  public Disk apply(Disk disk) {
    Path path = Path.of(disk.getPath());
    Disk.Builder noted = disk.toBuilder();
    try (FileChannel whole = FileChannel.open(path)) {
      noted.addNotes(
          ("%s of the disk's %s can hold data. The rest is reserved for garbage collection and the"
                  + " index: about half a GiB, and a sixth of the remainder.")
              .formatted(ByteSizes.text(disk.getFreeBytes()), ByteSizes.text(whole.size())));
    } catch (IOException unreadable) {
      noted.addNotes(ByteSizes.text(disk.getFreeBytes()) + " of the disk can hold data.");
    }
    Optional<HostShortage> shortage = host.shortage(path);
    if (shortage.isPresent()) {
      noted.addNotes(
          "Warning: %s. Free space there, or replace this file with a smaller one."
              .formatted(HostSpace.describe(shortage.get())));
    }
    if (host.isInMemory(path)) {
      noted.addNotes(
          "Warning: the file is on a tmpfs, so its data is lost when the machine stops.");
    }
    return noted.build();
  }
}
