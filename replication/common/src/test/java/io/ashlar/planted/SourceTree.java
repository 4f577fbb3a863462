package io.ashlar.planted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds classes by simple name, so that moving a class to another package breaks no planted bug.
 */
final class SourceTree {
  private final List<Path> files = new ArrayList<>();

  /**
   * @param kind "main" or "test"
   */
  SourceTree(List<Path> modules, String kind) throws IOException {
    for (Path module : modules) {
      try (Stream<Path> all = Files.walk(module.resolve("src", kind, "java"))) {
        all.forEach(files::add);
      }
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
    String path = file(className).toString().replaceFirst(".*?src/\\w+/java/", "");
    return loader.loadClass(path.replace(".java", "").replace('/', '.'));
  }
}
