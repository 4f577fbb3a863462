package io.ashlar.node.pool;

import io.ashlar.block.AlignedPool;
import io.ashlar.disk.DiskImage;
import io.ashlar.disk.DiskLabel;
import io.ashlar.node.disk.DeviceSelection;
import io.ashlar.node.disk.Remedies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * What is at a path, judged by its superblocks, without locking it or opening it for writing.
 *
 * @param what for operators; follows the path in a sentence
 */
record Sighting(Path path, Kind kind, Optional<DiskLabel> label, String what) {
  enum Kind {
    ABSENT,
    BLANK,
    LABELLED,
    /** Foreign data, corrupt superblocks or an I/O error. */
    UNUSABLE,
    /** One of Ashlar's volumes. It is not read, which could wait for this very daemon. */
    VOLUME
  }

  /** Blocking. */
  static Sighting at(Path path) {
    try {
      if (!Files.exists(path)) {
        return new Sighting(path, Kind.ABSENT, Optional.empty(), "does not exist");
      }
      if (DeviceSelection.isVolume(path)) {
        return new Sighting(path, Kind.VOLUME, Optional.empty(), "is an Ashlar volume, or on one");
      }
      Optional<DiskLabel> label = DiskImage.label(path, new AlignedPool(0));
      return new Sighting(
          path,
          label.isEmpty() ? Kind.BLANK : Kind.LABELLED,
          label,
          label.map(Sighting::describe).orElse("is a blank one"));
    } catch (IOException failed) {
      // What looks foreign in a missing disk's place may be that disk, damaged: advise no erasing.
      String reason = Remedies.explain(failed).replaceFirst(";[^;]*--erase.*", "");
      return new Sighting(path, Kind.UNUSABLE, Optional.empty(), "cannot be used: " + reason);
    }
  }

  private static String describe(DiskLabel label) {
    return "is disk %s of node %s (cluster %s)"
        .formatted(
            NodeDisk.name(label.identity().diskId()),
            label.identity().node(),
            label.identity().cluster());
  }

  long generation() {
    return label.orElseThrow().generation();
  }

  /** A key that is equal for all paths to one file or device. */
  static String key(Path path) {
    try {
      Map<String, Object> found = Files.readAttributes(path, "unix:dev,ino,rdev");
      return found.get("rdev").equals(0L)
          ? "file " + found.get("dev") + " " + found.get("ino")
          : "device " + found.get("rdev");
    } catch (IOException absent) {
      return "absent " + path.toAbsolutePath();
    }
  }

  /** Follows links as far as they lead. */
  static Path realPath(Path path) {
    try {
      return Files.exists(path) || !Files.isSymbolicLink(path)
          ? path.toRealPath()
          : path.toAbsolutePath().resolveSibling(Files.readSymbolicLink(path)).normalize();
    } catch (IOException absent) {
      return path.toAbsolutePath();
    }
  }
}
