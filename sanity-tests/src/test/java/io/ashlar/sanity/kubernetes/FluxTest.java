package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.FeatureLevel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Flux deploys Ashlar and an application from buckets, and is never suspended. */
@NeedsMachines("loads images, and runs MinIO in the cluster's network")
final class FluxTest extends EcosystemScenario {
  private static final String FLUX = "flux-system";

  private Path folder;
  private String claimUid;

  FluxTest() {
    super("wiki");
  }

  @BeforeAll
  void install(@TempDir Path temporary) throws Exception {
    folder = temporary;
    minio = new ClusterMinio(kube, folder, 9002);
    minio.start("charts", "apps");

    minio.client(
        "mirror",
        releaseWithImage("94c827a4").resolve("deploy/helm/ashlar").toString(),
        "s3/charts/previous");
    minio.client(
        "mirror", kube.top().resolve("deploy/helm/ashlar").toString(), "s3/charts/current");
    installFlux();
    release("previous", 1);
    createNamespace(namespace);
    commit("400Mi");
    kube.apply(
        """
        apiVersion: kustomize.toolkit.fluxcd.io/v1
        kind: Kustomization
        metadata: {name: wiki, namespace: flux-system}
        spec: {interval: 5s, force: true, prune: true, sourceRef: {kind: Bucket, name: apps}}
        """);
    awaitApp();
    claimUid = field("pvc/data", ".metadata.uid");
    shell("echo first >/data/page; sync -f /data");
  }

  private void installFlux() throws Exception {
    Path manifests = load("flux").resolve("manifests");
    createNamespace(FLUX);
    kube.apply(
        """
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRoleBinding
        metadata: {name: flux}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
        subjects: [{kind: ServiceAccount, name: default, namespace: flux-system}]
        ---
        apiVersion: v1
        kind: Secret
        metadata: {name: minio, namespace: flux-system}
        stringData: {accesskey: %s, secretkey: %s}
        """
            .formatted(ClusterMinio.ACCESS_KEY, ClusterMinio.SECRET_KEY));
    kube.kubectl("-n", FLUX, "apply", "--server-side", "-f", manifests.toString());
    kube.kubectl("-n", FLUX, "rollout", "status", "deployment");
    for (String bucket : List.of("charts", "apps")) {
      kube.apply(
          """
          apiVersion: source.toolkit.fluxcd.io/v1
          kind: Bucket
          metadata: {name: %1$s, namespace: flux-system}
          spec: {provider: generic, bucketName: %1$s, endpoint: "%2$s", insecure: true, secretRef: {name: minio}, interval: 5s}
          """
              .formatted(bucket, minio.address()));
    }
  }

  @Test
  @Order(1)
  void anUpgradeFromTheLastReleaseLosesNoWrite() throws Exception {
    Writer writer = new Writer(kube, "upgraded", false).start("ashlar", "256Mi");

    release("current", 2);

    eventually(
        "the feature level has risen",
        () ->
            kube.field("ashlarcluster/features", ".status.record.level")
                .equals(String.valueOf(FeatureLevel.SUPPORTED)));
    verify(writer);
    writer.verifyNoError();
    writer.delete();
    assertIntactAfterReconciling();
  }

  @Test
  @Order(2)
  void aClaimThatGrewIsKeptAndReported() throws Exception {
    shell("dd if=/dev/zero of=/data/filler bs=1M count=190 conv=fsync");
    eventually(
        "the claim has grown", () -> field("pvc/data", ".status.capacity.storage").equals("800Mi"));

    assertIntactAfterReconciling();
    eventually(
        "the status reports it", () -> ashlar("status", "-o", "json").contains("ManifestOutdated"));

    String revision = fieldIn(FLUX, "kustomization/wiki", ".status.lastAppliedRevision");
    commit("800Mi");
    eventually(
        "Flux has the new size",
        () -> !fieldIn(FLUX, "kustomization/wiki", ".status.lastAppliedRevision").equals(revision));
    app("annotate", "pvc/data", "ashlar.io/manifest-outdated-", "kustomize.toolkit.fluxcd.io/ssa-");
    assertIntactAfterReconciling();
    eventually(
        "the finding is gone", () -> !ashlar("status", "-o", "json").contains("ManifestOutdated"));
  }

  @Test
  @Order(3)
  void aRewindChangesNothingThatFluxManages() throws Exception {
    String generation = field("deployment/app", ".metadata.generation");
    ashlar("snapshot", "create", "first", "--volume", "wiki/data");
    shell("echo vandalized >/data/page; sync -f /data");

    ashlar("volume", "rewind", "wiki/data", "--to", "first", "--yes");

    awaitApp();
    assertIntactAfterReconciling();
    assertThat(field("deployment/app", ".metadata.generation")).isEqualTo(generation);
  }

  private void release(String chart, int revision) throws Exception {
    kube.apply(
        """
        apiVersion: helm.toolkit.fluxcd.io/v2
        kind: HelmRelease
        metadata: {name: ashlar}
        spec:
          interval: 1m
          timeout: 10m
          driftDetection: {mode: enabled}
          upgrade: {crds: CreateReplace}
          chart:
            spec: {chart: ./%s, sourceRef: {kind: Bucket, name: charts, namespace: flux-system}}
          values:
            node: {tag: "flux-$(NODE_NAME)"}
            pool: {fileSize: 6G}
            featureLevelSoak: 10s
        """
            .formatted(chart));
    eventually(
        "Flux has deployed revision " + revision,
        () ->
            kube.field(
                    "helmrelease/ashlar",
                    ".status.history[?(@.version==%d)].status".formatted(revision))
                .equals("deployed"));
    installation.awaitRollout();
  }

  /** XFS, because a mounted ext4 grows only with CAP_SYS_RESOURCE, which test hosts may lack. */
  private void commit(String size) throws Exception {
    String manifests =
        """
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: wiki}
        provisioner: csi.ashlar.io
        allowVolumeExpansion: true
        parameters: {csi.storage.k8s.io/fstype: xfs, ashlar.io/auto-expand: "50", ashlar.io/auto-expand-step: 400Mi, ashlar.io/auto-expand-max: 800Mi}
        ---
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: data, namespace: wiki}
        spec: {storageClassName: wiki, accessModes: [ReadWriteOnce], resources: {requests: {storage: %s}}}
        ---
        %s\
        """
            .formatted(size, deployment("data"));
    minio.client(
        "cp", Files.writeString(folder.resolve("wiki.yaml"), manifests).toString(), "s3/apps");
  }

  private void assertIntactAfterReconciling() throws Exception {
    String request = Instant.now().toString();
    kube.kubectl(
        "-n",
        FLUX,
        "annotate",
        "--overwrite",
        "kustomization/wiki",
        "reconcile.fluxcd.io/requestedAt=" + request);
    eventually(
        "Flux has reconciled",
        () ->
            fieldIn(FLUX, "kustomization/wiki", ".status.lastHandledReconcileAt").equals(request)
                && fieldIn(
                        FLUX,
                        "kustomization/wiki",
                        ".status.conditions[?(@.type==\"Ready\")].status")
                    .equals("True"));
    assertThat(field("pvc/data", ".metadata.uid")).isEqualTo(claimUid);
    assertThat(field("pvc/data", ".metadata.deletionTimestamp")).isEmpty();
    assertThat(shell("cat /data/page")).isEqualTo("first");
  }
}
