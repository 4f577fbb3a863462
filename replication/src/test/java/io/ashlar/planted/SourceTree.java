package io.ashlar.planted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds classes by simple name, so that moving a class to another package breaks no planted bug.
 */
final class SourceTree {
  private final Path root;
  private final List<Path> files;

  SourceTree(Path root) throws IOException {
    this.root = root;
    try (Stream<Path> all = Files.walk(root)) {
      files = all.toList();
    }
  }

  /** An ambiguous name needs the end of its package, as in {@code pool.Parts}. */
  Path file(String className) {
    Path suffix = Path.of(className.replace('.', '/') + ".java");
    List<Path> matches = files.stream().filter(file -> file.endsWith(suffix)).toList();
    if (matches.size() != 1) {
      throw new IllegalArgumentException("Expected one class " + className + ", found " + matches);
    }
    return matches.getFirst();
  }

  Class<?> load(String className, ClassLoader loader) throws ClassNotFoundException {
    String path = root.relativize(file(className)).toString();
    return loader.loadClass(path.replace(".java", "").replace('/', '.'));
  }
}
