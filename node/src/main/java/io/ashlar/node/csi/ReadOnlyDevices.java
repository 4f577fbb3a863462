package io.ashlar.node.csi;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.ashlar.model.VolumeId;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.ReadOnlyLoops;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Gives each read-only target of a writable raw volume a read-only loop device, because a read-only
 * bind does not protect a device node.
 *
 * <p>The loop's node is {@code DIR/.read-only-HASH/DIR_NAME/VOLUME}. That path ends like the
 * volume's own node, so every release recognizes a bind of it as the volume's. Its source is {@code
 * DIR/.read-only-HASH/VOLUME}.
 */
final class ReadOnlyDevices {
  private static final String PREFIX = ".read-only-";
  private static final Pattern INFIX = Pattern.compile("/\\.read-only-[0-9a-f]+/[^/]+(?=/[^/]+$)");

  private final Path deviceDir;

  ReadOnlyDevices(Path deviceDir) {
    this.deviceDir = deviceDir;
  }

  static boolean isBound(MountEntry entry) {
    return INFIX.matcher(entry.rootPath()).find();
  }

  /** The root of a mount, with the volume's own node in place of a read-only one. */
  static String rootOf(MountEntry entry) {
    return INFIX.matcher(entry.rootPath()).replaceFirst("");
  }

  /** Whether the bound loop device lies on the volume's present device. */
  boolean isCurrent(VolumeId volume, MountEntry entry) {
    Path folder =
        deviceDir.resolve(Path.of(entry.rootPath()).getParent().getParent().getFileName());
    return ReadOnlyLoops.isOn(
        Path.of(entry.mountPoint()), sourceOf(nodeIn(folder, volume)), device(volume));
  }

  /** Replaces any that the target had before, and returns its node. */
  Path create(VolumeId volume, Path target) throws IOException {
    remove(volume, target);
    Path node = nodeIn(folder(volume, target), volume);
    Files.createDirectories(node.getParent());
    try {
      ReadOnlyLoops.create(node, sourceOf(node), device(volume));
    } catch (IOException failed) {
      remove(node);
      throw failed;
    }
    return node;
  }

  void remove(VolumeId volume, Path target) throws IOException {
    remove(nodeIn(folder(volume, target), volume));
  }

  /** An interrupted publish can leave one, which would keep the volume's device open. */
  void removeAll(VolumeId volume) throws IOException {
    for (Path node : nodes(volume)) {
      remove(node);
    }
  }

  /** Call after the volume's device has grown. */
  void grow(VolumeId volume) throws IOException {
    for (Path node : nodes(volume)) {
      ReadOnlyLoops.grow(node, sourceOf(node), device(volume));
    }
  }

  private static Path sourceOf(Path node) {
    return node.getParent().resolveSibling(node.getFileName());
  }

  private static void remove(Path node) throws IOException {
    ReadOnlyLoops.release(node, sourceOf(node));
    Files.deleteIfExists(sourceOf(node));
    Files.deleteIfExists(node);
    Files.deleteIfExists(node.getParent());
    Files.deleteIfExists(node.getParent().getParent());
  }

  private List<Path> nodes(VolumeId volume) throws IOException {
    List<Path> nodes = new ArrayList<>();
    if (Files.isDirectory(deviceDir)) {
      try (DirectoryStream<Path> folders = Files.newDirectoryStream(deviceDir, PREFIX + "*")) {
        folders.forEach(folder -> nodes.add(nodeIn(folder, volume)));
      }
    }
    nodes.removeIf(node -> Files.notExists(node) && Files.notExists(sourceOf(node)));
    return nodes;
  }

  private Path folder(VolumeId volume, Path target) {
    String key = volume + "\0" + target.normalize();
    String hash = Hashing.sha256().hashString(key, UTF_8).toString();
    return deviceDir.resolve(PREFIX + hash.substring(0, 16));
  }

  private Path nodeIn(Path folder, VolumeId volume) {
    return folder.resolve(deviceDir.getFileName()).resolve(volume.value());
  }

  private Path device(VolumeId volume) {
    return deviceDir.resolve(volume.value());
  }
}
