package io.ashlar.sanity.kubernetes;

import io.ashlar.sanity.cluster.Commands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** A cluster under test: kubectl, helm, and its machines if it is our own. */
final class Kube {
  /** A tainted, compute-only node. The layout "plain" has none. */
  static final String CONTROL_PLANE = "control-plane";

  /** Its name depends on the cluster's layout. */
  static final String WORKER2 = nameOf("worker2");

  /** The nodes that run applications and hold replicas. */
  static final List<String> NODES = List.of("worker1", WORKER2, "worker3");

  /** Kubernetes' default, which the test cluster shortens; a line of a pod spec. */
  static final String USUAL_TOLERATIONS =
      "tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: 300}]";

  private static final long COMMAND_SECONDS = 120;
  private static final long HELM_SECONDS = 660;
  private static final long POLL_MILLIS = 200;
  private static final long POLL_MILLIS_MAX = 1_000;

  private final Path top;
  private final Path dir;

  /** Multiplies every timeout: an emulated node is slow. */
  final int patience;

  /**
   * @param top of the source tree
   * @param dir of the cluster
   */
  Kube(Path top, Path dir) {
    this.top = top;
    this.dir = dir;
    this.patience = Files.exists(dir.resolve("guest")) ? 3 : 1;
  }

  private static String nameOf(String machine) {
    Path names = Path.of(System.getenv().getOrDefault("ASHLAR_KUBERNETES_DIR", ""), "node-names");
    if (!Files.exists(names)) {
      return machine;
    }
    try (var lines = Files.lines(names)) {
      return lines.filter(it -> machineOf(it).equals(machine)).findFirst().orElse(machine);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** The short name of a node's machine. */
  static String machineOf(String node) {
    return node.split("\\.", 2)[0];
  }

  /** The nodes that run Ashlar's daemons, including that of the control plane. */
  List<String> allNodes() throws IOException {
    requireMachines();
    return Files.readAllLines(dir.resolve("node-names"));
  }

  /** Starts one of the cluster's programs in the control plane's network, as an administrator. */
  Process startController(String program, String... arguments) throws IOException {
    List<String> command =
        command(
            "nsenter",
            "--net",
            "--target=" + Files.readString(controlPidFile()).split(" ", 2)[0],
            Files.readString(dir.resolve("tools")).strip() + "/" + program,
            "--kubeconfig=" + dir.resolve("kubeconfig"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().clear(); // the caller's KUBECONFIG would take precedence
    return builder.redirectOutput(dir.resolve("control/log/" + program + ".log").toFile()).start();
  }

  /** False for a cluster of {@code run-on}, which is reached only through its API. */
  boolean hasMachines() {
    return Files.exists(dir.resolve("nodes"));
  }

  private void requireMachines() {
    if (!hasMachines()) {
      throw new IllegalStateException(
          "This scenario needs the test cluster's machines, and must declare that.");
    }
  }

  /** Of the installation, and of objects that name none. */
  String namespace() throws IOException, InterruptedException {
    return field("serviceaccount/default", ".metadata.namespace");
  }

  /** One of the images that are built for the tests. */
  static String image(String name) {
    return System.getenv().getOrDefault("ASHLAR_TEST_REGISTRY", "ashlar.io") + "/" + name + ":test";
  }

  /** A node's disk as the host sees it: {@code path} is absolute in the node, below /var. */
  Path onNode(String node, String path) {
    requireMachines();
    return dir.resolve(machineOf(node)).resolve(path.substring(1));
  }

  /** A line of a pod spec. */
  static String preferring(String node) {
    return "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight:"
        + " 100, preference: {matchFields: [{key: metadata.name, operator: In, values: ["
        + node
        + "]}]}}]}}";
  }

  /** Names the first process of the control machine, which has the cluster's bridge. */
  Path controlPidFile() {
    return dir.resolve("control/init.pid");
  }

  Path top() {
    return top;
  }

  String kubectl(String... arguments) throws IOException, InterruptedException {
    return Commands.run(
        patience * COMMAND_SECONDS, command(dir.resolve("bin/kubectl").toString(), arguments));
  }

  String helm(String... arguments) throws IOException, InterruptedException {
    return Commands.run(
        patience * HELM_SECONDS, command(dir.resolve("bin/helm").toString(), arguments));
  }

  /** A command of the test cluster's own script. */
  String machine(String... arguments) throws IOException, InterruptedException {
    requireMachines();
    List<String> command =
        new ArrayList<>(
            List.of(
                top.resolve("sanity-tests/kubernetes/cluster").toString(),
                arguments[0],
                "--dir",
                dir.toString()));
    command.addAll(List.of(arguments).subList(1, arguments.length));
    return Commands.run(patience * COMMAND_SECONDS, command);
  }

  private static List<String> command(String program, String... arguments) {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(arguments));
    return command;
  }

  void apply(String yaml) throws IOException, InterruptedException {
    Path file = Files.createTempFile("ashlar-kubernetes", ".yaml");
    try {
      Files.writeString(file, yaml);
      kubectl("apply", "-f", file.toString());
    } finally {
      Files.delete(file);
    }
  }

  /** A storage class of ours with two copies, whose volumes are made at once. */
  void makeClass(String name, String fsType) throws IOException, InterruptedException {
    apply(
        """
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: %s}
        provisioner: csi.ashlar.io
        parameters: {ashlar.io/replicas: "1", csi.storage.k8s.io/fstype: %s}
        allowVolumeExpansion: true
        volumeBindingMode: Immediate
        """
            .formatted(name, fsType));
  }

  /** Size of what a pod has mounted there. */
  long fileSystemMebibytes(String pod, String folder) throws IOException, InterruptedException {
    String[] lines = kubectl("exec", pod, "--", "df", "-P", "-m", folder).split("\n");
    return Long.parseLong(lines[lines.length - 1].trim().split("\\s+")[1]);
  }

  /** One field of an object; empty if the object or the field is not there. */
  String field(String object, String jsonPath) throws IOException, InterruptedException {
    return kubectl("get", object, "--ignore-not-found", "-o", "jsonpath={" + jsonPath + "}");
  }

  /** Names of pods with these labels. */
  List<String> pods(String selector) throws IOException, InterruptedException {
    return kubectl("get", "pods", "-l", selector, "-o", "jsonpath={.items[*].metadata.name}")
        .lines()
        .flatMap(line -> List.of(line.split(" ")).stream())
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /**
   * Polls until it is so.
   *
   * @return seconds it took
   * @throws IOException if it is not so in time
   */
  double await(String what, long seconds, Callable<Boolean> so)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    String last = "";
    while (true) {
      try {
        if (so.call()) {
          return (System.nanoTime() - start) / 1e9;
        }
      } catch (InterruptedException interrupted) {
        throw interrupted;
      } catch (Exception notYet) {
        last = ": " + notYet.getMessage();
      }
      if (System.nanoTime() - start > patience * seconds * 1_000_000_000L) {
        throw new IOException("not within " + patience * seconds + " s: " + what + last);
      }
      // Each poll starts kubectl, which takes processor time from the cluster.
      long backoff = Math.min((System.nanoTime() - start) / 10_000_000, POLL_MILLIS_MAX);
      Thread.sleep(Math.max(backoff, POLL_MILLIS * patience * patience));
    }
  }

  /** The node daemon's pid on its node. The JVM that records the AOT cache has other arguments. */
  String daemonPid(String node) throws IOException, InterruptedException {
    return machine(
        "exec", node, "pgrep", "-o", "-f", "^[^ ]*java .* io.ashlar.node.NodeMain --node-id=");
  }
}
