package io.ashlar.node.csi;

import io.ashlar.model.VolumeId;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.MountTable;
import io.ashlar.sys.DeviceNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which mounts are a volume's. A file system is known by its device number; after a restart, or
 * when its device was replaced, by the device's path as its source; a bound device node by its
 * name.
 */
final class NodeMounts {
  final ReadOnlyDevices readOnlyDevices;

  private final Path deviceDir;

  NodeMounts(Path deviceDir) {
    this.deviceDir = deviceDir;
    this.readOnlyDevices = new ReadOnlyDevices(deviceDir);
  }

  Path deviceDir() {
    return deviceDir;
  }

  Path device(VolumeId volume) {
    return deviceDir.resolve(volume.value());
  }

  Path scratch(VolumeId volume) {
    return deviceDir.resolve("." + volume + ".mnt");
  }

  /** Number of the device as it is now; empty if there is none. */
  Optional<String> number(VolumeId volume) {
    try {
      Path device = device(volume);
      return DeviceNodes.isBlock(device)
          ? Optional.of(DeviceNodes.numberOf(device).toString())
          : Optional.empty();
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  /** A mount of the volume, be it the file system or the device node, alive or stale. */
  boolean isOf(VolumeId volume, MountEntry entry) {
    return isFileSystemOf(volume, entry) || entry.isBindOf(device(volume));
  }

  boolean isFileSystemOf(VolumeId volume, MountEntry entry) {
    return hasSource(volume, entry) || number(volume).filter(entry.device()::equals).isPresent();
  }

  /** mount(8) resolves symbolic links in the path of the device. */
  private boolean hasSource(VolumeId volume, MountEntry entry) {
    return entry.source().endsWith("/" + volume.value())
        && entry.source().equals(MountTable.normal(device(volume)));
  }

  /** Of the present device; not of one that it replaced, whose node was deleted. */
  boolean isAlive(VolumeId volume, MountEntry entry) {
    if (ReadOnlyDevices.isBound(entry)) {
      return readOnlyDevices.isCurrent(volume, entry);
    }
    return isNode(volume, entry)
        ? !entry.isOfDeleted()
        : number(volume).filter(entry.device()::equals).isPresent();
  }

  /** The device node itself, bound to a file: a published block volume. */
  boolean isNode(VolumeId volume, MountEntry entry) {
    return !isFileSystemOf(volume, entry) && entry.isBindOf(device(volume));
  }

  List<MountEntry> all(VolumeId volume) throws IOException {
    return MountTable.read().entries().stream().filter(entry -> isOf(volume, entry)).toList();
  }

  /** Those of the present device. */
  List<MountEntry> alive(VolumeId volume) throws IOException {
    return all(volume).stream().filter(entry -> isAlive(volume, entry)).toList();
  }

  /** A read-write mount of the file system on the present device. */
  Optional<MountEntry> writableFileSystem(VolumeId volume) throws IOException {
    return all(volume).stream().filter(it -> isWritableFileSystem(volume, it)).findFirst();
  }

  boolean isWritableFileSystem(VolumeId volume, MountEntry entry) {
    return isAlive(volume, entry)
        && !isNode(volume, entry)
        && !entry.isReadOnly()
        && !entry.isFileSystemReadOnly();
  }

  /** The mounts of every volume, alive or stale, in the order of the table. */
  Map<VolumeId, List<MountEntry>> byVolume(MountTable table) throws IOException {
    String folder = (Files.exists(deviceDir) ? deviceDir.toRealPath() : deviceDir).toString();
    // A bound device node shows its path within the file system that holds the folder.
    Optional<MountEntry> home = table.containing(folder);
    String nodeFolder =
        home.map(it -> Path.of(it.root(), folder.substring(it.mountPoint().length())).toString())
            .orElse(folder);
    Map<VolumeId, List<MountEntry>> found = new HashMap<>();
    for (MountEntry entry : table.entries()) {
      boolean atHome = home.isPresent() && home.get().device().equals(entry.device());
      (atHome
              ? volumeIn(nodeFolder, ReadOnlyDevices.rootOf(entry))
              : volumeIn(folder, entry.source()))
          .ifPresent(volume -> found.computeIfAbsent(volume, any -> new ArrayList<>()).add(entry));
    }
    return found;
  }

  private static Optional<VolumeId> volumeIn(String folder, String path) {
    String prefix = folder.endsWith("/") ? folder : folder + "/";
    return path.startsWith(prefix)
        ? Requests.volumeId(path.substring(prefix.length()))
        : Optional.empty();
  }
}
