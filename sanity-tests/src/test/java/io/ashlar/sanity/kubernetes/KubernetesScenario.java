package io.ashlar.sanity.kubernetes;

import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.fixture.Checkout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Base of the scenarios that {@code sanity-tests/kubernetes/run --scenarios} gives a cluster. */
@Tag("server")
abstract class KubernetesScenario {
  static final Duration SETTLE = Duration.ofMinutes(4);
  static final boolean LARGE_COUNTS = "full".equals(System.getProperty("ashlar.length"));

  /**
   * Chart values. The nodes share a few cores, of which start-up caches and the optimizing compiler
   * would take half. Helm keeps "01" a string.
   */
  static final String NO_WARM_UP =
      "node.extraEnv[0].name=ASHLAR_RECORD_AFTER,node.extraEnv[0].value=1d,"
          + "node.extraEnv[1].name=ASHLAR_TIER,node.extraEnv[1].value=01";

  final Kube kube = namedCluster();
  final Installation installation = new Installation(kube);
  final Volumes volumes = new Volumes(kube);

  static Kube namedCluster() {
    String dir = System.getenv("ASHLAR_KUBERNETES_DIR");
    if (dir == null) {
      throw new IllegalStateException(
          "No cluster is named. Use sanity-tests/kubernetes/run or run-on.");
    }
    return new Kube(Path.of(System.getProperty("ashlar.top")), Path.of(dir));
  }

  /** Adds {@link #NO_WARM_UP}, except at large counts: a release is tested as it is shipped. */
  static List<String> withoutWarmUpUnlessLarge(String... values) {
    return List.of(LARGE_COUNTS ? values : concat(List.of(NO_WARM_UP), values));
  }

  /** The chart's archive, in a check that needs the packages. */
  final String packagedChart() throws Exception {
    return Checkout.locate(". deploy/package/names; echo $ASHLAR_PACKAGES/$chart_file").toString();
  }

  final void ensureInstalled() throws Exception {
    if (kube.field("daemonset/ashlar-node", ".metadata.name").isEmpty()) {
      installation.install(kube.top(), NO_WARM_UP);
    }
    installation.awaitReady();
  }

  /** Generous, and no measure of speed. Returns the seconds that it took. */
  final double await(String what, Callable<Boolean> condition) throws Exception {
    return KubeWaits.await(kube, what, SETTLE.toSeconds(), condition);
  }

  final void awaitState(String volume, String state) throws Exception {
    await(volume + " is " + state, () -> volumes.field(volume, ".status.state").equals(state));
  }

  /** Returns the messages. */
  final String awaitEvent(String object, String reason) throws Exception {
    await("event " + reason + " on " + object, () -> !events(object, reason).isEmpty());
    return events(object, reason);
  }

  final String events(String object, String reason) throws Exception {
    return kube.kubectl(
        "get",
        "events",
        "--field-selector=involvedObject.name=%s,reason=%s".formatted(object, reason),
        "-o",
        "jsonpath={.items[*].message}");
  }

  final String leader() throws Exception {
    return "pod/" + kube.field("lease/ashlar-controller", ".spec.holderIdentity");
  }

  final String leaderNode() throws Exception {
    await("a controller leads", () -> !kube.field(leader(), ".spec.nodeName").isEmpty());
    return kube.field(leader(), ".spec.nodeName");
  }

  final String ashlar(String... arguments) throws Exception {
    var _ = leaderNode(); // the Lease may still name a deleted pod

    return kube.kubectl(
        concat(List.of("exec", leader(), "-c", "controller", "--", "ashlar"), arguments));
  }

  /** What the command prints with {@code -o json}. */
  final JsonNode ashlarJson(String... arguments) throws Exception {
    return new ObjectMapper().readTree(ashlar(concat(List.of(arguments), "-o", "json")));
  }

  /** The findings of {@code status} that have this code. */
  final List<JsonNode> findings(String code) throws Exception {
    return ashlarJson("status")
        .path("findings")
        .valueStream()
        .filter(it -> it.path("code").asText().equals(code))
        .toList();
  }

  final JsonNode awaitFinding(String code) throws Exception {
    await("the finding " + code, () -> !findings(code).isEmpty());
    return findings(code).getFirst();
  }

  final void awaitEndOfFinding(String code) throws Exception {
    await("the end of the finding " + code, () -> findings(code).isEmpty());
  }

  /** Runs {@code kubectl ashlar} on the host, and prints and returns its output. */
  final String plugin(String... arguments) throws Exception {
    String output = Commands.run(600, pluginCommand(arguments));
    say("$ ashlar " + String.join(" ", arguments) + "\n" + output);
    return output;
  }

