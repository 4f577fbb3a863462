package io.ashlar.node.frontend.driver;

import io.ashlar.node.mount.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Loads drivers. Unlike FUSE and loop, NBD and ublk do not load on first use. */
public final class KernelModules {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private KernelModules() {}

  /** Does nothing if the module is loaded or built in. */
  public static void load(String module) throws IOException {
    if (Files.exists(Path.of("/sys/module", module))) {
      return;
    }
    if (!Files.exists(Path.of("/proc/modules"))) {
      throw new IOException("the kernel has no " + module + " driver");
    }
    ChildProcess.Result result = ChildProcess.run(TIMEOUT, List.of("modprobe", module));
    if (!result.isOk()) {
      throw new IOException(
          "load the kernel module %s on the node (%s)".formatted(module, result.said()));
    }
  }
}
