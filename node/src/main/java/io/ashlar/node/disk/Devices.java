package io.ashlar.node.disk;

import static io.ashlar.sysfs.Sysfs.attribute;
import static io.ashlar.sysfs.Sysfs.entries;

import io.ashlar.model.ParameterType;
import io.ashlar.partition.PoolPartition;
import io.ashlar.sysfs.DeviceStack;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists block devices and partitions from sysfs, with their udev links. Blocking. */
final class Devices {
  /** The backing name of a volume's loop or NBD device: TAG@VOLUME@GENERATION. */
  private static final Pattern VOLUME_FILE = Pattern.compile("(.*/)?[A-Za-z0-9-]+@vol-[^/]*");

  /** The indexes that the node daemon uses. Before Linux 5.14, sysfs tells no more. */
  private static final Pattern VOLUME_NBD = Pattern.compile("nbd[1-9][0-9]{3,}");

  /** Opening an optical or floppy drive moves it. */
  private static final Pattern DRIVE = Pattern.compile("(sr|fd)[0-9]+");

  /** Whatever the sector size of the device. */
  private static final int SYSFS_SECTOR_BYTES = 512;

  private static final String POOL_PARTITION_START =
      Integer.toString(PoolPartition.MARGIN_BYTES / SYSFS_SECTOR_BYTES);

  private final Path sysBlock;
  private final Path dev;

  Devices() {
    this(Path.of("/sys/class/block"), Path.of("/dev"));
  }

  /** Reads other directories, for tests. */
  Devices(Path sysBlock, Path dev) {
    this.sysBlock = sysBlock;
    this.dev = dev;
  }

  /**
   * Ordered by path; excludes attached Ashlar volumes, devices stacked on them, and the partition
   * of a pool disk, which would look like a second copy of that disk.
   */
  List<Device> list() throws IOException {
    Map<Path, List<Path>> links = links();
    List<Device> found = new ArrayList<>();
    for (Path entry : entries(sysBlock)) {
      Path path = node(entry);
      if (!isVolume(entry, /* anyUblk= */ true) && !isPoolPartition(entry)) {
        List<String> holders =
            entries(entry.resolve("holders")).stream()
                .map(holder -> holder.getFileName().toString())
                .toList();
        if (holders.isEmpty() && new DeviceStack(entry).isPart()) {
          holders = List.of("an LVM or bcache device that is not assembled");
        }
        found.add(new Device(path, links.getOrDefault(path, List.of()), holders, diskOf(entry)));
      }
    }
    return found;
  }

