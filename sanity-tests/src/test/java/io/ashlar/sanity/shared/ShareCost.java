package io.ashlar.sanity.shared;

import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the gateways and node daemons of a cluster have spent, and the flushes of node1's volumes.
 */
record ShareCost(double gatewaySeconds, double daemonSeconds, double flushes) {
  private static final Pattern FLUSHES =
      Pattern.compile("ashlar_volume_io_seconds_count\\{.*kind=\"flush\".*\\} (\\S+)");

  static ShareCost soFar(DevCluster cluster) throws IOException, InterruptedException {
    String metrics =
        cluster.exec(
            "node1", "curl", "-s", "http://" + DevCluster.address("node1") + ":7435/metrics");
    return new ShareCost(
        cpuSeconds(cluster, "GatewayMain"),
        cpuSeconds(cluster, "NodeMain"),
        FLUSHES
            .matcher(metrics)
            .results()
            .mapToDouble(it -> Double.parseDouble(it.group(1)))
            .sum());
  }

  ShareCost minus(ShareCost earlier) {
    return new ShareCost(
        gatewaySeconds - earlier.gatewaySeconds,
        daemonSeconds - earlier.daemonSeconds,
        flushes - earlier.flushes);
  }

  private static double cpuSeconds(DevCluster cluster, String mainClass) {
    String folder = cluster.folder("node1").getParent() + "/";
    return ProcessHandle.allProcesses()
            .filter(process -> hasArguments(process, mainClass, folder))
            .flatMap(process -> process.info().totalCpuDuration().stream())
            .mapToLong(Duration::toMillis)
            .sum()
        / 1e3;
  }

  /** ProcessHandle truncates long command lines. */
  private static boolean hasArguments(ProcessHandle process, String... arguments) {
    try {
      return Stream.of(arguments)
          .allMatch(Files.readString(Path.of("/proc/" + process.pid(), "cmdline"))::contains);
    } catch (IOException exited) {
      return false;
    }
  }
}
