package io.ashlar.controller.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.state.ClaimDocuments;
import io.ashlar.controller.state.ClaimTemplate;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The pure parts of {@link KubernetesClaimObjects}. */
final class ClaimObjectsTest {
  private static final KubernetesSerialization YAML = new KubernetesSerialization();
  private static final String VOLUME = "{name: data, persistentVolumeClaim: {claimName: db-data}}";
  private static final String OWNER = "{controller: true, kind: Cluster, name: db}";

  private static final Map<String, String> JOBS =
      Map.of(
          "once",
          "spec: {backoffLimit: 0}",
          "spent",
          "spec: {backoffLimit: 2}\nstatus: {failed: 2}",
          "strict",
          "spec: {backoffLimit: 6, podFailurePolicy: {rules: [{action: FailJob}]}}",
          "patient",
          "spec: {backoffLimit: 2}\nstatus: {failed: 1}");

  private static ClaimObjects.Users users(String owner, String volume, String status) {
    Pod pod =
        YAML.unmarshal(
            "apiVersion: v1\nkind: Pod\nmetadata: {name: db, ownerReferences: [%s]}\nspec: {volumes: [%s]}\nstatus: {%s}"
                .formatted(owner, volume, status));
    return new ClaimPods("db-data", List.of(pod))
        .users(
            new PodOwners((_, job) ->
                Optional.of(YAML.unmarshal("apiVersion: batch/v1\nkind: Job\n" + JOBS.get(job)))));
  }

  @Test
  void anyControllersPodMayBeDeleted() {
    assertThat(users(OWNER, VOLUME, "phase: Running"))
        .isEqualTo(
            new ClaimObjects.Users(
                List.of("db"),
                List.of("db"),
                List.of(),
                List.of("Pod db returns only if Cluster db creates it again.")));
    assertThat(users("", VOLUME, "phase: Succeeded")).isEqualTo(ClaimObjects.Users.NONE);
    assertThat(users("", "", "phase: Running")).isEqualTo(ClaimObjects.Users.NONE);
  }

  @Test
  void aPendingPodRunsOnceItHasMountedItsVolumes() {
    assertThat(users(OWNER, VOLUME, "phase: Pending").running()).isEmpty();
    assertThat(
            users(OWNER, VOLUME, "phase: Pending, initContainerStatuses: [{containerID: a}]")
                .running())
        .hasSize(1);
    assertThat(
            users(
                    OWNER,
                    VOLUME,
                    "phase: Pending, conditions: [{type: PodReadyToStartContainers, status:"
                        + " 'True'}]")
                .running())
        .hasSize(1);
  }

  @Test
  void barePodsAndEphemeralClaimsAreObstacles() {
    assertThat(users("", VOLUME, "phase: Running").obstacles())
        .singleElement()
        .asString()
        .contains("pod db has no controller");
    assertThat(users(OWNER, "{name: data, ephemeral: {}}", "phase: Running").obstacles())
        .singleElement()
        .asString()
        .contains("would be deleted with pod db");
  }

  @Test
  void aRestoredClaimIsBoundAsTheOldOneWas() {
    PersistentVolume old =
        YAML.unmarshal(
            """
            apiVersion: v1
            kind: PersistentVolume
            metadata:
              name: pvc-1
              uid: old
              finalizers: [kubernetes.io/pv-protection]
              annotations: {pv.kubernetes.io/provisioned-by: csi.ashlar.io, pv.kubernetes.io/bound-by-controller: "yes"}
            spec:
              accessModes: [ReadWriteOncePod]
              volumeMode: Block
              storageClassName: secret
              persistentVolumeReclaimPolicy: Delete
              claimRef: {namespace: shop, name: data, uid: gone}
              csi: {driver: csi.ashlar.io, volumeHandle: old, nodeStageSecretRef: {namespace: shop, name: key}}
            status: {phase: Released}
            """);
    ClaimTemplate template =
        ClaimManifest.templateOf(old, new KubernetesClaims.Metadata(Map.of("app", "db"), Map.of()));
    ClaimManifest manifest = new ClaimManifest(template.named("shop", "back"));

    PersistentVolume volume = manifest.volume("pvc-1", new VolumeId("new"), 1L << 30);
    PersistentVolumeClaim claim = manifest.claim("pvc-1", 1_000_000_001);

    assertThat(template.keySecret()).isEqualTo("shop/key");
    assertThat(YAML.asJson(volume))
        .doesNotContain("uid", "finalizers", "status", "bound-by", "old")
        .contains("provisioned-by", "nodeStageSecretRef", "Delete", "1048576Ki");
    assertThat(volume.getSpec().getClaimRef().getName()).isEqualTo("back");
    assertThat(YAML.asJson(claim))
        .contains("ReadWriteOncePod", "Block", "secret", "pvc-1", "1000000001");
    assertThat(claim.getMetadata().getLabels()).containsEntry("app", "db");
  }

  private static List<String> obstacles(String kind, String name) {
    return users(
            "{controller: true, kind: %s, name: %s}".formatted(kind, name),
            VOLUME,
            "phase: Running")
        .obstacles();
  }

  @Test
  void anOwnerThatWouldNotBringItsPodBackIsNamed() {
    for (String kind : List.of("Pod", "VirtualMachineInstance", "TaskRun", "Workflow")) {
      assertThat(obstacles(kind, "owner"))
          .singleElement()
          .asString()
          .contains("owner", "stop", "first");
    }
    for (String job : List.of("once", "spent", "strict")) {
      assertThat(obstacles("Job", job))
          .singleElement()
          .asString()
          .contains(job, "suspend it first");
    }
    assertThat(obstacles("Job", "patient")).isEmpty();
  }

  @Test
  void onlyTheSuccessorKeepsAPersistentVolumesMetadata() {
    PersistentVolume old =
        YAML.unmarshal(
            """
            apiVersion: v1
            kind: PersistentVolume
            metadata:
              labels: {tier: gold}
              finalizers: [kubernetes.io/pv-protection, example.com/audit]
              annotations: {pv.kubernetes.io/provisioned-by: csi.ashlar.io, meta.helm.sh/release-name: db}
            spec: {claimRef: {namespace: shop, name: data}, csi: {volumeHandle: old}}
            """);
    ClaimDocuments kept =
        new ClaimDocuments(
            new ClaimManifest(
                    ClaimManifest.templateOf(
                        old, new KubernetesClaims.Metadata(Map.of(), Map.of())))
                .withMetadataOf(old));
    assertThat(kept.volume("pv", new VolumeId("new"), 1024).toString())
        .contains("gold", "audit", "release-name")
        .doesNotContain("pv-protection");
    assertThat(kept.isManaged()).isTrue();
    assertThat(kept.withoutOwner().persistentVolume())
        .contains("provisioned-by")
        .doesNotContain("gold", "audit", "release-name");
  }
}
