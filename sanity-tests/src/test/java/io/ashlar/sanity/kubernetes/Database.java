package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A PostgreSQL StatefulSet whose clients log every committed row outside the volume. */
record Database(Kube kube, String name) {
  static void loadImage(Kube kube, Path folder) throws Exception {
    String archive = folder.resolve("postgres.tar").toString();
    if (kube.hasMachines()
        && !kube.machine("exec", Kube.NODES.getFirst(), "ctr", "-n", "k8s.io", "images", "ls", "-q")
            .contains("postgres")) {
      Commands.run(
          600,
          List.of(
              kube.top().resolve("sanity-tests/kubernetes/lib/postgres-image").toString(),
              archive));
      kube.machine("load", "all", archive);
    }
  }

  void start(String node, String label) throws Exception {
    start(node, label, "");
  }

  /**
   * @param claimLabels the entries of a YAML map
   */
  void start(String node, String label, String claimLabels) throws Exception {
    kube.apply(
        """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: %1$s}
        spec:
          selector: {matchLabels: {app: %1$s}}
          persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
          volumeClaimTemplates:
            - metadata: {name: data, labels: {%5$s}}
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
          template:
            metadata: {labels: {app: %1$s, %2$s}}
            spec:
              %3$s
              %4$s
              securityContext: {runAsUser: 999, runAsGroup: 999, fsGroup: 999}
              terminationGracePeriodSeconds: 2
              containers:
                - name: postgres
                  image: ashlar.io/postgres:test
                  volumeMounts: [{name: data, mountPath: /data}, {name: socket, mountPath: /tmp}]
                - name: clients
                  image: ashlar.io/postgres:test
                  securityContext: {runAsUser: 0}
                  volumeMounts: [{name: acks, mountPath: /acks}, {name: socket, mountPath: /tmp}]
                  command:
                    - bash
                    - -c
                    - |
                      sql() { psql -h /tmp -U postgres -qAt -v ON_ERROR_STOP=1 <<<"$1"; }
                      until sql 'create table if not exists t (id uuid primary key, filler text)'; do sleep 0.5; done
                      for client in 1 2 3 4; do
                        sql "insert into t values (gen_random_uuid(), repeat('x', 1000)) returning id \\watch 0.05" >>/acks/%1$s &
                      done
                      wait
              volumes:
                - {name: socket, emptyDir: {}}
                - {name: acks, hostPath: {path: /var/log/ashlar-acks, type: DirectoryOrCreate}}
        """
            .formatted(name, label, Kube.preferring(node), Kube.USUAL_TOLERATIONS, claimLabels));
  }

  String pod() {
    return "pod/" + name + "-0";
  }

  String claim() {
    return "data-" + name + "-0";
  }

  String node() throws Exception {
    return kube.field(pod(), ".spec.nodeName");
  }

  List<String> committedOn(String node) throws IOException {
    Path log = kube.onNode(node, "/var/log/ashlar-acks/" + name);
    return Files.exists(log)
        ? Files.readAllLines(log).stream().filter(id -> id.matches("[-0-9a-f]{36}")).toList()
        : List.of();
  }

  Set<String> committed() throws IOException {
    Set<String> ids = new HashSet<>();
    for (String node : Kube.NODES) {
      ids.addAll(committedOn(node));
    }
    return ids;
  }

  Set<String> rows() throws Exception {
    return Set.copyOf(exec("psql -h /tmp -U postgres -At -c 'select id from t'").lines().toList());
  }

  void checkIntegrity() throws Exception {
    exec("pg_amcheck -h /tmp -U postgres --install-missing --heapallindexed postgres");
  }

  /** Returns the number of committed transactions, all of which are there. */
  int verify() throws Exception {
    Set<String> missing = committed();
    int committed = missing.size();
    missing.removeAll(rows());
    assertThat(missing).as("committed rows that are missing").isEmpty();
    checkIntegrity();
    return committed;
  }

  private String exec(String script) throws Exception {
    return kube.kubectl("exec", pod(), "-c", "postgres", "--", "bash", "-c", script);
  }
}
