package io.ashlar.node.frontend.nbd;

import io.ashlar.node.frontend.driver.DeviceId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Tells which of our devices has an NBD index. Indexes are reused, also by other programs.
 *
 * <p>From Linux 5.14 the kernel stores the identity as the device's backend. On older kernels a
 * record binds it to the boot and to the inode of the device's sysfs file {@code pid}. The driver
 * creates that file at each connect and removes it at the last close after a disconnect, and sysfs
 * does not reuse inode numbers. So an outdated record never matches, and none is synced or deleted.
 */
final class NbdIdentities {
  private static final String BACKEND_PREFIX = "ashlar@";

  private final Path sysBlock;
  private final Path bootId;
  private final Path recordDir;

  NbdIdentities(Path sysBlock, Path bootId, Path recordDir) {
    this.sysBlock = sysBlock;
    this.bootId = bootId;
    this.recordDir = recordDir;
  }

  static String backend(DeviceId id) {
    return BACKEND_PREFIX + id;
  }

  /** Empty if the index is unused, or its device is not known to be ours. */
  Optional<DeviceId> at(int index) throws IOException {
    Optional<String> backend = read(attribute(index, "backend"));
    if (backend.isPresent()) {
      return parse(backend.get(), BACKEND_PREFIX);
    }
    Optional<String> record = read(recordFile(index));
    try {
      return record.isEmpty() ? Optional.empty() : parse(record.get(), connection(index));
    } catch (NoSuchFileException disconnected) {
      return Optional.empty();
    }
  }

  /** Records a device that was just connected. */
  void record(int index, DeviceId id) throws IOException {
    Files.createDirectories(recordDir);
    Files.writeString(recordFile(index), connection(index) + id);
  }

  /** Does not read {@code pid}: old drivers take it from a thread that may have ended. */
  private String connection(int index) throws IOException {
    Object inode = Files.getAttribute(attribute(index, "pid"), "unix:ino");
    return Files.readString(bootId).strip() + " " + inode + " ";
  }

  private Path attribute(int index, String name) {
    return sysBlock.resolve("nbd" + index).resolve(name);
  }

  private Path recordFile(int index) {
    return recordDir.resolve("nbd" + index);
  }

  private static Optional<DeviceId> parse(String text, String prefix) {
    return text.startsWith(prefix)
        ? DeviceId.parse(text.substring(prefix.length()))
        : Optional.empty();
  }

  private static Optional<String> read(Path file) throws IOException {
    try {
      return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1).strip());
    } catch (IOException failed) {
      if (Files.exists(file)) {
        throw failed;
      }
      return Optional.empty();
    }
  }
}
