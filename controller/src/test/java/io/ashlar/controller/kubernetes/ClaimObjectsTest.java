package io.ashlar.controller.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.internal.ports.ClaimObjects;
import io.ashlar.controller.state.internal.ClaimTemplate;
import io.ashlar.controller.state.internal.ScaledWorkload;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The pure parts of {@link KubernetesClaimObjects}. */
final class ClaimObjectsTest {
  private static final KubernetesSerialization YAML = new KubernetesSerialization();
  private static final String VOLUME =
      "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]";

  private static String owner(String reference) {
    return reference.isEmpty()
        ? ""
        : ", ownerReferences: [{controller: true, kind: "
            + reference.replace("/", ", name: ")
            + "}]";
  }

  private static HasMetadata object(String kind, String name, String owner, String spec) {
    return YAML.unmarshal(
        "apiVersion: %s\nkind: %s\nmetadata: {namespace: shop, name: %s%s}\nspec: {%s}"
            .formatted(kind.equals("Pod") ? "v1" : "apps/v1", kind, name, owner(owner), spec));
  }

  private static ClaimObjects.Users users(String pod, String owner, HasMetadata... owners) {
    return WorkloadScaler.usersOf(
        "data",
        List.of((Pod) object("Pod", pod, owner, VOLUME), (Pod) object("Pod", "other", "", "")),
        wanted ->
            Stream.of(owners).filter(it -> it.getKind().equals(wanted.getKind())).findFirst());
  }

  @Test
  void aDeploymentIsScaledToZero() {
    assertThat(
            users(
                "web-a-b",
                "ReplicaSet/web-a",
                object("ReplicaSet", "web-a", "Deployment/web", "replicas: 2"),
                object("Deployment", "web", "", "replicas: 2")))
        .isEqualTo(
            new ClaimObjects.Users(
                List.of("web-a-b"),
                List.of(new ScaledWorkload("shop", "deployment/web", 2, 0)),
                List.of()));
  }

  @Test
  void aStatefulSetKeepsItsLowerOrdinals() {
    String spec =
        "replicas: 3, ordinals: {start: 5}, volumeClaimTemplates: [{apiVersion: v1, kind:"
            + " PersistentVolumeClaim}], template: {spec: {}}";
    assertThat(users("db-6", "StatefulSet/db", object("StatefulSet", "db", "", spec)).workloads())
        .containsExactly(new ScaledWorkload("shop", "statefulset/db", 3, 1));
    assertThat(
            users(
                    "db-6",
                    "StatefulSet/db",
                    object(
                        "StatefulSet",
                        "db",
                        "",
                        spec + ", persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}"))
                .obstacles())
        .singleElement()
        .asString()
        .contains("deletes its claims");
  }

  @Test
  void barePodsAndOperatorsAreObstacles() {
    assertThat(users("bare", "").obstacles())
        .singleElement()
        .asString()
        .contains("pod bare cannot be stopped");
    assertThat(
            users(
                    "db-0",
                    "StatefulSet/db",
                    object("StatefulSet", "db", "Cluster/db", "replicas: 1"))
                .obstacles())
        .hasSize(1);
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
}
