package io.ashlar.controller.metadata.kubernetes;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.ashlar.controller.kubernetes.ClusterKeySecret;
import io.ashlar.controller.kubernetes.ControllerSpread;
import io.ashlar.controller.kubernetes.KubernetesOrchestrator;
import io.ashlar.controller.platform.orchestrator.HookPods;
import io.ashlar.controller.platform.orchestrator.Orchestrator;
import io.ashlar.controller.state.TestVolumeSpecs;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.controller.state.VolumeUse;
import io.ashlar.model.Compression;
import io.ashlar.model.FailureMode;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the chart's admission policies allow the controllers' account, on a real API server. */
@Tag("server")
final class ControllerPolicyTest {
  private static final YAMLMapper YAML = new YAMLMapper();
  private static final Path MANIFEST = Path.of("../../deploy/manifests/ashlar.yaml");
  private static final Path RESOURCES = Path.of("src/test/resources");

  @TempDir static Path folder;
  private static InstalledChart chart;
  private static KubernetesOrchestrator adapters;

  @BeforeAll
  static void start() throws Exception {
    chart = new InstalledChart(folder);
    chart.create("default", Files.readString(RESOURCES.resolve("controller-policy.yaml")));
    for (String owner : List.of("ours", "theirs")) {
      createSnapshotsAndSession(owner);
    }
    assertThat(
            send(
                chart.admin,
                "PATCH",
                "persistentvolumeclaims/restored/status",
                "{status: {phase: Bound}}"))
        .isEmpty();
    assertThat(send(chart.admin, "PATCH", "pods/db/status", "{status: {phase: Running}}"))
        .isEmpty();
    adapters =
        new KubernetesOrchestrator(
            chart.controller, "ashlar", Optional.empty(), Set.of(), List.of());
  }

  private static void createSnapshotsAndSession(String owner) throws Exception {
    String domain = owner.equals("ours") ? "ashlar.io" : "example.com";
    for (String kind :
        List.of("VolumeSnapshot", "VolumeSnapshotContent", "VolumeGroupSnapshotContent")) {
      String plural = kind.toLowerCase(Locale.ROOT) + "s";
      String object =
          "{apiVersion: %s, kind: %s, metadata: {name: %s}, spec: {driver: csi.%s}}"
              .formatted(prefix(plural).substring("apis/".length()), kind, owner, domain);
      await(() -> send(chart.admin, "POST", plural, object).isEmpty());
    }
    chart.create(
        "default",
        Files.readString(Path.of("../cli/src/main/resources/io/ashlar/cli/session.yaml"))
            .replace("metadata:", "metadata:\n  name: " + owner)
            .replace("ashlar.io/session", domain + "/session"));
  }

  @AfterAll
  static void stop() {
    try (var _ = chart) {
      Optional.ofNullable(adapters).ifPresent(KubernetesOrchestrator::close);
    }
  }

  private static String prefix(String path) {
    return switch (path.split("[/?]", 2)[0]) {
      case "pods", "persistentvolumeclaims" -> "api/v1/namespaces/default";
      case "nodes", "persistentvolumes" -> "api/v1";
      case "volumeattachments" -> "apis/storage.k8s.io/v1";
      case "volumesnapshots", "volumesnapshotcontents" -> "apis/snapshot.storage.k8s.io/v1";
      case "volumegroupsnapshotcontents" -> "apis/groupsnapshot.storage.k8s.io/v1";
      case "certificatesigningrequests" -> "apis/certificates.k8s.io/v1";
      default -> "apis/admissionregistration.k8s.io/v1";
    };
  }

  /** Returns the refusal, or an empty string. */
  private static String send(KubernetesClient client, String method, String path, String yaml)
      throws Exception {
    String url = client.getMasterUrl() + prefix(path) + "/" + path;
    JsonNode body =
        method.equals("PUT")
            ? YAML.readerForUpdating(YAML.readTree(chart.admin.raw(url))).readValue(yaml)
            : YAML.readTree(yaml);
    String patch = body.isArray() ? "application/json-patch+json" : "application/merge-patch+json";
    var http = client.getHttpClient();
    var response =
        http.sendAsync(
                http.newHttpRequestBuilder()
                    .uri(url)
                    .method(
                        method,
                        method.equals("PATCH") ? patch : "application/json",
                        body.toString())
                    .build(),
                String.class)
            .get();
    return response.isSuccessful() ? "" : response.code() + " " + response.body();
  }

