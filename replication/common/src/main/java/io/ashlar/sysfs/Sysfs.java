package io.ashlar.sysfs;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads sysfs, whose entries can vanish at any time. Blocking. */
public final class Sysfs {
  private Sysfs() {}

  /** Empty if the driver has no such attribute, or the device has just gone. */
  public static String attribute(Path file) throws IOException {
    try {
      return Files.readString(file).strip();
    } catch (IOException failed) {
      if (Files.exists(file)) {
        throw failed;
      }
      return "";
    }
  }

  /** Sorted; none if there is no such directory. */
  public static List<Path> entries(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return new ArrayList<>();
    }
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
      stream.forEach(found::add);
    }
    found.sort(null);
    return found;
  }
}
