package io.ashlar.sanity.faults;

import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;
import static io.ashlar.sanity.cluster.Report.secondsSince;

import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/**
 * {@code RebootMain TOP_FOLDER CLUSTER_FOLDER VOLUMES}: all machines are switched off and on again,
 * one after the other, as for an update of their kernels. Who uses a volume there moves to another
 * node first; every fourth volume is not in use. The next machine has its turn when all volumes
 * have all their copies again. Ends with 0 or 1.
 */
public final class RebootMain {
  private static final List<String> NODES = List.of("node1", "node2", "node3");
  private static final int MEBIBYTES = 16;
  private static final int CALLS_AT_ONCE = 8;
  private static final int COMPARED = 6;
  private static final long OFF_MILLIS = 15_000;
  private static final long WHOLE_SECONDS_MAX = 900;
  private static final long COMMAND_SECONDS = 60;

  private final Path top;
  private final Path folder;
  private final DevCluster cluster;
  private final ExecutorService callers = Executors.newFixedThreadPool(CALLS_AT_ONCE);
  private final List<UsedVolume> volumes = new ArrayList<>();

  private RebootMain(Path top, Path folder, DevCluster cluster) {
    this.top = top;
    this.folder = folder;
    this.cluster = cluster;
  }

  private interface Task {
    void of(int volume) throws IOException, InterruptedException;
  }

  public static void main(String[] arguments) {
    Path top = Path.of(arguments[0]);
    Path folder = Path.of(arguments[1]);
    try (DevCluster cluster = DevCluster.up(top, folder, NODES.size(), "--disk-size", "12G")) {
      try {
        new RebootMain(top, folder, cluster).run(Integer.parseInt(arguments[2]));
      } catch (Exception failed) {
        cluster.keepLogs(top.resolve("target/reboot-logs"));
        throw failed;
      }
      say("rolling reboot: passed");
    } catch (Exception failed) {
      LoggerFactory.getLogger(RebootMain.class).error("the rolling reboot", failed);
      System.exit(1);
    }
    System.exit(0);
  }

  private static boolean staysUnused(int volume) {
    return volume % 4 == 0;
  }

  private void run(int count) throws Exception {
    long started = System.nanoTime();
    SplittableRandom random = new SplittableRandom(count);
    for (int i = 0; i < count; i++) {
      volumes.add(null);
    }
    List<SplittableRandom> randoms =
        IntStream.range(0, count).mapToObj(i -> random.split()).toList();
    each(i -> {
      UsedVolume volume =
          new UsedVolume(cluster, randoms.get(i), "v" + i, MEBIBYTES, 2, Map.of()).lightly();
      volumes.set(i, volume);
      volume.use(NODES.get(i % NODES.size()));
      if (staysUnused(i)) {
        volume.recover(false, volume.consumer());
        volume.putAway();
      }
    });
    var _ = awaitWhole();
    say(line("%d volumes with all copies after %.0f s", count, secondsSince(started)));
    for (String node : NODES) {
      reboot(node);
    }
    check();
  }

  private void each(Task task) throws InterruptedException, ExecutionException {
    List<Future<?>> calls = new ArrayList<>();
    for (int i = 0; i < volumes.size(); i++) {
      int volume = i;
      calls.add(
          callers.submit(() -> {
            task.of(volume);
            return null;
          }));
    }
    for (Future<?> call : calls) {
      call.get();
    }
  }

  private void reboot(String node) throws Exception {
    long started = System.nanoTime();
    List<String> others = NODES.stream().filter(other -> !other.equals(node)).toList();
    each(i -> {
      UsedVolume volume = volumes.get(i);
      if (!staysUnused(i) && volume.consumer().equals(node)) {
        volume.putAway();
        volume.use(others.get(i / NODES.size() % others.size()));
      }
    });
    final double moved = secondsSince(started);
    cluster.act("poweroff", node);
    Thread.sleep(OFF_MILLIS);
    cluster.act("start", node);
    double whole = awaitWhole();
    double stall = 0;
    for (int i = 0; i < volumes.size(); i++) {
      stall = Math.max(stall, staysUnused(i) ? 0 : volumes.get(i).takeLongestStall());
    }
    say(
        line(
            "%s: its volumes moved away in %.1f s; all had all copies %.1f s after its start;"
                + " longest wait of a request %.1f s",
            node, moved, whole, stall));
  }

  /** In seconds; until the controller knows of no volume that lacks a copy. */
  private double awaitWhole() throws IOException, InterruptedException {
    long started = System.nanoTime();
    while (true) {
      String lacking = list("Blocked") + list("Degraded");
      if (lacking.isEmpty()) {
        return secondsSince(started);
      }
      if (secondsSince(started) > WHOLE_SECONDS_MAX) {
        throw new IOException("some volumes still lack copies:\n" + lacking);
      }
      Thread.sleep(1_000);
    }
  }

  /** The volumes in this state, a line each. */
  private String list(String state) throws IOException, InterruptedException {
    String command =
        "cd '%s' && eval \"$(deploy/dev/cluster env --dir '%s')\" && deploy/launch volume list --state %s"
            .formatted(top, folder, state);
    String table = Commands.run(COMMAND_SECONDS, List.of("sh", "-c", command));
    return table.lines().skip(1).map(line -> line + "\n").collect(Collectors.joining());
  }

  private void check() throws Exception {
    each(i -> {
      UsedVolume volume = volumes.get(i);
      if (staysUnused(i)) {
        volume.use(NODES.get(i % NODES.size()));
      }
      volume.recover(false, volume.consumer());
    });
    for (UsedVolume volume : volumes.subList(0, Math.min(COMPARED, volumes.size()))) {
      volume.compare(NODES);
    }
    each(i -> volumes.get(i).giveBack());
    say(line("%d volumes: every block is as it was written", volumes.size()));
  }
}
