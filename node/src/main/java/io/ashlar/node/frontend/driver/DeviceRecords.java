package io.ashlar.node.frontend.driver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * This node's devices of one driver, as empty files. {@code <id>} exists from before a device is
 * created until it is removed. {@code <id>.live} exists while the device may reach its volume, so
 * revoking needs no free space. Nothing is synced: devices do not survive a reboot.
 */
final class DeviceRecords {
  private final Path directory;

  DeviceRecords(Path directory) {
    this.directory = directory;
  }

  List<DeviceId> all() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.flatMap(file -> DeviceId.parse(file.getFileName().toString()).stream()).toList();
    } catch (NoSuchFileException neverUsed) {
      return List.of();
    }
  }

  void add(DeviceId id) throws IOException {
    Files.createFile(Files.createDirectories(directory).resolve(id.toString()));
  }

  boolean isLive(DeviceId id) {
    return Files.exists(liveMarker(id));
  }

  void markLive(DeviceId id) throws IOException {
    Files.createFile(liveMarker(id));
  }

  void markDead(DeviceId id) throws IOException {
    Files.deleteIfExists(liveMarker(id));
  }

  void remove(DeviceId id) throws IOException {
    markDead(id);
    Files.deleteIfExists(directory.resolve(id.toString()));
  }

  private Path liveMarker(DeviceId id) {
    return directory.resolve(id + ".live");
  }
}
