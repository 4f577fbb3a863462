package io.ashlar.node.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Selects the devices that match a filter and are blank or already this node's. Never writes to a
 * device. Blocks the calling thread.
 */
public final class DeviceSelection {
  /** A read-only probe of a device. */
  @FunctionalInterface
  public interface Look {
    /**
     * Returns if the device is this node's already, or blank.
     *
     * @throws IOException saying why it cannot be used
     */
    void at(Path device) throws IOException;
  }

  /**
   * The selection, ordered by path.
   *
   * @param usable at least one
   * @param refused matching devices that are unusable, with the reason
   */
  public record Found(List<Path> usable, Map<Path, IOException> refused) {}

  private final Pattern filter;
  private final List<Path> usable = new ArrayList<>();
  private final Map<Path, IOException> refused = new LinkedHashMap<>();
  private final List<Path> others = new ArrayList<>();

  private DeviceSelection(Pattern filter) {
    this.filter = filter;
  }

  /**
   * Selects among this machine's devices.
   *
   * @param filter must match a whole path in /dev or /dev/disk/by-*
   * @throws NoDeviceException if none is usable, with the refusals as suppressed exceptions
   * @throws IOException if the devices cannot be listed
   */
  public static Found select(Pattern filter, Look look) throws IOException {
    return select(filter, new Devices().list(), look);
  }

  /** Every device that the filter matches, usable or not. */
  public static List<Path> matching(Pattern filter) throws IOException {
    return new Devices()
        .list().stream().filter(device -> device.matches(filter)).map(Device::path).toList();
  }

  /**
   * The usable partitions that the filter does not single out: it also matches their disk, or
   * another partition of it that was refused.
   */
  public static Set<Path> incidentalPartitions(Found found) throws IOException {
    List<Device> devices = new Devices().list();
    Set<Path> disksOfOthers = new HashSet<>(found.usable());
    for (Device device : devices) {
      if (found.refused().containsKey(device.path())) {
        disksOfOthers.add(device.path());
        device.disk().ifPresent(disksOfOthers::add);
      }
    }
    return devices.stream()
        .filter(device -> device.disk().filter(disksOfOthers::contains).isPresent())
        .map(Device::path)
        .filter(found.usable()::contains)
        .collect(Collectors.toSet());
  }

  /** The matching devices that are safe to read. */
  public static List<Path> readable(Pattern filter) throws IOException {
    List<Path> matching = matching(filter);
    return matching.isEmpty()
        ? matching
        : searchable().stream().filter(matching::contains).toList();
  }

  /** The devices on which a disk that changed its name is looked for. */
  public static List<Path> searchable() throws IOException {
    return new Devices().searchable();
  }

  /**
   * Describes a file or device without opening it.
   *
   * @param fileBytes the size of a file that has yet to be created
   */
  public static DiskTraits traits(Path path, long fileBytes) throws IOException {
    return new Devices().traits(path, fileBytes);
  }

  /** The whole disks beneath a cache, a RAID, a logical volume or a partition; else the device. */
  public static List<Path> physicalDisks(Path device) throws IOException {
    return new Devices().physicalDisks(device);
  }

  /** Whether it is a whole disk: no file, partition, RAID, cache or device-mapper device. */
  public static boolean isPlainDisk(Path path) throws IOException {
    return new Devices().isPlainDisk(path);
  }

  /** Whether this file or device is an attached volume, or lies on one. Does not open it. */
  public static boolean isVolume(Path path) throws IOException {
    return new Devices().isVolumePath(path);
  }

  static Found select(Pattern filter, List<Device> devices, Look look) throws NoDeviceException {
    DeviceSelection selection = new DeviceSelection(filter);
    devices.forEach(device -> selection.consider(device, look));
    if (selection.usable.isEmpty()) {
      NoDeviceException none = new NoDeviceException(selection.describeNoMatch());
      selection.refused.values().forEach(none::addSuppressed);
      throw none;
    }
    return new Found(selection.usable, selection.refused);
  }

  private void consider(Device device, Look look) {
    Path path = device.path();
    if (!device.matches(filter)) {
      others.add(path);
      return;
    }
    try {
      refuseStackedMember(device);
      look.at(path);
      usable.add(path);
    } catch (IOException unusable) {
      refused.put(path, unusable);
    }
  }

  /**
   * A member of a RAID, a cache or multipath may show our superblock, but the stacked device is the
   * one to use.
   */
  private static void refuseStackedMember(Device device) throws IOException {
    if (!device.holders().isEmpty()) {
      throw new IOException("it is part of " + String.join(", ", device.holders()));
    }
  }

  private String describeNoMatch() {
    if (refused.isEmpty()) {
      return "--device-filter %s matches no block device; there are: %s"
          .formatted(filter, others.stream().map(Path::toString).collect(Collectors.joining(", ")));
    }
    return "--device-filter %s matches no device that can be used; nothing was changed. Refused: %s"
        .formatted(
            filter,
            refused.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue().getMessage())
                .collect(Collectors.joining("; ")));
  }
}
