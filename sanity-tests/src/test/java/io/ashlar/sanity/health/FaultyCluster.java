package io.ashlar.sanity.health;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static io.ashlar.sanity.fixture.Mounts.attachAndMount;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.TestCluster;
import io.ashlar.sanity.fixture.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A cluster whose dependencies can be made slow, hung or failing. */
final class FaultyCluster extends TestCluster {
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

  FaultyCluster(int nodes, String... options) throws Exception {
    boot(nodes, options);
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
                    .anyMatch(finding ->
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
        .doesNotContainPattern("ashlar \\w+ (drain|promote|salvage|delete|remove|discard|purge)");
  }

  /** A failed disk may be removed, but only after its replacement and with a warning. */
  private static void takeRemovalOfReplacedDisk(ArrayNode actions) {
    assertThat(actions.findValuesAsText("verb")).containsExactly("disk add", "disk remove");
    assertThat(actions.remove(1).path("warning").asText()).contains("lost for good");
  }

  /** A mounted block volume with its first replica on the node. */
  CsiVolume volume(String volumeName, String node, int replicas) throws Exception {
    CsiVolume volume =
        CsiVolume.create(
            this,
            volumeName,
            16 << 20,
            replicas,
            CsiVolume.BLOCK,
            Map.of("ashlar.io/hint-primary", node));
    return attachAndMount(volume, node);
  }

  void write(CsiVolume volume, String node) throws Exception {
    io(volume, node, "write 0 64k");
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
    Waits.await(() ->
        !Files.readString(Path.of("/proc/" + process + "/status")).contains("TracerPid:\t0\n"));
    return undo;
  }

  /** One of the cluster script's faults, and the verb that ends it. */
  Undo fault(String undo, String verb, String machine, String... more) throws Exception {
    act(verb, machine, more);
    return Undo.of(() -> act(undo, machine));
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
        List.of(TOP + "/deploy/dev/cluster", "start", machine, "--dir", directory().toString()));
    Commands.run(60, command);
  }
}
