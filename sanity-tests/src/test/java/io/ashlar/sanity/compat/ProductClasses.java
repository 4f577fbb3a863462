package io.ashlar.sanity.compat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Loads the compiled product modules of a built tree, isolated from the test's own class path. */
final class ProductClasses extends URLClassLoader {
  private static final List<String> MODULES =
      List.of("controller", "cli", "node", "replication", "replication/server", "csi-proto");

  private final Path tree;

  ProductClasses(Path tree) throws IOException {
    super(new URL[0], ClassLoader.getPlatformClassLoader());
    this.tree = tree;
    for (String module : modules()) {
      for (String entry : classPath(tree, module).split(":")) {
        addURL(Path.of(entry).toUri().toURL());
      }
    }
  }

  /** The first release has no server module. */
  private List<String> modules() {
    return MODULES.stream().filter(module -> Files.exists(folder(tree, module))).toList();
  }

  /** The first release has the CLI at the top level. */
  private static Path folder(Path tree, String module) {
    Path nested = tree.resolve("controller").resolve(module);
    return Files.exists(nested) ? nested : tree.resolve(module);
  }

  static String classPath(Path tree, String module) throws IOException {
    Path target = folder(tree, module).resolve("target");
    return target.resolve("classes") + ":" + Files.readString(target.resolve("classpath")).strip();
  }

  /** Shares picocli and protobuf with the test, which reads their models. */
  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    boolean shared = name.startsWith("picocli.") || name.startsWith("com.google.protobuf.");
    return shared ? ProductClasses.class.getClassLoader().loadClass(name) : super.findClass(name);
  }

  /** All product classes whose name matches, not initialized. */
  List<Class<?>> matching(String regex) throws IOException, ClassNotFoundException {
    Pattern pattern = Pattern.compile(regex);
    List<Class<?>> types = new ArrayList<>();
    for (String module : modules()) {
      Path root = folder(tree, module).resolve("target/classes");
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
          String name = root.relativize(file).toString().replace(".class", "").replace('/', '.');
          if (pattern.matcher(name).matches()) {
            types.add(loadClass(name));
          }
        }
      }
    }
    return types;
  }
}
