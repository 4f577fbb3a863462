package io.ashlar.node.frontend.driver;

import io.ashlar.node.mount.ChildProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** Loads drivers. Unlike FUSE and loop, NBD and ublk do not load on first use. */
public final class KernelModules {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private KernelModules() {}

  /** Does nothing if the module is loaded or built in. */
  public static void load(String module) throws IOException {
    load(module, List.of());
  }

  /**
   * @param parameters such as {@code max_part=0}; without effect if the module is loaded already
   */
  public static void load(String module, List<String> parameters) throws IOException {
    if (Files.exists(Path.of("/sys/module", module))) {
      return;
    }
    if (!Files.exists(Path.of("/proc/modules"))) {
      throw new IOException("the kernel has no " + module + " driver");
    }
    ChildProcess.Result result = run("modprobe", module, parameters);
    Optional<Path> gzipped = result.isOk() ? Optional.empty() : findGzipped(module);
    if (gzipped.isPresent()) {
      result = insertGzipped(gzipped.get(), parameters);
    }
    if (!result.isOk()) {
      throw new IOException(
          "load the kernel module %s on the node (%s)".formatted(module, result.said()));
    }
  }

  private static Optional<Path> findGzipped(String module) throws IOException {
    Path modules = Path.of("/lib/modules", System.getProperty("os.version"));
    Path index = modules.resolve("modules.dep");
    if (!Files.exists(index)) {
      return Optional.empty();
    }
    return Files.readAllLines(index).stream()
        .map(line -> modules.resolve(line.split(":", 2)[0]))
        .filter(file -> file.endsWith(module + ".ko.gz"))
        .findFirst();
  }

  /** Debian's kmod cannot read gzip. Neither driver depends on another module. */
  private static ChildProcess.Result insertGzipped(Path module, List<String> parameters)
      throws IOException {
    Path plain = Files.createTempFile("module", ".ko");
    try {
      // The kernel refuses a module that is still open for writing.
      try (InputStream in = new GZIPInputStream(Files.newInputStream(module));
          OutputStream out = Files.newOutputStream(plain)) {
        in.transferTo(out);
      }
      return run("insmod", plain.toString(), parameters);
    } finally {
      Files.delete(plain);
    }
  }

  private static ChildProcess.Result run(String tool, String module, List<String> parameters)
      throws IOException {
    return ChildProcess.run(
        TIMEOUT, Stream.concat(Stream.of(tool, module), parameters.stream()).toList());
  }
}
