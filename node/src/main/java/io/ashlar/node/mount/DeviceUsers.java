package io.ashlar.node.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** What sysfs says about the use of a block device, across all mount namespaces. Never blocks. */
public final class DeviceUsers {
  private static final Path BY_NUMBER = Path.of("/sys/dev/block");
  private static final Path FILE_SYSTEMS = Path.of("/sys/fs");

  private DeviceUsers() {}

  /** The file system that is active on the device, even if no mount of it is visible to us. */
  public static Optional<FileSystemKind> fileSystem(String majorMinor) throws IOException {
    Path name = Files.readSymbolicLink(BY_NUMBER.resolve(majorMinor)).getFileName();
    return Stream.of(FileSystemKind.values())
        .filter(kind -> Files.exists(FILE_SYSTEMS.resolve(kind.type()).resolve(name)))
        .findFirst();
  }

  public static boolean isReadOnly(String majorMinor) throws IOException {
    return Files.readString(BY_NUMBER.resolve(majorMinor).resolve("ro")).strip().equals("1");
  }

  /** The file behind a loop device; empty once it is unbound. */
  public static Optional<String> backingFile(String majorMinor) {
    try {
      return Optional.of(
          Files.readString(BY_NUMBER.resolve(majorMinor).resolve("loop/backing_file")).strip());
    } catch (IOException unbound) {
      return Optional.empty();
    }
  }
}