  /** A partition that partx has added has no name, so its disk has to be read. */
  private boolean isPoolPartition(Path entry) throws IOException {
    if (!attribute(entry.resolve("start")).equals(POOL_PARTITION_START)) {
      return false;
    }
    String event = attribute(entry.resolve("uevent"));
    if (event.contains("PARTNAME=")) {
      return event.lines().anyMatch(("PARTNAME=" + PoolPartition.NAME)::equals);
    }
    try {
      return PoolPartition.isOn(node(entry.toRealPath().getParent()));
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** multipathd would map a partition of its device, and so keep the pool from opening it. */
  boolean isPlainDisk(Path path) throws IOException {
    Path real = path.toRealPath();
    Path entry = entryOf(real);
    return !Files.isRegularFile(real)
        && Files.exists(entry)
        && Stream.of("partition", "dm", "md").noneMatch(it -> Files.exists(entry.resolve(it)))
        && !stackOf(entry).isBcache();
  }

  /** A slash in a device's name is an exclamation mark in sysfs. */
  private Path node(Path entry) {
    return dev.resolve(entry.getFileName().toString().replace('!', '/'));
  }

  /** The partitions of a multipath device are device-mapper devices of their own. */
  private Optional<Path> diskOf(Path entry) throws IOException {
    if (Files.exists(entry.resolve("partition"))) {
      return Optional.of(node(entry.toRealPath().getParent()));
    }
    return attribute(entry.resolve("dm/uuid")).matches("part[0-9]+-.*")
        ? entries(entry.resolve("slaves")).stream().findFirst().map(this::node)
        : Optional.empty();
  }

  /** The devices that can hold a disk and are safe to read: not empty, and not part of another. */
  List<Path> searchable() throws IOException {
    List<Path> found = new ArrayList<>();
    for (Device device : list()) {
      String name = dev.relativize(device.path()).toString().replace('/', '!');
      boolean empty = attribute(sysBlock.resolve(name).resolve("size")).equals("0");
      if (device.holders().isEmpty() && !empty && !DRIVE.matcher(name).matches()) {
        found.add(device.path());
      }
    }
    return found;
  }

  /** Whether this file or device is an attached volume, or lies on one. Does not open it. */
  boolean isVolumePath(Path path) throws IOException {
    if (!Files.exists(path)) {
      return false;
    }
    Path real = path.toRealPath();
    if (VOLUME_FILE.matcher(real.toString()).matches()) {
      return true;
    }
    Path entry = entryOf(real);
    return Files.exists(entry) && isVolume(entry.toRealPath(), /* anyUblk= */ false);
  }

  /** The sysfs entry of a device, or of the one that a file is on. */
  private Path entryOf(Path real) throws IOException {
    long number =
        (long) Files.getAttribute(real, Files.isRegularFile(real) ? "unix:dev" : "unix:rdev");
    long major = (number >>> 8) & 0xfff;
    long minor = (number & 0xff) | ((number >>> 12) & 0xfff00);
    return sysBlock.resolve("../../dev/block/" + major + ":" + minor).normalize();
  }

  private DeviceStack stackOf(Path entry) throws IOException {
    return new DeviceStack(sysBlock.resolve(entry.toRealPath().getFileName()));
  }

  /** See {@link DeviceSelection#physicalDisks}. */
  List<Path> physicalDisks(Path device) throws IOException {
    Path entry = entryOf(device.toRealPath());
    if (!Files.exists(entry)) {
      return List.of(device);
    }
    return stackOf(entry).disks().stream().map(name -> node(Path.of(name))).toList();
  }

  /** See {@link DeviceSelection#traits}. */
  DiskTraits traits(Path path, long fileBytes) throws IOException {
    if (!Files.exists(path)) {
      return new DiskTraits(List.of(path), Optional.empty(), fileBytes);
    }
    Path real = path.toRealPath();
    List<Path> names = new ArrayList<>(List.of(path, real));
    if (Files.isRegularFile(real) || !Files.exists(entryOf(real))) {
      return new DiskTraits(names, Optional.empty(), Files.size(real));
    }
    Path entry = entryOf(real).toRealPath();
    Path disk = Files.exists(entry.resolve("partition")) ? entry.getParent() : entry;
    names.addAll(links().getOrDefault(node(entry), List.of()));
    DeviceStack stack = stackOf(disk);
    return new DiskTraits(
        names,
        stack.isBcache()
            ? Optional.of(stack.hasRotationalDisk())
            : ParameterType.flag(attribute(disk.resolve("queue/rotational"))),
        Long.parseLong("0" + attribute(entry.resolve("size"))) * SYSFS_SECTOR_BYTES);
  }

  /**
   * A raw volume looks blank, and a pool on top of it would deadlock.
   *
   * @param anyUblk sysfs does not tell who serves a ublk device; one that is named gets the benefit
   */
  private boolean isVolume(Path entry, boolean anyUblk) throws IOException {
    Path disk = Files.exists(entry.resolve("partition")) ? entry.toRealPath().getParent() : entry;
    String backing = attribute(disk.resolve("loop/backing_file"));
    String backend = attribute(disk.resolve("backend"));
    if ((anyUblk && disk.getFileName().toString().startsWith("ublkb"))
        || VOLUME_FILE.matcher(backing).matches()
        || VOLUME_FILE.matcher(backend).matches()
        || (backend.isEmpty() && VOLUME_NBD.matcher(disk.getFileName().toString()).matches())) {
      return true;
    }
    List<Path> below = new ArrayList<>(entries(disk.resolve("slaves")));
    if (backing.startsWith(dev + "/")) {
      below.add(Path.of(backing));
    }
    for (Path lower : below) {
      if (isVolume(sysBlock.resolve(lower.getFileName()), anyUblk)) {
        return true;
      }
    }
    return false;
  }

  private Map<Path, List<Path>> links() throws IOException {
    Map<Path, List<Path>> found = new HashMap<>();
    for (Path kind : entries(dev.resolve("disk"))) {
      for (Path link : entries(kind)) {
        if (Files.isSymbolicLink(link)) {
          Path target = kind.resolve(Files.readSymbolicLink(link)).normalize();
          found.computeIfAbsent(target, none -> new ArrayList<>()).add(link);
        }
      }
    }
    return found;
  }
}
