package io.ashlar.node.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What sysfs says about the use of a block device, across all mount namespaces. Never blocks. */
public final class DeviceUsers {
  private static final Path BY_NUMBER = Path.of("/sys/dev/block");
  private static final Path FILE_SYSTEMS = Path.of("/sys/fs");

  /** By the majors of loop and NBD devices. */
  private static final Map<String, String> NAME_FILES =
      Map.of("7:", "loop/backing_file", "43:", "backend");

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

  /**
   * Whether a dead device whose name contains {@code marker} may still be open. Loop and NBD
   * devices show their name until the last close. A deleted ublk device leaves no trace, so it
   * counts as open. So does any connected NBD device that has no name, as before Linux 5.14.
   */
  public static boolean mayBeOpen(String majorMinor, String marker) {
    String nameFile = NAME_FILES.get(majorMinor.substring(0, majorMinor.indexOf(':') + 1));
    Path device = BY_NUMBER.resolve(majorMinor);
    try {
      return nameFile == null || Files.readString(device.resolve(nameFile)).contains(marker);
    } catch (IOException unnamed) {
      return Files.exists(device.resolve("pid"));
    }
  }
}
