package io.ashlar.sanity.faults;

import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;

import io.ashlar.sanity.cluster.DevCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.slf4j.LoggerFactory;

/**
 * {@code FaultsMain TOP_FOLDER CLUSTER_FOLDER SEED MINUTES}: faults at random for so long. The seed
 * repeats what is done, not what comes of it. Ends with 0 or 1.
 */
public final class FaultsMain {
  private static final List<String> NODES = List.of("node1", "node2", "node3");

  /** Small ones, which are soon full. */
  private static final String[] DISKS = {"--frail-disks", "--disk-size", "1088M"};

  private FaultsMain() {}

  public static void main(String[] arguments) {
    Path top = Path.of(arguments[0]);
    long seed = Long.parseLong(arguments[2]);
    double minutes = Double.parseDouble(arguments[3]);
    say(line("faults with seed %d for %.0f minutes", seed, minutes));
    try (DevCluster cluster = DevCluster.up(top, Path.of(arguments[1]), NODES.size(), DISKS)) {
      try {
        run(cluster, new SplittableRandom(seed), minutes);
      } catch (Exception failed) {
        say("failed: " + failed);
        cluster.keepLogs(top.resolve("target/faults-logs"));
        throw failed;
      }
      say("faults: passed");
    } catch (Exception failed) {
      LoggerFactory.getLogger(FaultsMain.class).error("faults with seed {}", seed, failed);
      System.exit(1);
    }
    System.exit(0);
  }

  private static void run(DevCluster cluster, SplittableRandom random, double minutes)
      throws Exception {
    List<UsedVolume> volumes =
        List.of(
            new UsedVolume(cluster, random.split(), "three", 96, 2, Map.of()),
            new UsedVolume(
                cluster,
                random.split(),
                "two",
                64,
                1,
                Map.of("ashlar.io/encryption", "true", "ashlar.io/compression", "lz4")));
    for (int i = 0; i < volumes.size(); i++) {
      volumes.get(i).use(NODES.get(i));
    }
    FaultRounds rounds = new FaultRounds(cluster, random, NODES, volumes, Fault.basic());
    rounds.run(minutes);
    for (UsedVolume volume : volumes) {
      say(
          line(
              "  %s: %d writes, longest without an answer %.1f s",
              volume.name(), volume.writes(), volume.longestStall()));
      volume.giveBack();
    }
    say("  " + rounds.counts());
  }
}
