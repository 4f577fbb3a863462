package io.ashlar.sanity.bench;

import static io.ashlar.sanity.cluster.Report.line;

import io.ashlar.sanity.cluster.CpuTime;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The CPU time of node daemons with many attached volumes and no I/O. */
final class IdleCost {
  private static final long VOLUME_BYTES = 16L << 20;

  /** The JIT compiler takes this long to get to code that runs once a second. */
  private static final int SETTLING_SECONDS = 120;

  private static final int SECONDS = 30;

  private IdleCost() {}

  /** Attaches volumes of two replicas to the client's node, and returns a Markdown table. */
  static String measure(Testbed testbed, List<Subject> subjects, int volumes)
      throws IOException, InterruptedException {
    Map<Subject, List<Long>> daemons = new EnumMap<>(Subject.class);
    for (Subject subject : subjects) {
      DevCluster cluster = testbed.cluster(subject);
      for (int i = 0; i < volumes; i++) {
        var _ = Testbed.volume(cluster, "idle-" + i, VOLUME_BYTES, 2, CsiVolume.BLOCK);
      }
      daemons.put(subject, List.of(cluster.daemon(Testbed.CLIENT)));
    }
    Thread.sleep(SETTLING_SECONDS * 1000L);
    Map<Subject, Double> before = new EnumMap<>(Subject.class);
    for (Subject subject : subjects) {
      before.put(subject, CpuTime.secondsOf(daemons.get(subject)));
    }
    Thread.sleep(SECONDS * 1000L);
    StringBuilder table =
        new StringBuilder(
            line("| Idle node daemon, %d volumes | %% of a core |%n|---|--:|%n", volumes));
    for (Subject subject : subjects) {
      double seconds = CpuTime.secondsOf(daemons.get(subject)) - before.get(subject);
      table.append(line("| %s | %.1f |%n", subject.title(), 100 * seconds / SECONDS));
    }
    return table.toString();
  }
}
