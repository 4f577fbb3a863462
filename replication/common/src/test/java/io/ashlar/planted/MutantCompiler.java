package io.ashlar.planted;

import java.io.Closeable;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Compiles changed sources and loads them over a fresh copy of the modules' classes. The compiler,
 * the JDK and the libraries are shared between mutants, so they are loaded and JIT-compiled once.
 */
final class MutantCompiler implements Closeable {
  private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
  private final StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
  private final List<Path> modules;
  private final Path scratch;

  MutantCompiler(List<Path> modules, Path scratch) {
    this.modules = modules;
    this.scratch = scratch;
  }

  URLClassLoader compile(Map<Path, String> changed) throws IOException {
    Path overlay = Files.createTempDirectory(scratch, "mutant");
    List<Path> sources = new ArrayList<>();
    for (Map.Entry<Path, String> source : changed.entrySet()) {
      sources.add(
          Files.writeString(overlay.resolve(source.getKey().getFileName()), source.getValue()));
    }
    StringWriter errors = new StringWriter();
    List<String> options = List.of("-nowarn", "-proc:none", "-d", overlay.toString());
    if (!compiler
        .getTask(errors, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
        .call()) {
      throw new IllegalArgumentException("Does not compile: " + errors);
    }
    List<URL> path = new ArrayList<>(List.of(overlay.toUri().toURL()));
    for (Path module : modules) {
      path.add(module.resolve("target/classes").toUri().toURL());
      path.add(module.resolve("target/test-classes").toUri().toURL());
    }
    return new ProjectFirstLoader(path.toArray(URL[]::new));
  }

  @Override
  public void close() throws IOException {
    files.close();
  }

  private static final class ProjectFirstLoader extends URLClassLoader {
    ProjectFirstLoader(URL... path) {
      super(path);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (!name.startsWith("io.ashlar.")
          || findResource(name.replace('.', '/') + ".class") == null) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : findClass(name);
    }
  }
}
