package io.ashlar.sanity.loops;

import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;
import static io.ashlar.sanity.fixture.Checkout.TOP;
import static io.ashlar.sanity.fixture.Mounts.attachAndMount;
import static io.ashlar.sanity.fixture.Mounts.unmountAndDetach;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.cluster.Copies;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.Scenario;
import io.ashlar.sanity.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four volumes with three replicas each, attached to one node, with TLS and two disks per node.
 * Reports how CPU time spreads over the threads and what fair scheduling changes, and checks the
 * data.
 */
@Scenario
final class DataLoopsBenchmark {
  private static final int SECONDS = Integer.getInteger("bench.seconds", 8);
  private static final List<String> NODES = List.of("node1", "node2", "node3");
  private static final String NODE = NODES.getFirst();
  private static final String VERIFIED =
      "--rw=randwrite --bs=64k --iodepth=16 --verify=crc32c --verify_state_save=0";

  @TempDir Path work;
  private TestCluster cluster;
  private final List<CsiVolume> volumes = new ArrayList<>();

  private void start(int loops, int count) throws Exception {
    cluster = TestCluster.start(NODES.size(), "--tls", "--disks", "2", "--loops", "" + loops);
    for (int i = 0; i < count; i++) {
      CsiVolume volume = CsiVolume.create(cluster, "v" + i, 32 << 20, 2, CsiVolume.BLOCK);
      attachAndMount(volume, NODE);
      volumes.add(volume);
    }
    fio(VERIFIED + allVolumes());
  }

  @Test
  void cpuShares() throws Exception {
    start(4, 4);
    fio(timed("--rw=randrw --iodepth=32") + allVolumes()); // warm-up
    reportShares("--rw=randrw --iodepth=32");
    reportShares("--rw=randwrite --iodepth=32");
    reportShares("--rw=randread --iodepth=32");
    reportShares("--rw=write --bs=1M --iodepth=4");

    fio(VERIFIED + allVolumes());
    cluster.upgrade(NODE, TOP, "--data-loops=3");
    fio(VERIFIED + " --verify_only" + allVolumes());
    CsiVolume last = volumes.getLast();
    assertThat(
            cluster.exec(
                NODE, "sh", "-c", "nbdcopy '" + cluster.nbd(NODE, last.id()) + "' - | cksum"))
        .isEqualTo(cluster.exec(NODE, "sh", "-c", "cksum <" + last.target(NODE)));
    Copies copies = new Copies(cluster, last.id());
    copies.awaitInSync(NODE, NODES.size());
    copies.requireIdentical(NODES);
    unmountAndDetach(last, NODE);
    for (String node : NODES) {
      assertThat(cluster.folder(node).resolve("log")).content().doesNotContain("event=bug");
    }
  }

  @Test
  void fairness() throws Exception {
    start(Integer.getInteger("bench.loops", 1), 2);
    reportNeighbours("on");
    cluster.upgrade(NODE, TOP, "--fair-scheduling=false");
    reportNeighbours("off");

    fio(VERIFIED + " --verify_only" + job(volumes.getFirst()));
  }

  private void reportNeighbours(String fair) throws Exception {
    JsonNode jobs =
        fio(
            timed("--ramp_time=" + 2 * SECONDS)
                + job(volumes.get(0))
                + " --rw=randread --iodepth=1"
                + job(volumes.get(1))
                + " --rw=randwrite --iodepth=64");
    say(
        line(
            "loops: fair scheduling %s: QD1 reads %.0f IOPS beside QD64 writes %.0f IOPS",
            fair, jobs.at("/0/read/iops").asDouble(), jobs.at("/1/write/iops").asDouble()));
  }

  private void reportShares(String load) throws Exception {
    Map<String, Map<String, Long>> before = new HashMap<>();
    for (String node : NODES) {
      before.put(node, threadNanos(node));
    }
    fio(timed(load) + allVolumes());
    for (String node : NODES) {
      Map<String, Long> used = threadNanos(node);
      used.replaceAll((thread, nanos) -> nanos - before.get(node).getOrDefault(thread, 0L));
      long total = used.values().stream().mapToLong(Long::longValue).sum();
      List<String> shares =
          used.entrySet().stream()
              .filter(it -> it.getValue() > total / 50)
              .map(it ->
                  line(
                      "%s %.0f %%",
                      it.getKey().replaceAll("-.*", ""), 100.0 * it.getValue() / total))
              .toList();
      say(line("loops: %s, %s: %.1f s of CPU, %s", load, node, total / 1e9, shares));
    }
  }

  /** CPU time of each thread of the data path, by name and id. */
  private Map<String, Long> threadNanos(String node) throws Exception {
    Map<String, Long> nanos = new TreeMap<>();
    try (Stream<Path> tasks = Files.list(Path.of("/proc/" + cluster.daemon(node), "task"))) {
      for (Path task : tasks.toList()) {
        try {
          String name = Files.readString(task.resolve("comm")).strip();
          if (name.matches("(data|disk|fuse).*")) {
            nanos.put(
                name + "-" + task.getFileName(),
                Long.valueOf(Files.readString(task.resolve("schedstat")).split(" ", 2)[0]));
          }
        } catch (IOException failed) {
          assertThat(task).as("an unreadable thread has ended: %s", failed).doesNotExist();
        }
      }
    }
    return nanos;
  }

  private static String timed(String load) {
    return "--time_based --runtime=" + SECONDS + " " + load;
  }

  private static String job(CsiVolume volume) {
    return " --name=" + volume.id() + " --filename=" + volume.target(NODE);
  }

  private String allVolumes() {
    return volumes.stream().map(DataLoopsBenchmark::job).collect(Collectors.joining());
  }

  private JsonNode fio(String arguments) throws Exception {
    return Fio.run(cluster, NODE, work, arguments);
  }
}
