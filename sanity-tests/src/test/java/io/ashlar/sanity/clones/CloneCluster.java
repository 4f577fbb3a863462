package io.ashlar.sanity.clones;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** A test cluster whose raw volumes are used through the NBD exports of node1. */
final class CloneCluster extends TestCluster {
  CloneCluster(String... options) throws IOException, InterruptedException {
    boot(2, options);
  }

  CsiVolume create(String name, long sizeBytes, int replicas) throws Exception {
    return CsiVolume.create(this, name, sizeBytes, replicas, CsiVolume.BLOCK);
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
    return existing(call("POST", "/volumes", body));
  }

  CsiVolume existing(JsonNode volume) throws Exception {
    return CsiVolume.existing(this, volume.path("id").asText(), CsiVolume.BLOCK, Map.of());
  }

  /** Returns the address of its export. */
  String attach(CsiVolume volume) throws Exception {
    volume.attach("node1");
    volume.stage("node1");
    return nbd("node1", volume.id());
  }

  void detach(CsiVolume volume) throws Exception {
    volume.unstage("node1");
    volume.detach("node1");
  }

  String checksum(String node, String export) throws Exception {
    String script = "nbdcopy --request-size=1048576 \"$0\" - | cksum";
    return Commands.run(600, List.of("bash", "-o", "pipefail", "-c", script, nbd(node, export)));
  }

  double poolBytes(String node) throws InterruptedException {
    return metric(node, "ashlar_pool_bytes", "default").orElse(Double.NaN);
  }

  /** NaN while the node does not report. */
  double freeBytes(String node) throws InterruptedException {
    return metric(node, "ashlar_pool_free_bytes", "default").orElse(Double.NaN);
  }
}
