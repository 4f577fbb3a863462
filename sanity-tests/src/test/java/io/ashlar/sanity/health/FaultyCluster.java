package io.ashlar.sanity.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.ashlar.model.FeatureLevel;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import io.ashlar.sanity.compat.Release;
import io.ashlar.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A dev cluster whose dependencies can be made slow, hung or failing, and its status. */
final class FaultyCluster implements AutoCloseable {
  private static final Path TOP = Release.checkout();
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  final DevCluster machines;
  private final Path folder;
  private final String name;

  /** Ends a fault or a load. */
  interface Undo extends AutoCloseable {
    @Override
    void close() throws IOException;

    static Undo of(AutoCloseable action) {
      return () -> {
        try {
          action.close();
        } catch (Exception failed) {
          throw new IOException(failed);
        }
      };
    }
  }

  FaultyCluster(Path work, String name, int nodes, String... options) throws Exception {
    this.name = name;
    this.folder = work.resolve("c");
    this.machines = DevCluster.up(TOP, folder, nodes, options);
  }

  void awaitFeatureLevel() throws Exception {
    await("/cluster", it -> it.path("featureLevel").asInt() == FeatureLevel.SUPPORTED);
  }

  String cli(String line) throws Exception {
    return machines.cli(TOP, line.split(" "));
  }

  /** The body may use single quotes. Errors are returned. */
  JsonNode request(String method, String path, String body) throws Exception {
    return JSON.readTree(
        Commands.run(
            60,
            List.of(
                "curl",
                "-sS",
                "--unix-socket",
                machines.apiSocket().toString(),
                "-X",
                method,
                "-H",
                "Content-Type: application/json",
                "-d",
                body.replace('\'', '"'),
                "http://localhost/api/v1" + path)));
  }

  JsonNode await(String path, Predicate<JsonNode> wanted) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    Object last = "";
    while (System.nanoTime() < end) {
      try {
        JsonNode response = request("GET", path, "");
        if (wanted.test(response)) {
          return response;
        }
        last = response;
      } catch (IOException starting) {
        last = starting;
      }
      Thread.sleep(1000);
    }
    throw new AssertionError(path + " stays " + last);
  }

  /**
   * Waits until a finding names the dependency, and checks that none suggests giving anything up.
   */
  void awaitFinding(String code, String words) throws Exception {
    long start = System.nanoTime();
    JsonNode status =
        await(
            "/status",
            it ->
                it.path("findings")
                    .valueStream()
                    .anyMatch(
                        finding ->
                            finding.path("code").asText().equals(code)
                                && finding.path("message").asText().contains(words)));
    System.out.printf(
        "%s (%s) after %d s%n",
        code, words, Duration.ofNanos(System.nanoTime() - start).toSeconds());
    assertThat(status.path("health").asText()).isNotEqualTo("ok");
    for (JsonNode finding : status.path("findings")) {
      if (code.equals("DiskFailed") && finding.path("code").asText().equals(code)) {
        takeRemovalOfReplacedDisk((ArrayNode) finding.path("actions"));
      }
    }
    assertThat(status.toString())
        .doesNotContainPattern("ashlar \\w+ (drain|promote|delete|remove|discard|purge)");
  }

  /** A failed disk may be removed, but only after its replacement and with a warning. */
  private static void takeRemovalOfReplacedDisk(ArrayNode actions) {
    assertThat(actions.findValuesAsText("verb")).containsExactly("disk add", "disk remove");
    assertThat(actions.remove(1).path("warning").asText()).contains("lost for good");
  }

  void awaitOk() throws Exception {
    await("/status", it -> it.path("health").asText().equals("ok"));
  }

  /** A mounted block volume with its first replica on the node. */
  CsiVolume volume(String volumeName, String node, int replicas) throws Exception {
    CsiVolume volume =
        CsiVolume.create(
            machines,
            volumeName,
            16 << 20,
            replicas,
            CsiVolume.BLOCK,
            Map.of("ashlar.io/hint-primary", node));
    volume.attach(node);
    volume.mount(node);
    return volume;
  }

  void write(CsiVolume volume, String node) throws Exception {
    Commands.run(
        60,
        List.of(
            "qemu-io",
            "-f",
            "raw",
            "-c",
            "write 0 64k",
            "-c",
            "flush",
            machines.nbd(node, volume.id())));
  }

  /** Random 4 KiB requests on the volume's device. */
  Undo load(CsiVolume volume, String node, String options) throws IOException {
    List<String> fio =
        new ArrayList<>(
            List.of(
                "fio",
                "--name=load",
                "--thread",
                "--direct=1",
                "--time_based",
                "--runtime=300",
                "--filename=" + volume.device(node)));
    fio.addAll(List.of(options.split(" ")));
    return spawn(fio);
  }

  /** Delays or fails the system calls of a process that touch the file, with strace. */
  Undo inject(long process, Path file, String calls, String fault) throws Exception {
    Undo undo =
        spawn(
            List.of(
                "strace",
                "-f",
                "-qq",
                "-o",
                "/dev/null",
                "-p",
                Long.toString(process),
                "-P",
                file.toString(),
                "-e",
                "trace=" + calls,
                "-e",
                "inject=" + calls + ":" + fault));
    Eventually.await(
        () ->
            !Files.readString(Path.of("/proc/" + process + "/status")).contains("TracerPid:\t0\n"));
    return undo;
  }

  /** One of the cluster script's faults, and the verb that ends it. */
  Undo fault(String undo, String verb, String machine, String... more) throws Exception {
    machines.act(verb, machine, more);
    return Undo.of(() -> machines.act(undo, machine));
  }

  private static Undo spawn(List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    return () -> {
      process.destroy();
      process.onExit().orTimeout(1, TimeUnit.MINUTES).join();
    };
  }

  /** Starts a machine that is off, with these variables for its daemons. */
  void start(String machine, List<String> environment) throws Exception {
    List<String> command = new ArrayList<>(List.of("env"));
    command.addAll(environment);
    command.addAll(
        List.of(TOP + "/deploy/dev/cluster", "start", machine, "--dir", folder.toString()));
    Commands.run(60, command);
  }

  @Override
  public void close() throws IOException {
    try (DevCluster _ = machines) {
      machines.keepLogs(TOP.resolve("target/dependency-logs").resolve(name));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
