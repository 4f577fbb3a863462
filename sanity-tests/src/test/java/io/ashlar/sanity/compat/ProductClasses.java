package io.ashlar.sanity.compat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Loads the compiled product modules of a built tree, isolated from the test's own class path. */
final class ProductClasses extends URLClassLoader {
  private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");
  private static final Set<String> NOT_PRODUCT = Set.of(".mvn/picocli", "sanity-tests");

  private final List<Path> modules;

  ProductClasses(Path tree) throws IOException {
    super(new URL[0], ClassLoader.getPlatformClassLoader());
    modules =
        MODULE
            .matcher(Files.readString(tree.resolve("pom.xml")))
            .results()
            .map(module -> module.group(1))
            .filter(module -> !NOT_PRODUCT.contains(module))
            .map(tree::resolve)
            .toList();
    for (Path module : modules) {
      for (String entry : classPath(module).split(":")) {
        addURL(Path.of(entry).toUri().toURL());
      }
    }
  }

  static String classPath(Path module) throws IOException {
    Path target = module.resolve("target");
    return target.resolve("classes") + ":" + Files.readString(target.resolve("classpath")).strip();
  }

  /** Shares picocli and protobuf with the test, which reads their models. */
  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    boolean shared = name.startsWith("picocli.") || name.startsWith("com.google.protobuf.");
    return shared ? ProductClasses.class.getClassLoader().loadClass(name) : super.findClass(name);
  }

  /** The classes that protoc generated, not initialized. */
  List<Class<?>> protobuf() throws IOException, ClassNotFoundException {
    List<Class<?>> types = new ArrayList<>();
    for (Path module : modules) {
      Path root = module.resolve("target/classes");
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
          String name = root.relativize(file).toString().replace(".class", "").replace('/', '.');
          if (isProtobuf(module, name)) {
            types.add(loadClass(name));
          }
        }
      }
    }
    return types;
  }

  /** Its module has proto files, and no source file for it: a package name alone is no proof. */
  private static boolean isProtobuf(Path module, String name) {
    String source = name.replaceAll("\\$.*", "").replace('.', '/') + ".java";
    return Files.exists(module.resolve("src/main/proto"))
        && Files.notExists(module.resolve("src/main/java").resolve(source));
  }
}
