package io.ashlar.sanity.kubernetes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Base of the scenarios in which Flux applies the bucket {@code apps}, which stands in for Git. */
abstract class FluxScenario extends EcosystemScenario {
  private static final String FLUX = "flux-system";

  private Path folder;

  FluxScenario(String namespace) {
    super(namespace);
  }

  @BeforeAll
  final void prepareMinio(@TempDir Path temporary) throws Exception {
    folder = temporary;
    minio = new ClusterMinio(kube, folder, 9002);
  }

  final void installFlux(String... buckets) throws Exception {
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
    for (String bucket : buckets) {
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

  final void startKustomization() throws Exception {
    kube.apply(
        """
        apiVersion: kustomize.toolkit.fluxcd.io/v1
        kind: Kustomization
        metadata: {name: apps, namespace: flux-system}
        spec: {interval: 5s, force: true, prune: true, sourceRef: {kind: Bucket, name: apps}}
        """);
  }

  final void commit(String file, String manifests) throws Exception {
    Path source = Files.writeString(folder.resolve(file + ".yaml"), manifests);
    minio.client("cp", source.toString(), "s3/apps");
  }

  /** Until Flux has applied what is committed now, once more. */
  final void reconcile() throws Exception {
    reconcile("bucket/apps");
    String revision = fieldIn(FLUX, "bucket/apps", ".status.artifact.revision");
    reconcile("kustomization/apps");
    eventually(
        "Flux has applied " + revision,
        () -> fieldIn(FLUX, "kustomization/apps", ".status.lastAppliedRevision").equals(revision));
  }

  private void reconcile(String object) throws Exception {
    String request = Instant.now().toString();
    kube.kubectl(
        "-n",
        FLUX,
        "annotate",
        "--overwrite",
        object,
        "reconcile.fluxcd.io/requestedAt=" + request);
    eventually(
        "Flux has reconciled " + object,
        () ->
            fieldIn(FLUX, object, ".status.lastHandledReconcileAt").equals(request)
                && fieldIn(FLUX, object, ".status.conditions[?(@.type==\"Ready\")].status")
                    .equals("True"));
  }
}
