package io.ashlar.sanity.kubernetes;

import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The chart, installed and taken out as the README says. */
final class Installation {
  private static final long READY_SECONDS = 300;

  private final Kube kube;

  /** For earlier releases, whose nodes would take each other's loop devices for their own. */
  private final String oldTag = line("%04x-", ThreadLocalRandom.current().nextInt(0x10000));

  private double readySeconds;

  Installation(Kube kube) {
    this.kube = kube;
  }

  void install() throws IOException, InterruptedException {
    install(kube.top());
  }

  /**
   * The chart of a source tree, with values as for helm's {@code --set}. Its class has two copies,
   * as in earlier releases, which leaves the third worker as a spare for rebuilds and drains.
   */
  void install(Path tree, String... values) throws IOException, InterruptedException {
    long start = System.nanoTime();
    String ofRelease =
        tree.equals(kube.top()) ? ",storageClass.replicas=1" : "," + tagOfOldRelease();
    kube.helm(
        "install",
        "ashlar",
        tree.resolve("deploy/helm/ashlar").toString(),
        "--set",
        "pool.fileSize=6G"
            + ofRelease
            + frontEnd(tree)
            + Stream.of(values).map(each -> "," + each).collect(Collectors.joining()));
    awaitReady();
    readySeconds = (System.nanoTime() - start) / 1e9;
    say(line("  ready %.1f s after helm install", readySeconds));
  }

  /** Installs a chart, packaged or not, with these values and those that this machine forces. */
  void installWithDefaults(String chart, List<String> values, String... options)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("install", "ashlar", chart));
    command.addAll(List.of(options));
    String defaults = kube.helm("show", "values", chart);
    boolean hasKernelFrontEnd =
        Files.exists(Path.of("/dev/nbd0")) || Files.exists(Path.of("/dev/ublk-control"));
    if (hasKernelFrontEnd && defaults.contains("frontEnd:")) {
      command.add("--set=node.frontEnd=fuse");
    }
    values.forEach(each -> command.add("--set=" + each));
    kube.helm(command.toArray(String[]::new));
  }

  /** The value with which nodes of the first releases can share a kernel. */
  String tagOfOldRelease() {
    return "node.tag=" + oldTag + "$(NODE_NAME)";
  }

  /**
   * An NBD or ublk device would outlive a node that is a set of namespaces, and its users would
   * hang. The first release has only FUSE, and no such value.
   */
  private String frontEnd(Path tree) throws IOException {
    boolean hasValue =
        Files.readString(tree.resolve("deploy/helm/ashlar/values.yaml")).contains("frontEnd:");
    return kube.hasMachines() && hasValue ? ",node.frontEnd=fuse" : "";
  }

  /** How long everything took to come up on this machine; 0 if it was here already. */
  double readySeconds() {
    return readySeconds;
  }

  /**
   * Another release of the chart: all node pods and controllers are replaced, one after the other.
   */
  void upgrade() throws IOException, InterruptedException {
    beginUpgrade(
        "node.resources.requests.cpu=90m,controller.resources.requests.cpu=40m,deviceHolder.resources.requests.cpu=4m",
        "--wait",
        "--timeout=10m");
    awaitRollout();
  }

  /**
   * @param values as for helm's {@code --set}
   */
  void beginUpgrade(String values, String... options) throws IOException, InterruptedException {
    kube.helm(
        Stream.concat(
                Stream.of(
                    "upgrade",
                    "ashlar",
                    kube.top().resolve("deploy/helm/ashlar").toString(),
                    "--reset-then-reuse-values",
                    "--set",
                    values),
                Stream.of(options))
            .toArray(String[]::new));
  }

  void awaitRollout() throws IOException, InterruptedException {
    for (String each : List.of("daemonset/ashlar-node", "deployment/ashlar-controller")) {
      kube.await(
          each + " is rolled out",
          READY_SECONDS,
          () -> kube.kubectl("rollout", "status", each, "--timeout=20s").contains("success"));
    }
    kube.await(
        "the old controllers have stopped",
        READY_SECONDS,
        () -> kube.pods("app.kubernetes.io/component=controller").size() == 2);
    kube.await(
        "the old node pods have stopped",
        READY_SECONDS,
        () -> kube.pods("app.kubernetes.io/component=node").size() == nodeCount());
    awaitReady();
  }

  void awaitReady() throws IOException, InterruptedException {
    kube.await(
        "all pods of the chart are ready",
        READY_SECONDS,
        () ->
            ready("daemonset/ashlar-node", ".status.numberReady", nodeCount())
                && ready("daemonset/ashlar-device-holder", ".status.numberReady", nodeCount())
                && ready("deployment/ashlar-controller", ".status.readyReplicas", 2));
  }

  private int nodeCount() throws IOException, InterruptedException {
    return kube.hasMachines()
        ? kube.allNodes().size()
        : Integer.parseInt(kube.field("daemonset/ashlar-node", ".status.desiredNumberScheduled"));
  }

  private boolean ready(String object, String field, int count)
      throws IOException, InterruptedException {
    return kube.field(object, field).equals(Integer.toString(count));
  }

  /** Takes the chart out, and looks for what it has left. */
  void uninstall() throws IOException, InterruptedException {
    kube.helm("uninstall", "ashlar", "--wait");
    kube.await(
        "no pod of the chart is left",
        60,
        () -> kube.pods("app.kubernetes.io/name=ashlar").isEmpty());
    // A node's mounts begin with those of this machine, which are not the chart's.
    List<String> hosts = Files.readAllLines(Path.of("/proc/self/mounts"));
    for (String node : kube.allNodes()) {
      String mounts = kube.machine("exec", node, "cat", "/proc/self/mounts");
      requireNone(
          node + ": mounts",
          mounts.lines().filter(each -> each.startsWith("ashlar:") && !hosts.contains(each)));
      String processes =
          kube.machine("exec", node, "sh", "-c", "cat /proc/[0-9]*/cmdline | tr '\\0' ' '");
      requireNone(
          node + ": processes", processes.lines().filter(each -> each.contains("io.ashlar")));
      requireNone(
          node + ": devices",
          Stream.of(kube.machine("exec", node, "ls", "-A", "/dev/ashlar").split("\n"))
              .filter(each -> !each.isEmpty()));
      if (!Files.exists(kube.onNode(node, "/var/lib/ashlar/disk"))) {
        throw new IOException(node + ": the data is gone");
      }
      Path tag = kube.onNode(node, "/var/lib/ashlar/node/unique-tag");
      requireNone(
          node + ": loop devices", loops(Files.exists(tag) ? Files.readString(tag) : oldTag));
    }
    String finalizers =
        kube.kubectl(
            "get", "ashlarvolumes,ashlarnodes", "-o", "jsonpath={.items[*].metadata.finalizers}");
    requireNone("finalizers", Stream.of(finalizers).filter(each -> !each.isBlank()));
    say("  nothing left but the data");
  }

  private Stream<String> loops(String tag) throws IOException {
    try (Stream<Path> blocks = Files.list(Path.of("/sys/block"))) {
      return blocks
          .map(block -> block.resolve("loop/backing_file"))
          .filter(Files::exists)
          .map(Installation::content)
          .filter(file -> file.contains("/" + tag))
          .toList()
          .stream();
    }
  }

  private static String content(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException gone) {
      return "";
    }
  }

  private static void requireNone(String what, Stream<String> found) throws IOException {
    List<String> left = found.toList();
    if (!left.isEmpty()) {
      throw new IOException("left behind, " + what + ": " + left);
    }
  }
}
