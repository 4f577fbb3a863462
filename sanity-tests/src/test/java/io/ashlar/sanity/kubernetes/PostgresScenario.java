package io.ashlar.sanity.kubernetes;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Base of the scenarios that run PostgreSQL on an encrypted volume with a trash. */
abstract class PostgresScenario extends KubernetesScenario {
  @TempDir Path folder;

  @BeforeEach
  void install() throws Exception {
    ensureInstalled();
    Database.loadImage(kube, folder);
    kube.apply(
        """
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: undo}
        provisioner: csi.ashlar.io
        volumeBindingMode: WaitForFirstConsumer
        parameters: {ashlar.io/keep-deleted: 24h, ashlar.io/encryption: "true"}
        """);
  }

  final void startDatabase(String namespace) throws Exception {
    kube.apply(
        """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: db, namespace: %s}
        spec:
          selector: {matchLabels: {app: db}}
          volumeClaimTemplates:
            - metadata: {name: data}
              spec: {storageClassName: undo, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
          template:
            metadata: {labels: {app: db}}
            spec:
              securityContext: {runAsUser: 999, runAsGroup: 999, fsGroup: 999}
              terminationGracePeriodSeconds: 2
              containers:
                - name: postgres
                  image: %s
                  volumeMounts: [{name: data, mountPath: /data}, {name: socket, mountPath: /tmp}]
              volumes: [{name: socket, emptyDir: {}}]
        """
            .formatted(namespace, Kube.image("postgres")));
    awaitDatabase(namespace);
  }

  final void awaitDatabase(String namespace) throws Exception {
    await("PostgreSQL responds", () -> sql(namespace, "select 1").equals("1"));
  }

  final String claimField(String namespace, String claim, String path) throws Exception {
    return kubectlIn(namespace, "get", "pvc/" + claim, "-o", "jsonpath={" + path + "}");
  }

  final String sql(String namespace, String statement) throws Exception {
    return sql(namespace, "db-0", statement);
  }

  final String sql(String namespace, String pod, String statement) throws Exception {
    return kubectlIn(
        namespace,
        "exec",
        pod,
        "--",
        "psql",
        "-h",
        "/tmp",
        "-U",
        "postgres",
        "-qAt",
        "-c",
        statement);
  }
}
