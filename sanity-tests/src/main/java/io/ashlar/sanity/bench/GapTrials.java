package io.ashlar.sanity.bench;

import static io.ashlar.sanity.bench.Testbed.CLIENT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * The cells that measure how long a durable write waits while a node stops or fails. One volume
 * commits every 5 ms, and each further one every 200 ms.
 */
final class GapTrials {
  private static final String PEER = "node3";

  /** Nodes ask the first controller first. Three, so that their etcd outlives one. */
  private static final String CONTROLLER = "controller";

  private static final long VOLUME_BYTES = 32L << 20;
  private static final long DISK_BYTES = 4L << 30;
  private static final int SETTLE_POLLS_MAX = 300;

  private final Testbed testbed;
  private final Subject subject;
  private final int volumes;
  private final List<String> devices = new ArrayList<>();
  private DevCluster cluster;

  private interface Event {
    /** Returns the machines that it has switched off. */
    List<String> happen() throws IOException, InterruptedException;
  }

  GapTrials(Testbed testbed, Subject subject, int volumes) {
    this.testbed = testbed;
    this.subject = subject;
    this.volumes = volumes;
  }

  Trial prepare(Cell cell) throws IOException, InterruptedException {
    cluster = testbed.ownCluster(subject, "gaps", 3, DISK_BYTES, "--controllers", "3");
    while (devices.size() < volumes) {
      String name = "gap" + devices.size();
      devices.add(
          Testbed.volume(cluster, name, VOLUME_BYTES, subject.replicas, CsiVolume.BLOCK)
              .target(CLIENT)
              .toString());
    }
    Event event =
        switch (cell) {
          case GAP_PEER_STOP -> () -> off("shutdown", PEER);
          case GAP_PEER_UPGRADE -> () -> act("upgrade", PEER, testbed.tree(subject).toString());
          case GAP_PEER_CRASH -> () -> act("kill", PEER);
          case GAP_PEER_POWER_LOSS -> () -> off("poweroff", PEER);
          case GAP_WITH_CONTROLLER -> () -> off("poweroff", CONTROLLER, PEER);
          case GAP_OWN_RESTART -> () -> act("upgrade", CLIENT, testbed.tree(subject).toString());
          case GAP_OWN_TAKEOVER -> () -> act("reload", CLIENT);
          case GAP_OWN_CRASH -> () -> act("kill", CLIENT);
          default -> throw new IllegalArgumentException(cell + " is no gap");
        };
    // The writers must still run when the daemon stops; a write that waits then outlasts them.
    int seconds = cell == Cell.GAP_OWN_TAKEOVER ? 7 : 4;
    return _ -> Sample.only(longestMillis(event, seconds));
  }

  private List<String> act(String verb, String machine, String... more)
      throws IOException, InterruptedException {
    cluster.act(verb, machine, more);
    return List.of();
  }

  private List<String> off(String verb, String... machines)
      throws IOException, InterruptedException {
    for (String machine : machines) {
      cluster.act(verb, machine);
    }
    return List.of(machines);
  }

  private double longestMillis(Event event, int seconds) throws IOException, InterruptedException {
    FutureTask<String> writers =
        new FutureTask<>(
            () -> Commands.run(Testbed.SETUP_SECONDS, cluster.execCommand(CLIENT, fio(seconds))));
    Thread.ofVirtual().start(writers);
    Thread.sleep(1_500);
    List<String> off = event.happen();
    String output;
    try {
      output = writers.get();
    } catch (ExecutionException failed) {
      throw new IOException("a writer failed", failed.getCause());
    }
    for (String machine : off) {
      cluster.act("start", machine);
    }
    awaitHealthy();
    double nanos = 0;
    for (JsonNode job :
        new ObjectMapper().readTree(output.substring(output.indexOf('{'))).path("jobs")) {
      nanos = Math.max(nanos, job.at("/write/lat_ns/max").asDouble());
    }
    return nanos / 1e6;
  }

  private List<String> fio(int seconds) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "fio",
                "--output-format=json",
                "--thread",
                "--direct=1",
                "--sync=dsync",
                "--rw=randwrite",
                "--bs=4k",
                "--norandommap",
                "--time_based",
                "--runtime=" + seconds));
    for (int i = 0; i < devices.size(); i++) {
      command.addAll(
          List.of(
              "--name=writer" + i,
              "--filename=" + devices.get(i),
              "--thinktime=" + (i == 0 ? 5 : 200) + "ms"));
    }
    return command;
  }

  /** As a rollout does: a node is ready once its replicas have resynced. */
  private void awaitHealthy() throws IOException, InterruptedException {
    for (String node : List.of(CLIENT, PEER)) {
      String url = "http://" + DevCluster.address(node) + ":7435/readyz";
      String poll =
          "for i in $(seq %d); do curl -fsm 2 %s && exit; sleep 0.5; done; exit 1"
              .formatted(SETTLE_POLLS_MAX, url);
      var _ =
          Commands.run(Testbed.SETUP_SECONDS, cluster.execCommand(node, List.of("sh", "-c", poll)));
    }
  }
}