  final List<String> pluginCommand(String... arguments) {
    String path =
        "PATH=%s/bin:%s:%s/deploy/package"
            .formatted(System.getenv("ASHLAR_KUBERNETES_DIR"), System.getenv("PATH"), kube.top());
    return List.of(concat(List.of("env", path, "kubectl", "ashlar"), arguments));
  }

  /** Runs a script on the host, where kubectl has Ashlar's plugin. */
  final String withPlugin(String script) throws Exception {
    return Checkout.shell(
        "PATH=$ASHLAR_KUBERNETES_DIR/bin:$PATH:%s/deploy/package; %s", kube.top(), script);
  }

  final String kubectlIn(String namespace, String... arguments) throws Exception {
    return kube.kubectl(concat(List.of("-n", namespace), arguments));
  }

  /** Runs a shell script with errexit in a pod. */
  final String shellIn(String pod, String script) throws Exception {
    return kube.kubectl("exec", pod, "--", "sh", "-ec", script);
  }

  static String[] concat(List<String> first, String... more) {
    return Stream.concat(first.stream(), Stream.of(more)).toArray(String[]::new);
  }

  final void deleteNamespace(String namespace) throws Exception {
    kube.kubectl("delete", "namespace", namespace, "--wait=false");
    await(
        "the namespace is gone",
        () -> kube.field("namespace/" + namespace, ".metadata.name").isEmpty());
  }

  final boolean isReady(String node) throws Exception {
    return kube.field("node/" + node, ".status.conditions[?(@.type==\"Ready\")].status")
        .equals("True");
  }

  static List<String> nodesOtherThan(String node) {
    return Kube.NODES.stream().filter(other -> !other.equals(node)).toList();
  }

  /** It writes now, and has lost nothing. */
  final void verify(Writer writer) throws Exception {
    writer.awaitAcksSince(System.currentTimeMillis(), SETTLE.toSeconds());
    await(
        writer.name() + " is the only pod, and running",
        () -> kube.pods("writer=" + writer.name()).equals(List.of(writer.pod())));
    writer.verify();
  }

  /** A default class of another driver, as on a managed cluster. */
  final void addCloudDefaultClass() throws Exception {
    kube.apply(
        """
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: cloud, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
        provisioner: disks.example.com
        """);
  }

  /** "true", "false", or empty if the chart's class is not marked. */
  final String defaultMark() throws Exception {
    return kube.field(
        "storageclass/ashlar",
        ".metadata.annotations.storageclass\\.kubernetes\\.io/is-default-class");
  }

  final String drain(String node, int seconds) throws Exception {
    return kube.kubectl(
        "drain",
        node,
        "--ignore-daemonsets",
        "--delete-emptydir-data",
        "--timeout=" + seconds + "s");
  }

  /** Repeats the drain until it ends. Returns the seconds that it took. */
  final double awaitDrain(String node) throws Exception {
    return await("the drain ends", () -> drain(node, 110).contains("drained"));
  }

  /** Leaves the machine off, with blank disks. */
  final void drainAndRemove(String node) throws Exception {
    say(line("  %s drained in %.1f s", node, awaitDrain(node)));
    kube.kubectl("delete", "node", node);
    kube.machine("poweroff", node);
    kube.machine("wipe", node);
  }

  /** As a node pool does: the new machine has the old name and blank disks. */
  final void drainAndReplace(String node) throws Exception {
    drainAndRemove(node);
    kube.machine("start", node);
    await(node + " has joined", () -> isReady(node));
  }

  /** Gives the nodes the image of a released commit, and returns its source tree. */
  final Path releaseWithImage(String commit) throws Exception {
    Path tree =
        Path.of(
            Commands.run(
                    1800,
                    List.of(kube.top().resolve("deploy/dev/lib/release-image").toString(), commit))
                .lines()
                .toList()
                .getLast());
    Path image = tree.resolve("target/release-image.tar");
    kube.machine("load", "all", image.toString());
    return tree;
  }

  /** Nothing is left of the control plane or of any disk. */
  final void replaceCluster(String... options) throws Exception {
    String script = kube.top().resolve("sanity-tests/kubernetes/cluster").toString();
    String image = System.getenv("ASHLAR_KUBERNETES_IMAGE");
    for (List<String> command :
        List.of(
            List.of(script, "down"),
            Stream.concat(Stream.of(script, "up"), Stream.of(options)).toList(),
            List.of(script, "load", "all", image))) {
      var _ = Commands.run(600, command);
    }
  }
}
