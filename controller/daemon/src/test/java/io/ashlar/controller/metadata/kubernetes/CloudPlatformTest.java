package io.ashlar.controller.metadata.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.kubernetes.KubernetesOrchestrator;
import io.ashlar.controller.kubernetes.RetainedPods;
import io.ashlar.controller.platform.orchestrator.Machines;
import io.ashlar.controller.platform.orchestrator.PoolClaims;
import io.ashlar.controller.platform.orchestrator.PoolClaims.Claim;
import io.ashlar.model.NodeId;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The adapters for cloud disks and autoscalers, with a real API server and the chart's policies.
 */
@Tag("server")
final class CloudPlatformTest {
  private static final String NAMESPACE = "ashlar";
  private static final String ZONE = "topology.kubernetes.io/zone";
  private static final List<String> CLAIMS =
      List.of("unbound", "new", "cloned", "retained", "static");

  @TempDir static Path folder;
  private static InstalledChart chart;
  private static KubernetesOrchestrator adapters;
  private static Machines machines;
  private static PoolClaims claims;

  @BeforeAll
  static void start() throws Exception {
    chart = new InstalledChart(folder);
    chart
        .admin
        .resourceList(Files.readString(Path.of("../../deploy/manifests/ashlar.yaml")))
        .items()
        .stream()
        .filter(it ->
            (it.getKind() + "/" + it.getMetadata().getName())
                .matches("PodTemplate/.*|DaemonSet/ashlar-device-holder"))
        .forEach(it -> chart.admin.resource(it).create());
    chart.create(NAMESPACE, Files.readString(Path.of("src/test/resources/cloud-platform.yaml")));
    createClaim("unbound", "");
    String provisioned = "pv.kubernetes.io/provisioned-by: disks.example.com";
    bind("new", "pvc-" + createClaim("new", ""), provisioned);
    bind(
        "cloned",
        "pvc-" + createClaim("cloned", "dataSource: {kind: PersistentVolumeClaim, name: new}"),
        provisioned);
    createClaim("retained", "");
    bind("retained", "pvc-of-an-earlier-claim", provisioned);
    bind("static", "pvc-" + createClaim("static", ""), "");
    adapters = open(chart.controller);
    machines = adapters.ports().machines();
    claims = machines.poolClaims().orElseThrow();
  }

  private static KubernetesOrchestrator open(KubernetesClient client) {
    return new KubernetesOrchestrator(
        client, NAMESPACE, Optional.of("ashlar-drain-guard"), Set.of(), CLAIMS);
  }

