package io.ashlar.sanity.bench;

import static io.ashlar.sanity.cluster.Report.say;

import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** The pod benchmark's qemu quorum. Closing it ends its processes. */
final class Peers implements AutoCloseable {
  private static final long START_SECONDS = 10;
  private static final int POLL_MILLIS = 20;
  private static final String PORT = "10809"; // NBD's own

  /** io_uring, or what qemu can where the kernel does not allow that. */
  private static final List<String> ENGINES = List.of("io_uring", "native");

  private final Path folder;
  private final long sizeBytes;
  private final List<Process> processes = new ArrayList<>();

  Peers(Path folder, long sizeBytes) throws IOException {
    this.folder = Files.createDirectories(folder);
    this.sizeBytes = sizeBytes;
  }

  /**
   * Three files where our replicas are: one on the user's node, the others behind a server on
   * theirs and the network.
   */
  Target quorumAcross(DevCluster cluster, String here, List<String> others)
      throws IOException, InterruptedException {
    return withBestEngine(engine -> {
      List<String> children = new ArrayList<>(List.of(child("across", engine)));
      List<Long> servers = new ArrayList<>();
      for (String node : others) {
        Path ready = folder.resolve(node + "-" + engine + ".pid");
        List<String> command =
            qemuNbd(engine, "across-" + node, "--port=" + PORT, "--pid-file=" + ready);
        servers.addAll(pids(start(cluster.execCommand(node, command), ready)));
        children.add(
            "driver=nbd,server.type=inet,server.host=%s,server.port=%s"
                .formatted(DevCluster.address(node), PORT));
      }
      List<String> prefix = cluster.execCommand(here, List.of());
      return quorum("qemu quorum across nodes", engine, prefix, children).with(servers);
    });
  }

  private String child(String file, String engine) {
    return "driver=file,filename=%s,cache.direct=on,aio=%s".formatted(file(file), engine);
  }

  private Target quorum(String name, String engine, List<String> prefix, List<String> children)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(prefix);
    command.add("qemu-storage-daemon");
    StringBuilder names = new StringBuilder();
    for (int i = 0; i < children.size(); i++) {
      command.addAll(List.of("--blockdev", "node-name=f%d,%s".formatted(i, children.get(i))));
      names.append(",children.%d=f%d".formatted(i, i));
    }
    return served(
        "%s (%s)".formatted(name, engine),
        "quorum",
        socket -> {
          command.addAll(
              List.of(
                  "--blockdev",
                  "driver=quorum,node-name=quorum,vote-threshold=2" + names,
                  "--nbd-server",
                  "addr.type=unix,addr.path=" + socket,
                  "--export",
                  "type=nbd,id=e,node-name=quorum,name=quorum,writable=on"));
          return command;
        });
  }

  private List<String> qemuNbd(String engine, String file, String... more) {
    List<String> command =
        new ArrayList<>(
            List.of("qemu-nbd", "--format=raw", "--cache=none", "--aio=" + engine, "--persistent"));
    command.addAll(List.of(more));
    command.add(file(file));
    return command;
  }

  private interface Start {
    Target with(String engine) throws IOException, InterruptedException;
  }

  private static Target withBestEngine(Start start) throws IOException, InterruptedException {
    IOException refused = null;
    for (String engine : ENGINES) {
      try {
        return start.with(engine);
      } catch (IOException failed) {
        say("not with " + engine + ": " + failed.getMessage());
        refused = failed;
      }
    }
    throw refused;
  }

  private Target served(String name, String export, Function<String, List<String>> command)
      throws IOException, InterruptedException {
    Path socket = folder.resolve(processes.size() + ".sock");
    List<Long> servers = pids(start(command.apply(socket.toString()), socket));
    return Target.nbd(name, "nbd+unix:///" + export + "?socket=" + socket, servers);
  }

  /**
   * @param ready a file that is there when the command serves
   */
  private Process start(List<String> command, Path ready) throws IOException, InterruptedException {
    Path log = folder.resolve(processes.size() + ".log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    processes.add(process);
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    while (!Files.exists(ready)) {
      if (!process.isAlive() || System.nanoTime() > until) {
        throw new IOException(command + " does not start: " + Files.readString(log).strip());
      }
      Thread.sleep(POLL_MILLIS);
    }
    return process;
  }

  private static List<Long> pids(Process process) {
    return Stream.concat(Stream.of(process.toHandle()), process.descendants())
        .map(ProcessHandle::pid)
        .toList();
  }

  /** Of the size that is measured, with nothing in it yet. */
  private String file(String name) {
    Path path = folder.resolve(name + ".raw");
    try (var file = new RandomAccessFile(path.toFile(), "rw")) {
      file.setLength(sizeBytes);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return path.toString();
  }

  /** What was started on a node ends with it at the latest. */
  @Override
  public void close() {
    for (Process process : processes) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
