package io.ashlar.memory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** File systems whose contents end with the machine. Blocking. */
public final class MemoryFileSystems {
  private static final Set<String> TYPES = Set.of("tmpfs", "ramfs");

  private MemoryFileSystems() {}

  /** False if the type cannot be read. */
  public static boolean contain(Path path) {
    try {
      return containChecked(path);
    } catch (IOException unknown) {
      return false;
    }
  }

  public static boolean containChecked(Path path) throws IOException {
    return TYPES.contains(Files.getFileStore(path).type());
  }
}
