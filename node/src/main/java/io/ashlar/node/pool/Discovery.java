package io.ashlar.node.pool;

import static io.ashlar.model.Invariants.require;

import io.ashlar.disk.DiskInUseException;
import io.ashlar.node.disk.DeviceSelection;
import io.ashlar.node.disk.NoDeviceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The paths that the configuration leads to, for all classes together. Reads the devices, and
 * writes nothing.
 *
 * @param configured the --disk paths, or the usable devices that the filter matches
 * @param declined blank devices that may have another owner
 * @param noMatch why the filter selects nothing
 */
record Discovery(
    List<Path> configured, List<LeftOutDisk> declined, Optional<NoDeviceException> noMatch) {
  private static final Logger LOG = LoggerFactory.getLogger(DiskOpening.class);

  /** For a pool that starts without disks. */
  static final Discovery NOTHING = new Discovery(List.of(), List.of(), Optional.empty());

  /**
   * Blocking.
   *
   * @throws DiskInUseException if another process holds one of the node's disks
   * @throws IllegalArgumentException if a disk is named twice
   */
  static Discovery of(DiskSettings settings, DeviceAdoption adoption, DeviceSelection.Look look)
      throws IOException {
    if (settings.filter().isEmpty()) {
      requireDifferent(settings.paths());
      return new Discovery(settings.paths(), List.of(), Optional.empty());
    }
    try {
      return among(
          DeviceSelection.select(settings.filter().get(), look), settings.filter().get(), adoption);
    } catch (NoDeviceException none) {
      if (Arrays.stream(none.getSuppressed()).anyMatch(DiskInUseException.class::isInstance)) {
        throw none;
      }
      return new Discovery(List.of(), List.of(), Optional.of(none));
    }
  }

  /** Takes none of the paths, because they lead to disks that this node may adopt. */
  static Discovery ofOtherNode(List<Path> paths, String advice) {
    List<LeftOutDisk> declined = new ArrayList<>();
    for (Path path : paths) {
      String reason = "%s %s. %s".formatted(path, Sighting.at(path).what(), advice);
      LOG.warn("event=disk_left_out path={} disk=- reason=\"{}\"", path, reason);
      declined.add(new LeftOutDisk(Optional.empty(), path, reason));
    }
    return new Discovery(List.of(), declined, Optional.empty());
  }

  private static void requireDifferent(List<Path> disks) {
    Map<String, Path> seen = new HashMap<>();
    for (Path disk : disks) {
      Path same = seen.put(Sighting.key(disk), disk);
      require(same == null, "--disk %s and --disk %s are the same: name it once", same, disk);
    }
  }

  private static Discovery among(
      DeviceSelection.Found found, Pattern filter, DeviceAdoption adoption) throws IOException {
    for (Map.Entry<Path, IOException> refused : found.refused().entrySet()) {
      if (refused.getValue() instanceof DiskInUseException ours) {
        throw ours;
      }
      logLeftOut(refused.getKey(), filter, refused.getValue().getMessage());
    }
    List<LeftOutDisk> declined = adoption.declined(found);
    List<Path> taken = new ArrayList<>(found.usable());
    for (LeftOutDisk device : declined) {
      taken.remove(device.path());
      logLeftOut(device.path(), filter, device.reason());
    }
    if (taken.isEmpty()) {
      String reason =
          "--device-filter %s matches only blank devices that may have another owner: %s"
              .formatted(filter, found.usable());
      return new Discovery(taken, declined, Optional.of(new NoDeviceException(reason)));
    }
    LOG.info("event=devices_found devices={} filter={}", taken, filter);
    return new Discovery(taken, declined, Optional.empty());
  }

  private static void logLeftOut(Path device, Pattern filter, String reason) {
    LOG.warn("event=device_left_out device={} filter={} reason=\"{}\"", device, filter, reason);
  }
}
