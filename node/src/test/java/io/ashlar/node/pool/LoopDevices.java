package io.ashlar.node.pool;

import io.ashlar.node.mount.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Loop devices over sparse files, and the tools that tests run on them. */
final class LoopDevices implements AutoCloseable {
  private final Path folder;
  private final List<Path> attached = new ArrayList<>();

  LoopDevices(Path folder) {
    this.folder = folder;
  }

  Path create(long sizeBytes) throws IOException {
    Path file = Files.createTempFile(folder, "device", "");
    run("truncate -s $2 $1", file, sizeBytes);
    attached.add(Path.of(run("losetup --partscan --find --show $1", file)));
    return attached.getLast();
  }

  /** Runs a bash script, which must succeed, and returns its output. */
  static String run(String script, Object... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("bash", "-eo", "pipefail", "-c", script, "-"));
    Stream.of(arguments).map(Object::toString).forEach(command::add);
    return ChildProcess.require(Duration.ofSeconds(60), command).output().strip();
  }

  @Override
  public void close() throws IOException {
    for (Path device : attached) {
      run("losetup --detach $1", device);
    }
  }
}
