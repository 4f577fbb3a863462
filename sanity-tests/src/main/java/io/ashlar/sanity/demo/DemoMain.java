package io.ashlar.sanity.demo;

import static io.ashlar.sanity.cluster.Report.after;
import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;

import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import io.ashlar.sanity.cluster.Removals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * {@code DemoMain TOP_FOLDER CLUSTER_FOLDER [--loopback] [--keep]}: starts a cluster, runs the demo
 * and removes the cluster. Ends with {@code demo: passed} or {@code demo: failed}, and 0 or 1.
 */
public final class DemoMain {
  private static final List<String> NODES = List.of("node1", "node2", "node3");

  private final Path top;
  private final Path folder;
  private final boolean loopback;
  private final boolean keep;

  private DemoMain(List<String> arguments) {
    top = Path.of(arguments.get(0));
    folder = Path.of(arguments.get(1));
    loopback = arguments.contains("--loopback");
    keep = arguments.contains("--keep");
  }

  public static void main(String[] arguments) {
    try {
      new DemoMain(List.of(arguments)).run();
    } catch (IOException | InterruptedException | RuntimeException failed) {
      LoggerFactory.getLogger(DemoMain.class).error("the demo failed", failed);
      say("failed: " + failed + "\nThe daemons' logs are in target/demo-logs.\ndemo: failed");
      System.exit(1);
    }
    say("demo: passed");
    System.exit(0);
  }

  private void run() throws IOException, InterruptedException {
    long started = System.nanoTime();
    String[] options = loopback ? new String[] {"--loopback"} : new String[0];
    DevCluster cluster = DevCluster.up(top, folder, NODES.size(), options);
    say(line("A controller and %d nodes are up", NODES.size()) + after(started));
    if (keep) {
      demonstrate(cluster);
      leaveVolume(cluster);
    } else {
      try (cluster) {
        demonstrate(cluster);
      }
    }
  }

  private void demonstrate(DevCluster cluster) throws IOException, InterruptedException {
    Narrator narrator = new Narrator();
    try {
      if (loopback) {
        new LoopbackDemo(cluster, narrator).run();
      } else {
        Removals removals = new Removals(cluster, NODES);
        new MountedDemo(cluster, removals, narrator).run();
        new RemoteDemo(cluster, removals, narrator).run();
      }
      narrator.summarize();
    } finally {
      cluster.keepLogs(top.resolve("target/demo-logs"));
    }
  }

  private void leaveVolume(DevCluster cluster) throws IOException, InterruptedException {
    String node = NODES.getFirst();
    String use = loopback ? CsiVolume.BLOCK : CsiVolume.EXT4;
    CsiVolume volume = CsiVolume.create(cluster, "data", 512L << 20, NODES.size() - 1, use);
    volume.attach(node);
    if (loopback) {
      volume.stage(node);
      say("The volume 'data' is exported at " + cluster.nbd(node, volume.id()));
    } else {
      volume.mount(node);
      Path link = Files.createSymbolicLink(folder.resolve("data"), volume.target(node));
      say("The volume 'data' is mounted on " + node + " at " + link);
    }
  }
}
