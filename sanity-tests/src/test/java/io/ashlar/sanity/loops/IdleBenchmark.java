package io.ashlar.sanity.loops;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.Scenario;
import io.ashlar.sanity.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The CPU time of a node daemon's threads with 20 attached, idle volumes of three replicas. */
@Scenario
final class IdleBenchmark {
  private static final Duration PERIOD = Duration.ofSeconds(30);

  @Test
  void measure() throws Exception {
    TestCluster cluster =
        TestCluster.start(3, "--tree", System.getProperty("bench.tree", TOP.toString()));
    for (int i = 0; i < 20; i++) {
      CsiVolume volume = CsiVolume.create(cluster, "v" + i, 64 << 20, 2, CsiVolume.BLOCK);
      volume.attach("node1");
      volume.mount("node1");
    }
    long daemon = cluster.daemon("node1");
    Thread.sleep(PERIOD);
    Map<String, Long> before = cpuNanos(daemon);
    Thread.sleep(PERIOD);
    Map<String, Long> used = new TreeMap<>();
    cpuNanos(daemon)
        .forEach((thread, nanos) ->
            used.merge(
                thread.replaceAll("-[0-9]+", ""),
                nanos - before.getOrDefault(thread, 0L),
                Long::sum));
    used.forEach((threads, nanos) ->
        System.out.printf(
            Locale.ROOT,
            "idle | %-20s | %5.2f%% of a core%n",
            threads,
            100.0 * nanos / PERIOD.toNanos()));
    assertThat(cluster.daemon("node1")).isEqualTo(daemon);
  }

  /** By thread name and id. */
  private static Map<String, Long> cpuNanos(long process) throws IOException {
    Map<String, Long> nanos = new TreeMap<>();
    nanos.put(
        "total",
        ProcessHandle.of(process).orElseThrow().info().totalCpuDuration().orElseThrow().toNanos());
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + process + "/task"))) {
      for (Path thread : threads.toList()) {
        try {
          nanos.merge(
              Files.readString(thread.resolve("comm")).strip() + "-" + thread.getFileName(),
              Long.valueOf(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]),
              Long::sum);
        } catch (IOException ended) {
          // The total includes it.
        }
      }
    }
    return nanos;
  }
}
