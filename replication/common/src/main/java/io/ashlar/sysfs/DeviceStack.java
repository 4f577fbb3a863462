package io.ashlar.sysfs;

import static io.ashlar.sysfs.Sysfs.attribute;
import static io.ashlar.sysfs.Sysfs.entries;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A block device and the devices beneath it. Blocking.
 *
 * @param entry its directory in /sys/class/block
 */
public record DeviceStack(Path entry) {
  public String name() {
    return entry.getFileName().toString();
  }

  /** The names of the whole disks at the bottom; its own if it is one. */
  public SortedSet<String> disks() throws IOException {
    SortedSet<String> disks = new TreeSet<>();
    for (DeviceStack lower : below()) {
      disks.addAll(lower.disks());
    }
    if (disks.isEmpty()) {
      disks.add(name());
    }
    return disks;
  }

  private List<DeviceStack> below() throws IOException {
    List<Path> lower =
        Files.exists(entry.resolve("partition"))
            ? List.of(entry.toRealPath().getParent())
            : entries(entry.resolve("slaves"));
    return lower.stream()
        .map(it -> new DeviceStack(entry.resolveSibling(it.getFileName())))
        .toList();
  }

  /** Whether it is a private layer of LVM or a member of bcache, even if nothing holds it yet. */
  public boolean isPart() throws IOException {
    return attribute(entry.resolve("dm/uuid")).matches("LVM-\\w{64}-.+")
        || (Files.exists(entry.resolve("bcache")) && !isBcache());
  }

  public boolean isBcache() {
    return name().matches("bcache[0-9]+");
  }

  /**
   * Sysfs does not name a device-mapper target, so this knows only the caches of LVM and bcache.
   */
  public boolean isCached() throws IOException {
    for (DeviceStack lower : below()) {
      if (attribute(lower.entry.resolve("dm/name")).matches(".*_w?corig")) {
        return true;
      }
    }
    return isBcache();
  }

  /** bcache calls itself non-rotational, whatever it reads from. */
  public boolean hasRotationalDisk() throws IOException {
    for (String disk : disks()) {
      if (attribute(entry.resolveSibling(disk).resolve("queue/rotational")).equals("1")) {
        return true;
      }
    }
    return false;
  }
}