  /** Returns its UID. */
  private static String createClaim(String name, String more) {
    chart.create(
        NAMESPACE,
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: %s, labels: {ashlar.io/pool-claim: it}, annotations: {ashlar.io/node-selector: pool=storage}}
        spec: {storageClassName: cloud, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, %s}
        """
            .formatted(name, more));
    return chart
        .admin
        .persistentVolumeClaims()
        .inNamespace(NAMESPACE)
        .withName(name)
        .get()
        .getMetadata()
        .getUid();
  }

  private static void bind(String claim, String volume, String annotation) {
    chart.create(
        NAMESPACE,
        """
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: %s, annotations: {%s}}
        spec:
          claimRef: {namespace: ashlar, name: %s}
          accessModes: [ReadWriteOnce]
          capacity: {storage: 1Gi}
          csi: {driver: disks.example.com, volumeHandle: %s}
          nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: %s, operator: In, values: [b]}]}]}}
        """
            .formatted(volume, annotation, claim, claim, ZONE));
    chart
        .admin
        .persistentVolumeClaims()
        .inNamespace(NAMESPACE)
        .withName(claim)
        .edit(it -> it.edit().editSpec().withVolumeName(volume).endSpec().build());
  }

  @AfterAll
  static void stop() {
    try (var _ = chart) {
      Optional.ofNullable(adapters).ifPresent(KubernetesOrchestrator::close);
    }
  }

  private static Claim claim(String name) {
    return claims.all().get(CLAIMS.indexOf(name));
  }

  private static boolean suits(String claim, String node, String zone, String pool) {
    return claim(claim).suits().test(new NodeId(node), Map.of(ZONE, zone, "pool", pool));
  }

  @Test
  void onlyAVolumeProvisionedForItsClaimFromNothingIsEmpty() {
    assertThat(claims.all())
        .filteredOn(Claim::provisionedEmpty)
        .map(Claim::name)
        .containsExactly("new");
  }

  @Test
  void aNodeNeedsTheZoneTheDriverAndTheLabels() {
    assertThat(suits("unbound", "storage", "a", "storage")).isTrue();
    assertThat(suits("unbound", "storage", "c", "storage")).as("allowedTopologies").isFalse();
    assertThat(suits("unbound", "storage", "a", "web")).as("nodeSelector").isFalse();
    assertThat(suits("unbound", "starting", "a", "storage")).as("CSINode").isFalse();
    assertThat(suits("new", "storage", "b", "storage")).isTrue();
    assertThat(suits("new", "storage", "a", "storage")).isFalse();
    assertThat(suits("new", "starting", "b", "storage")).isFalse();
  }

  @Test
  void onlyALastingTaintReservesANode() {
    assertThat(claims.isReserved(new NodeId("storage"))).isTrue();
    assertThat(claims.isReserved(new NodeId("starting"))).isFalse();
    assertThat(claims.assignments()).isEqualTo(Map.of(new NodeId("storage"), "new"));
  }

  /** The check "chart" covers the policy for this, which only a chart with pool claims has. */
  @Test
  void aReleaseLeavesOtherVolumesInUse() {
    try (KubernetesOrchestrator asAdmin = open(chart.admin)) {
      asAdmin
          .ports()
          .machines()
          .poolClaims()
          .orElseThrow()
          .release(new NodeId("storage"), claim("new"));
    }
    assertThat(chart.admin.nodes().withName("storage").get().getStatus().getVolumesInUse())
        .containsExactly("kubernetes.io/csi/disks.example.com^other");
  }

  @Test
  void aPlaceholderAsksForANodeLikeTheOthersInTheClaimsZone() {
    var deployments = chart.admin.apps().deployments().inNamespace(NAMESPACE);
    claims.requestNodes(Set.of("cloned"));
    Deployment created = deployments.withName("ashlar-placeholder-cloned").require();
    PodSpec pod = created.getSpec().getTemplate().getSpec();
    assertThat(pod.getNodeSelector()).isEqualTo(Map.of("pool", "storage"));
    assertThat(pod.getTolerations())
        .map(Toleration::getKey)
        .contains("dedicated")
        .doesNotContain("node.kubernetes.io/unschedulable");
    assertThat(
            pod.getAffinity()
                .getNodeAffinity()
                .getRequiredDuringSchedulingIgnoredDuringExecution()
                .getNodeSelectorTerms()
                .getFirst()
                .getMatchExpressions())
        .contains(new NodeSelectorRequirement(ZONE, "In", List.of("b")));

    claims.requestNodes(Set.of());
    assertThat(deployments.list().getItems()).isEmpty();
  }

  @Test
  void aKubeletReportsAShutdown() {
    assertThat(machines.stoppingBootId(new NodeId("storage"))).contains("boot-1");
    assertThat(machines.stoppingBootId(new NodeId("starting"))).isEmpty();
  }

  @Test
  void aHolderOfAnOlderReleaseIsKeptFromEviction() {
    new RetainedPods(chart.controller, NAMESPACE).markUpToDate();
    assertThat(
            chart
                .admin
                .pods()
                .inNamespace(NAMESPACE)
                .withName("old-holder")
                .get()
                .getMetadata()
                .getAnnotations())
        .containsEntry("cluster-autoscaler.kubernetes.io/enable-ds-eviction", "false");
  }
}
