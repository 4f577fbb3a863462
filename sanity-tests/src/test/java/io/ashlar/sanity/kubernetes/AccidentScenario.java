package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base of the scenarios that follow docs/get-data-back.md. Each begins with the page's example: the
 * pod shop/web-0 has PostgreSQL and uploaded files on the encrypted claim "data", which the backup
 * "monday" holds.
 */
abstract class AccidentScenario extends KubernetesScenario {
  static final String REPORT = "the report";
  static final String SNAPSHOT = "recent-20260301-142000-3e9a71c4";

  /** Outlives the cluster. */
  @TempDir Path offsite;

  UserTerminal terminal;

  @AutoClose("stop")
  ClusterMinio minio;

  private final List<ManualSection> sections = new ArrayList<>();

  @BeforeEach
  final void openShop() throws Exception {
    terminal = new UserTerminal(kube.top(), offsite.resolve("home"));
    if (kube.field("daemonset/ashlar-node", ".metadata.name").isEmpty()) {
      install();
    }
    startMinio();
    addTarget();
    kube.kubectl("create", "namespace", "shop");
    applyShop();
    awaitDatabase();
    sql("create table orders as select generate_series(1, 1000) id");
    inPod("mkdir /data/uploads && echo " + REPORT + " >/data/uploads/report.pdf && sync");
    ashlar("backup", "create", "monday", "--volume", "shop/data", "--target", "offsite");
  }

  final void install() throws Exception {
    installation.installWithDefaults(packagedChart(), withoutWarmUpUnlessLarge());
    installation.awaitReady();
    Database.loadImage(kube, offsite);
  }

  final void startMinio() throws Exception {
    minio = new ClusterMinio(kube, offsite.resolve("minio"), 9000);
    minio.start("backups");
  }

  final String endpoint() {
    return "http://" + minio.address();
  }

  final void addTarget() throws Exception {
    minio.createSecret();
    terminal.run(
        "ashlar backup target set offsite s3://backups/production --secret ashlar-backup --endpoint"
            + " "
            + endpoint());
  }

  final ManualSection section(String heading) throws Exception {
    sections.add(new ManualSection(kube.top().resolve("docs/get-data-back.md"), heading));
    return sections.getLast();
  }

  final void assertEveryCommandRan() {
    sections.forEach(ManualSection::assertAllRead);
  }

  /** The application's manifests. */
  final void applyShop() throws Exception {
    kube.apply(
        claim("data", "1Gi", "{app: db, ashlar.io/encryption: 'true'}")
            + """
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: web, namespace: shop}
            spec:
              selector: {matchLabels: {app: db}}
              template:
                metadata: {labels: {app: db}}
                spec:
                  securityContext: {runAsUser: 999, runAsGroup: 999, fsGroup: 999}
                  terminationGracePeriodSeconds: 2
                  containers:
                    - name: web
                      image: busybox:stable
                      command: [sleep, infinity]
                      volumeMounts: [{name: data, mountPath: /data}]
                    - name: postgres
                      image: %s
                      volumeMounts: [{name: data, mountPath: /data}, {name: socket, mountPath: /tmp}]
                  volumes:
                    - {name: data, persistentVolumeClaim: {claimName: data}}
                    - {name: socket, emptyDir: {}}
            """
                .formatted(Kube.image("postgres")));
  }

  static String claim(String name, String size, String labels) {
    return """
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: %s, namespace: shop, labels: %s}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: %s}}}
    """
        .formatted(name, labels, size);
  }

  final String inShop(String... arguments) throws Exception {
    return kubectlIn("shop", arguments);
  }

  final String inPod(String script) throws Exception {
    return inShop("exec", "web-0", "-c", "web", "--", "sh", "-ec", script);
  }

  final String sql(String statement) throws Exception {
    return inShop(
        "exec",
        "web-0",
        "-c",
        "postgres",
        "--",
        "psql",
        "-h/tmp",
        "-Upostgres",
        "-qAtc",
        statement);
  }

  final void awaitDatabase() throws Exception {
    await("PostgreSQL responds", () -> sql("select 1").equals("1"));
  }

  final void addOrder() throws Exception {
    sql("insert into orders values (0)");
  }

  final void assertShopHas(int orders) throws Exception {
    awaitDatabase();
    assertThat(sql("select count(*) from orders")).isEqualTo(Integer.toString(orders));
    assertThat(inPod("cat /data/uploads/report.pdf")).isEqualTo(REPORT);
  }

  /** Kubernetes deletes a volume some seconds after its claim, once it is detached. */
  final void awaitVolumesDeleted() throws Exception {
    await("no PersistentVolume is left", () -> kube.kubectl("get", "pv", "-o", "name").isBlank());
  }

  /** Leaves the installation as the next scenario expects it. */
  final void closeShop() throws Exception {
    deleteNamespace("shop");
    awaitVolumesDeleted();
    ashlar("backup", "target", "delete", "offsite");
    ashlar("trash", "purge", "--all", "--snapshots", "--yes");
  }
}
