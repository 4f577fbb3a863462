package io.ashlar.sanity.clones;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** A test cluster whose raw volumes are used through the NBD exports of node1. */
record CloneCluster(DevCluster machines) implements AutoCloseable {
  static final Path TOP = Path.of(System.getProperty("ashlar.top"));
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  static String shell(String format, Object... values) throws Exception {
    return Commands.run(600, List.of("bash", "-eo", "pipefail", "-c", format.formatted(values)));
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("timed out: " + what);
      }
      Thread.sleep(500);
    }
  }

  String ashlar(String words) throws Exception {
    String output = machines.cli(TOP, words.split(" "));
    System.out.println("$ ashlar " + words + "\n" + output);
    return output;
  }

  /** Unlike the command line, it starts no JVM. */
  JsonNode get(String path) throws Exception {
    return request(path, "");
  }

  private JsonNode request(String path, String options) throws Exception {
    return JSON.readTree(
        shell(
            "curl -sS --fail-with-body --unix-socket %s %s 'http://localhost/api/v1%s'",
            machines.apiSocket(), options, path));
  }

  CsiVolume create(String name, long sizeBytes, int replicas) throws Exception {
    await("the feature level", () -> get("/cluster").path("featureLevel").asInt() >= 4);
    return CsiVolume.create(machines, name, sizeBytes, replicas, CsiVolume.BLOCK);
  }

  CsiVolume linkedClone(String name, CsiVolume source) throws Exception {
    Map<String, ?> body =
        Map.of(
            "name",
            name,
            "fromVolume",
            source.id(),
            "parameters",
            Map.of("ashlar.io/clone-mode", "linked"));
    return existing(
        request(
            "/volumes",
            "-H content-type:application/json -d '" + JSON.writeValueAsString(body) + "'"));
  }

  CsiVolume existing(JsonNode volume) throws Exception {
    return CsiVolume.existing(machines, volume.path("id").asText(), CsiVolume.BLOCK, Map.of());
  }

  /** Returns the address of its export. */
  String attach(CsiVolume volume) throws Exception {
    volume.attach("node1");
    volume.stage("node1");
    return machines.nbd("node1", volume.id());
  }

  void detach(CsiVolume volume) throws Exception {
    volume.unstage("node1");
    volume.detach("node1");
  }

  String checksum(String node, String export) throws Exception {
    return shell("nbdcopy --request-size=1048576 '%s' - | cksum", machines.nbd(node, export));
  }

  double poolBytes(String node) throws InterruptedException {
    return machines.metric(node, "ashlar_pool_bytes", "default").orElse(Double.NaN);
  }

  /** NaN while the node does not report. */
  double freeBytes(String node) throws InterruptedException {
    return machines.metric(node, "ashlar_pool_free_bytes", "default").orElse(Double.NaN);
  }

  @Override
  public void close() throws IOException {
    try (machines) {
      machines.keepLogs(TOP.resolve("target/clone-logs"));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
