package io.ashlar.node.disk;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A block device.
 *
 * @param path such as {@code /dev/sdb}, which may change with a reboot
 * @param links stable names such as {@code /dev/disk/by-id/...}
 * @param holders devices stacked on this one, such as {@code dm-0}
 * @param disk what it is a partition of
 */
record Device(Path path, List<Path> links, List<String> holders, Optional<Path> disk) {

  Device {
    links = List.copyOf(links);
    holders = List.copyOf(holders);
  }

  /** Whether the filter matches its whole path or a whole link. */
  boolean matches(Pattern filter) {
    return filter.matcher(path.toString()).matches()
        || links.stream().anyMatch(link -> filter.matcher(link.toString()).matches());
  }
}
