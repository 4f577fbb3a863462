package io.ashlar.node.pool;

import io.ashlar.node.disk.DeviceSelection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which blank devices a filter may format. Blank does not mean unowned: an operating
 * system's spare partition and another driver's new cloud disk are blank too. Blocking.
 *
 * @param history as stored, even if the roster is gone
 */
record DeviceAdoption(DiskSettings settings, DiskHistory history, boolean hasRoster) {
  /** The usable devices that must be left alone. */
  List<LeftOutDisk> declined(DeviceSelection.Found found) throws IOException {
    List<Path> blank =
        found.usable().stream().filter(path -> Sighting.at(path).label().isEmpty()).toList();
    boolean adopts = adoptsBlankDevices(blank.size() < found.usable().size());
    Set<Path> incidental = DeviceSelection.incidentalPartitions(found);
    List<LeftOutDisk> declined = new ArrayList<>();
    for (Path path : blank) {
      if (incidental.contains(path)) {
        declined.add(
            decline(
                path, "is a blank partition, and the filter also matches other parts of its disk"));
      } else if (!adopts) {
        declined.add(
            decline(path, "is blank, but was not usable at the first start with this filter"));
      }
    }
    return declined;
  }

  private boolean adoptsBlankDevices(boolean matchesOwnDisk) {
    if (settings.adoptNewDevices()) {
      return true;
    }
    if (history.filter().isEmpty()) { // not recorded below feature level 3
      return !matchesOwnDisk;
    }
    boolean disksGivenUp = !hasRoster && !history.disks().isEmpty();
    return disksGivenUp || !history.withFilter(settings.filter()).equals(history);
  }

  private static LeftOutDisk decline(Path path, String reason) {
    return new LeftOutDisk(
        Optional.empty(),
        path,
        "%s %s, so it may have another owner; \"ashlar disk add\" takes it"
            .formatted(path, reason));
  }
}
