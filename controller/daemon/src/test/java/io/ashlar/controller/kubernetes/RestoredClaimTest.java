package io.ashlar.controller.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.cluster.parameter.LabelParameters;
import io.ashlar.controller.cluster.request.VolumeUses;
import io.ashlar.controller.platform.orchestrator.ClaimClass;
import io.ashlar.controller.state.OriginalClaim;
import io.ashlar.labels.DeploymentTool;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A claim that Flux manages, as it is recorded, restored and expanded. */
final class RestoredClaimTest {
  private static final long SIZE = 954L << 20;

  private final PersistentVolumeClaim original =
      new KubernetesSerialization()
          .unmarshal(
              """
              apiVersion: v1
              kind: PersistentVolumeClaim
              metadata:
                namespace: shop
                name: data
                labels: {kustomize.toolkit.fluxcd.io/name: shop}
                annotations: {serial: "1", pv.kubernetes.io/bind-completed: "yes"}
                ownerReferences: [{kind: Cluster, name: db, controller: true}]
              spec:
                storageClassName: fast
                accessModes: [ReadWriteOncePod]
                volumeMode: Filesystem
                volumeName: pv
                dataSource: {kind: PersistentVolumeClaim, name: seed}
                resources: {requests: {storage: 1G}}
              """);

  private PersistentVolumeClaim restored(long sizeBytes, String... classes) {
    var request =
        new ClaimClass.Request(
            "shop",
            "data",
            "",
            "pv",
            VolumeUses.mount("xfs", VolumeUses.SINGLE_NODE_WRITER),
            "",
            ClaimStates.of(original).metadata().map(OriginalClaim::new));
    ClaimClass chosen =
        new ClassClaims("ashlar", request)
            .of(
                Stream.of(classes)
                    .map(it ->
                        new StorageClassBuilder()
                            .withNewMetadata()
                            .withName(it)
                            .endMetadata()
                            .withProvisioner(Bindings.DRIVER)
                            .build())
                    .toList());
    return new ClaimManifest(chosen.template()).claim("pv", sizeBytes);
  }

  @Test
  void itReturnsWithItsSpecAndMetadataButNoOwner() {
    PersistentVolumeClaim claim = restored(SIZE, "ashlar", "fast");

    assertThat(claim.getSpec()).isEqualTo(original.getSpec());
    assertThat(claim.getMetadata().getLabels()).isEqualTo(original.getMetadata().getLabels());
    assertThat(claim.getMetadata().getAnnotations()).containsOnlyKeys("serial");
    assertThat(claim.getMetadata().getOwnerReferences()).isEmpty();
  }

  @Test
  void fluxSkipsItOnceItsSizeOrClassDiffers() {
    assertThat(
            List.of(
                restored(SIZE, "ashlar"),
                restored(2 * SIZE, "fast"),
                ClaimRequests.requesting(original, 2 * SIZE)))
        .allSatisfy(it ->
            assertThat(it.getMetadata().getAnnotations())
                .containsEntry(DeploymentTool.FLUX_POLICY, "Ignore")
                .containsKeys(DeploymentTool.OUTDATED, "serial"));
  }

  @Test
  void aClaimThatFluxOnlyCreatesIsNotMarked() {
    original.getMetadata().getAnnotations().put(DeploymentTool.FLUX_POLICY, "IfNotPresent");

    assertThat(ClaimRequests.requesting(original, 2 * SIZE).getMetadata())
        .isEqualTo(original.getMetadata());
  }

  @Test
  void invalidLockedAndPlacementLabelsDoNotReachItsVolume() {
    assertThat(
            LabelParameters.of(
                Map.of(
                    "ashlar.io/auto-expand",
                    "80",
                    "ashlar.io/replicas",
                    "5",
                    "ashlar.io/iops-limit",
                    "many",
                    "ashlar.io/disk-class",
                    "nvme",
                    "ashlar.io/compression",
                    "zstd"),
                Map.of("ashlar.io/locked", "compression"),
                Map.of("ashlar.io/replicas", "2")))
        .containsOnlyKeys("ashlar.io/auto-expand", "ashlar.io/replicas")
        .containsEntry("ashlar.io/replicas", "2");
  }
}
