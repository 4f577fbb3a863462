package io.ashlar.node.pool;

import static io.ashlar.model.Invariants.require;

import io.ashlar.model.DiskClass;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One entry of a Node's disk annotation, {@code PATH} or {@code PATH=CLASS}. Pure.
 *
 * @param diskClass if empty, the node's class rules decide
 */
record DiskDeclaration(Path path, Optional<String> diskClass) {
  private static final int CHARS_MAX = 4096;

  /**
   * Entries are separated by commas or white space.
   *
   * @param devices the directory that must contain every path
   * @throws IllegalArgumentException if any entry is invalid
   */
  static List<DiskDeclaration> parse(String text, Path devices) {
    require(text.length() <= CHARS_MAX, "it is longer than %s characters", CHARS_MAX);
    List<DiskDeclaration> all =
        Stream.of(text.split("[,\\s]+", -1))
            .filter(it -> !it.isEmpty())
            .map(it -> entry(it, devices))
            .toList();
    require(
        all.stream().map(DiskDeclaration::path).distinct().count() == all.size(),
        "it names a path twice");
    return all;
  }

  private static DiskDeclaration entry(String text, Path devices) {
    require(
        text.chars().allMatch(it -> it > ' ' && it <= '~'),
        "it has a character other than printable ASCII");
    String[] parts = text.split("=", 2);
    Path path = Path.of(parts[0]);
    require(
        path.startsWith(devices) && !path.equals(devices) && path.equals(path.normalize()),
        "'%s' is not a path in %s without '..'",
        parts[0],
        devices);
    return new DiskDeclaration(
        path, parts.length == 1 ? Optional.empty() : Optional.of(DiskClass.parse(parts[1])));
  }
}