  static Stream<String> requests() throws IOException {
    return Files.readAllLines(RESOURCES.resolve("controller-policy.txt")).stream()
        .filter(it -> !it.startsWith("#"));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void eachRequestGetsWhatTheTableSays(String row) throws Exception {
    String[] cells = (row + " | {dryRun: [All]}").split(" \\| ", -1);
    String path = cells[2] + "?dryRun=All";
    assertThat(send(chart.admin, cells[1], path, cells[3])).as("for another user").isEmpty();

    String refusal = send(chart.controller, cells[1], path, cells[3]);
    if (cells[0].equals("allow")) {
      assertThat(refusal).isEmpty();
    } else {
      assertThat(refusal).contains("the Ashlar controller may", cells[0]);
    }
  }

  @Test
  void aPodFailsOver() {
    NodeId lost = new NodeId("lost");
    Orchestrator ports = adapters.ports();
    var node = chart.admin.nodes().withName("lost");
    var taints = node.get().getSpec().getTaints();

    ports.machines().quarantine(lost, true);
    assertThat(node.get().getSpec().getTaints()).hasSize(taints.size() + 1);
    var pod = ports.workloads().on(lost).getFirst();
    ports.workloads().restart(pod);
    ports.workloads().forceDelete(pod);
    ports.workloads().forceDetach(lost, pod.volumes());
    ports.machines().quarantine(lost, false);

    assertThat(ports.workloads().on(lost)).isEmpty();
    assertThat(node.get().getStatus().getVolumesInUse()).isEmpty();
    assertThat(node.get().getSpec().getTaints()).isEqualTo(taints);
  }

  @Test
  void aPodThatAFinalizerHoldsFailsAsDisrupted() {
    chart.create(
        "default",
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: held, finalizers: [batch.kubernetes.io/job-tracking]}
        spec: {nodeName: gone, containers: [{name: app, image: app}], volumes: [{name: data, persistentVolumeClaim: {claimName: ours}}]}
        """);
    var workloads = adapters.ports().workloads();

    workloads.forceDelete(workloads.on(new NodeId("gone")).getFirst());

    var status = chart.admin.pods().inNamespace("default").withName("held").get().getStatus();
    assertThat(status.getPhase()).isEqualTo("Failed");
    assertThat(status.getConditions())
        .anyMatch(it -> it.getType().equals("DisruptionTarget") && it.getStatus().equals("True"));
    assertThat(workloads.on(new NodeId("gone"))).isEmpty();
  }

  @Test
  void controllersThatShareANodeSpreadOnceAnotherIsSteady() throws IOException {
    AtomicLong nanos = new AtomicLong();
    ControllerSpread spread =
        new ControllerSpread(chart.controller, "ashlar", "a-leader", nanos::get);
    var pods = chart.admin.pods().inNamespace("ashlar");
    Consumer<Integer> stepAfterMinutes =
        minutes -> {
          nanos.addAndGet(Duration.ofMinutes(minutes).toNanos());
          spread.step(true);
        };
    startController("a-leader", "crowded");
    startController("b-standby", "crowded");
    addNode("crowded", "amd64", "{}");
    addNode("other-processor", "s390x", "{}");
    addNode("cordoned", "amd64", "{unschedulable: true}");
    addNode("master", "amd64", "{taints: [{key: control-plane, effect: NoSchedule}]}");
    stepAfterMinutes.accept(0);
    stepAfterMinutes.accept(5);
    assertThat(spread.sharedNode()).isEmpty();

    addNode("returned", "amd64", "{}");
    stepAfterMinutes.accept(5);
    assertThat(spread.sharedNode()).contains("crowded");
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    spread.step(false);
    assertThat(pods.withName("b-standby").get().isMarkedForDeletion()).isFalse();
    stepAfterMinutes.accept(0);
    assertThat(pods.withName("b-standby").get().isMarkedForDeletion()).isTrue();
    assertThat(pods.withName("a-leader").get().isMarkedForDeletion()).isFalse();

    startController("c-same-node", "crowded");
    stepAfterMinutes.accept(1);
    stepAfterMinutes.accept(50);
    assertThat(pods.withName("c-same-node").get().isMarkedForDeletion()).isFalse();
    stepAfterMinutes.accept(10);
    assertThat(pods.withName("c-same-node").get().isMarkedForDeletion()).isTrue();

    startController("d-apart", "returned");
    stepAfterMinutes.accept(1);
    assertThat(spread.sharedNode()).isEmpty();
  }

  private static void startController(String name, String node) throws IOException {
    PodTemplateSpec template =
        chart.admin.resourceList(Files.readString(MANIFEST)).items().stream()
            .filter(it -> it.getMetadata().getName().equals("ashlar-controller"))
            .filter(Deployment.class::isInstance)
            .map(it -> ((Deployment) it).getSpec().getTemplate())
            .findFirst()
            .orElseThrow();
    Pod pod = new Pod();
    pod.setMetadata(template.getMetadata().edit().withName(name).withNamespace("ashlar").build());
    pod.setSpec(template.getSpec().edit().withNodeName(node).build());
    Pod created = chart.admin.resource(pod).create();
    created.setStatus(
        new PodStatusBuilder()
            .withPhase("Running")
            .addNewCondition()
            .withType("Ready")
            .withStatus("True")
            .endCondition()
            .build());
    chart.admin.resource(created).updateStatus();
  }

  private static void addNode(String name, String architecture, String spec) {
    chart.create(
        "default",
        """
        apiVersion: v1
        kind: Node
        metadata: {name: %s, labels: {kubernetes.io/os: linux, kubernetes.io/arch: %s}}
        spec: %s
        status: {conditions: [{type: Ready, status: "True"}]}
        """
            .formatted(name, architecture, spec));
    // No node controller runs, which would lift this taint.
    chart
        .admin
        .nodes()
        .withName(name)
        .edit(node -> {
          node.getSpec().getTaints().removeIf(it -> it.getKey().endsWith("/not-ready"));
          return node;
        });
  }

  @Test
  void anIscsiExportIsAnObstacleEvenWhileItIsScaledToZero() throws Exception {
    VolumeSpec spec =
        TestVolumeSpecs.of(
            "ours",
            1 << 30,
            0,
            FailureMode.SOFT,
            Compression.NONE,
            new TreeMap<>(),
            new TreeMap<>(),
            List.of(new VolumeUse(true, "", "SINGLE_NODE_WRITER")));
    VolumeRecord volume =
        VolumeRecord.wanted(
            new VolumeId("vol-00000000000000000001-00000001"),
            spec,
            1,
            List.of(),
            Optional.empty());
    String uid =
        chart
            .admin
            .persistentVolumeClaims()
            .inNamespace("default")
            .withName("ours")
            .get()
            .getMetadata()
            .getUid();
    assertThat(
            send(
                chart.admin,
                "PATCH",
                "persistentvolumes/ours",
                "{spec: {claimRef: {uid: '%s'}}}".formatted(uid)))
        .isEmpty();
    assertThat(adapters.claimObjects().exportObstacle(volume)).isEmpty();

    chart.create(
        "default",
        """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: iscsi-ours, labels: {ashlar.io/iscsi-target: iscsi-ours}}
        spec:
          replicas: 0
          selector: {matchLabels: {app: target}}
          template: {metadata: {labels: {app: target}}, spec: {containers: [{name: target, image: ashlar}]}}
        """);
    assertThat(adapters.claimObjects().usersOf(volume).obstacles())
        .anyMatch(it -> it.contains("delete deployment iscsi-ours"));
  }

  @Test
  void hooksMarkTheirPod() {
    HookPods hooks = adapters.backupEnvironment().hookPods().orElseThrow();
    HookPods.HookPod pod = hooks.using("default", "ours").getFirst();
    assertThat(pod.permitted()).isTrue();

    hooks.mark(pod, "token");
    assertThat(hooks.markOf(pod)).contains("token");
    hooks.unmark(pod, "token");
    assertThat(hooks.markOf(pod)).isEmpty();
  }

  @Test
  void hooksWithoutTheBindingAreFound() {
    Pod copy =
        chart
            .admin
            .pods()
            .inNamespace("default")
            .withName("db")
            .get()
            .edit()
            .editMetadata()
            .withNamespace("kube-public")
            .withResourceVersion(null)
            .endMetadata()
            .build();
    Pod created = chart.admin.resource(copy).create();
    created.getStatus().setPhase("Running");
    chart.admin.resource(created).updateStatus();

    assertThat(adapters.backupEnvironment().hookPods().orElseThrow().using("kube-public", "ours"))
        .map(HookPods.HookPod::permitted)
        .containsExactly(false);
  }

  @Test
  void itCreatesKeysButNoTokens() {
    assertThat(
            new ClusterKeySecret(chart.controller, "ashlar", "ashlar-cluster-key")
                .putIfAbsent("key"))
        .isEqualTo("key");
    assertThatThrownBy(() ->
            chart
                .controller
                .resource(
                    """
                    apiVersion: v1
                    kind: Secret
                    type: kubernetes.io/service-account-token
                    metadata: {name: ashlar-ca-copy, namespace: ashlar, annotations: {kubernetes.io/service-account.name: default}}
                    """)
                .dryRun()
                .serverSideApply())
        .hasMessageContaining("may not request the token");
  }
}
