package io.ashlar.sanity.soak;

import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a daemon holds.
 *
 * @param handles the number of its threads by name, and of its descriptors by target, both without
 *     digits
 * @param freeBytes of a node's pool
 */
public record ResourceUse(Map<String, Integer> handles, long freeBytes) {
  /** For each kind: thread pools and connections are created on first use. */
  private static final int HANDLES_SLACK = 8;

  /** The size of a disk's thread pool, which never shrinks. */
  private static final int DISK_THREADS = 32;

  private static final long BYTES_SLACK = 256 << 10;

  public static ResourceUse of(DevCluster cluster, String machine)
      throws IOException, InterruptedException {
    Path process = Path.of("/proc", Long.toString(cluster.daemon(machine)));
    // Threads and descriptors come and go while they are listed.
    String list =
        "cd $0 || exit; exec 2>/dev/null; sed 's/^/thread /' task/*/comm; find fd -type l -printf"
            + " 'descriptor %l\\n"
            + "'; true";
    Map<String, Integer> handles = new TreeMap<>();
    Commands.run(30, List.of("sh", "-c", list, process.toString()))
        .lines()
        .filter(it -> !it.endsWith(".jar"))
        .forEach(it ->
            handles.merge(it.replaceAll("/.*", "file").replaceAll("\\d", ""), 1, Integer::sum));
    return new ResourceUse(
        handles,
        machine.startsWith("node")
            ? (long) cluster.diskMetric(machine, "ashlar_disk_free_bytes").orElseThrow()
            : 0);
  }

  /** Compares two samples of an empty cluster. */
  public List<String> leaksSince(ResourceUse before) {
    List<String> leaks = new ArrayList<>();
    handles.forEach((kind, count) -> {
      int former = before.handles.getOrDefault(kind, 0);
      if (count > former + (kind.startsWith("thread disk-disk") ? DISK_THREADS : HANDLES_SLACK)) {
        leaks.add("%s: %d, formerly %d".formatted(kind, count, former));
      }
    });
    if (before.freeBytes - freeBytes > BYTES_SLACK) {
      leaks.add((before.freeBytes - freeBytes) / 1024 + " KiB of its pool");
    }
    return leaks;
  }
}
