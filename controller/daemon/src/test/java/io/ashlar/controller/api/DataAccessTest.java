package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.control.v1.FormatState;
import io.ashlar.control.v1.GetVolumeRequest;
import io.ashlar.control.v1.RecordFormatRequest;
import io.ashlar.controller.FakeNode;
import io.ashlar.controller.csi.CsiRequests;
import io.ashlar.controller.metadata.kubernetes.InstalledChart;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Makes the requests of data-access.txt, with Kubernetes' own authorization and quota admission.
 */
@Tag("server")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DataAccessTest {
  private static final Map<String, String> TOKENS = new HashMap<>();

  @TempDir static Path folder;
  private static ClaimCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new ClaimCluster(folder);
    var classes = cluster.chart.admin.storage().v1().storageClasses();
    classes.withName("ashlar").delete();
    cluster.chart.create(
        "default",
        "apiVersion: storage.k8s.io/v1\n"
            + "kind: StorageClass\n"
            + "metadata: {name: ashlar}\n"
            + "provisioner: csi.ashlar.io\n"
            + "parameters: {ashlar.io/replicas: '0'}");
    for (String namespace : List.of("prod", "dev", "tight")) {
      cluster.chart.create(
          "default", "apiVersion: v1\nkind: Namespace\nmetadata: {name: %s}".formatted(namespace));
      grant("owner", namespace, "'*'", "'*'");
    }
    for (String user : List.of("owner", "manager", "viewer")) {
      cluster.chart.create(
          "default", "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: %s}".formatted(user));
    }
    grant("manager", "prod", "persistentvolumeclaims", "list, create, update");
    grant("viewer", "prod", "persistentvolumeclaims", "list");
    grant("manager", "dev", "'*'", "'*'");
    grant("viewer", "dev", "'*'", "'*'");
    populate("prod", "gone", "data", "raw", "old", "old-raw");
    populate("tight", "gone", "data", "old");
    cluster.provision("dev", "large", "Filesystem", 64);
    cluster.chart.create(
        "tight",
        "apiVersion: v1\n"
            + "kind: ResourceQuota\n"
            + "metadata: {name: storage}\n"
            + "spec: {hard: {requests.storage: 48Mi}}");
  }

  @Test
  @Order(99)
  void aNamespacesSuccessorGetsItsDataOnlyFromAnAdministrator() throws Exception {
    String namespace = "apiVersion: v1\nkind: Namespace\nmetadata: {name: reused}";
    cluster.chart.create("default", namespace);
    String old = cluster.provision("reused", "data", "Filesystem", 64);
    await(() ->
        cluster
            .chart
            .admin
            .raw("/apis/ashlar.io/v1alpha1/ashlarvolumes")
            .contains(
                cluster.chart.admin.namespaces().withName("reused").get().getMetadata().getUid()));
    String backup = cluster.backUp("reused-data", old);
    cluster.api.admin("POST /snapshots {'name':'reused-data','volume':'%s'}".formatted(old));
    cluster.delete("reused", "data", old);
    // No namespace controller runs.
    var former = cluster.chart.admin.namespaces().withName("reused");
    former.delete();
    cluster.chart.admin.raw(
        "/api/v1/namespaces/reused/finalize",
        "PUT",
        former.get().edit().withNewSpec().endSpec().build());
    await(() -> former.get() == null);

    cluster.chart.create("default", namespace);
    grant("heir", "reused", "'*'", "'*'");
    cluster.chart.create("default", "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: heir}");
    cluster.provision("reused", "data", "Filesystem", 64);
    List<String> reads =
        List.of("GET /backups", "GET /trash", "GET /snapshots", "GET /volumes/reused:data/history");
    for (String request : reads) {
      assertThat(send("heir", request))
          .as(request)
          .startsWith("200")
          .doesNotContain(backup, "reused-data");
    }
    assertThat(send("heir", "GET /backups/" + backup)).startsWith("404");
    assertThat(send("heir", "GET /trash/" + old)).startsWith("404");
    String copy = "POST /volumes/reused:data/rewind-copy {'to':'reused-data','name':'copy'}";
    assertThat(send("heir", copy)).startsWith("4");

    cluster.api.admin("POST /recovery/hand-over {'namespace':'reused'}");
    for (String request : reads) {
      assertThat(send("heir", request)).as(request).contains(old);
    }
  }

  private static void grant(String user, String namespace, String resources, String verbs) {
    cluster.chart.create(
        namespace,
        """
        apiVersion: rbac.authorization.k8s.io/v1
        kind: Role
        metadata: {name: %1$s}
        rules: [{apiGroups: [""], resources: [%2$s], verbs: [%3$s]}]
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: %1$s}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: %1$s}
        subjects: [{kind: ServiceAccount, name: %1$s, namespace: default}]
        """
            .formatted(user, resources, verbs));
  }

  private static void populate(String namespace, String... claims) throws Exception {
    cluster.provision(namespace, "small", "Filesystem", 32);
    for (String claim : claims) {
      String id =
          cluster.provision(namespace, claim, claim.endsWith("raw") ? "Block" : "Filesystem", 64);
      if (!claim.startsWith("old")) {
        cluster.backUp(namespace + "-" + claim, id);
      }
      if (claim.matches("data|raw")) {
        cluster.api.admin(
            "POST /snapshots {'name':'%s-%s','volume':'%s'}".formatted(namespace, claim, id));
      } else {
        cluster.delete(namespace, claim, id);
      }
    }
    cluster.api.admin("DELETE /trash/%s:gone?snapshots=true".formatted(namespace));
  }

  /** No quota controller runs. */
  private static void resetQuota() throws InterruptedException {
    cluster
        .chart
        .admin
        .resourceQuotas()
        .inNamespace("tight")
        .withName("storage")
        .subresource("status")
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            "{'status':{'hard':{'requests.storage':'48Mi'},'used':{'requests.storage':'0'}}}"
                .replace('\'', '"'));
    String probe =
        "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: probe, namespace: tight}\n"
            + "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}";
    await(() ->
        String.valueOf(catchThrowable(() -> cluster.chart.admin.resource(probe).dryRun().create()))
            .contains("used: requests.storage=0"));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  static Stream<List<String>> requests() throws IOException {
    return DataAccessTableTest.rows("data-access.txt").stream().filter(it -> it.size() > 3);
  }

  @ParameterizedTest
  @MethodSource("requests")
  @Order(1)
  void eachRequestGetsWhatTheTableSays(List<String> row) throws Exception {
    if (row.get(1).equals("quota")) {
      resetQuota();
    }
    String response =
        row.get(2).equals("provisioner")
            ? provision(row.get(3).split("[ /]", 5))
            : send(row.get(2), row.get(3));

    assertThat(response).startsWith(row.get(4));
    String[] expected = row.get(5).split("[ /]", -1);
    if (expected[0].equals("Block")) {
      assertThat(cluster.claim(expected[1], expected[2]).get().getSpec().getVolumeMode())
          .isEqualTo("Block");
    } else {
      assertThat(response).contains(row.get(5));
    }
  }

  private static String send(String user, String request) throws Exception {
    SecuredCluster.Response response =
        cluster.api.complete(
            user.equals("admin")
                ? InstalledChart.ADMIN_TOKEN
                : TOKENS.computeIfAbsent(user, it -> cluster.chart.token("default", it)),
            request);
    return response.status() + " " + response.body();
  }

  private static String provision(String[] words) throws Exception {
    var request = cluster.request(words[0], words[1], words[2], Integer.parseInt(words[3]));
    String source = words[4];
    if (source.equals("restore-from")) {
      request.putParameters("ashlar.io/restore-from", "offsite");
    } else if (source.startsWith("/volumes")) {
      request
          .getVolumeContentSourceBuilder()
          .getVolumeBuilder()
          .setVolumeId(cluster.api.admin("GET " + source).text("id"));
    } else {
      request
          .getVolumeContentSourceBuilder()
          .getSnapshotBuilder()
          .setSnapshotId(cluster.api.admin("GET " + source).text("id"));
    }
    try {
      return "OK " + cluster.create(request);
    } catch (StatusRuntimeException refused) {
      return refused.getMessage();
    }
  }

  @Test
  void replacementsCannotPileUpInTheTrash() throws Exception {
    String replace = "POST /replacements {'backup':'tight-data','claim':'tight/data'}";
    cluster.awaitState("/operations/" + cluster.api.admin(replace).text("id"), "done");
    assertThat(send("owner", replace)).startsWith("409").contains("trash purge");

    cluster.api.admin("DELETE /trash/tight:data");
    assertThat(send("owner", replace)).startsWith("200");
  }

  /** A smaller claim could bind to a PersistentVolume whose own claim the quota has refused. */
  @Test
  void aBranchThatExceedsTheQuotaLeavesNoUnclaimedPersistentVolume() throws Exception {
    resetQuota();
    cluster.provision("dev", "half-1", "Filesystem", 32);
    cluster.provision("dev", "half-2", "Filesystem", 32);

    assertThat(
            send(
                "owner",
                "POST /branches {'namespace':'dev','claims':['half-1','half-2'],'into':'tight'}"))
        .contains("exceeded quota");
    assertThat(cluster.chart.admin.persistentVolumes().list().getItems())
        .map(it -> it.getSpec().getClaimRef())
        .filteredOn(it -> it.getNamespace().equals("tight") && it.getName().startsWith("half"))
        .hasSize(1);
  }

  @Test
  void theBackupOfARawCloneHasNoFileSystemToDrill() throws Exception {
    String source = cluster.provision("dev", "formatted", "Filesystem", 32);
    cluster.api.cluster.csi().controllerPublishVolume(CsiRequests.publish(source, "node-1"));
    FakeNode node = cluster.api.cluster.node(1);
    node.openCoordinator(source);
    long generation =
        node.volumes()
            .get(GetVolumeRequest.newBuilder().setVolumeId(source).build())
            .getMembership()
            .getGeneration();
    var _ =
        node.volumes()
            .recordFormat(
                RecordFormatRequest.newBuilder()
                    .setVolumeId(source)
                    .setState(FormatState.FORMATTED)
                    .setFsType("ext4")
                    .setGeneration(generation)
                    .build());
    String backup = cluster.backUp("formatted", source);
    var request = cluster.request("dev", "converted", "Block", 32);
    request.getVolumeContentSourceBuilder().getSnapshotBuilder().setSnapshotId(backup);
    String ofRaw = cluster.backUp("converted", cluster.create(request).getVolumeId());

    assertThat(List.of(backup, ofRaw))
        .map(it -> cluster.mover.manifests.get(it).snapshot().format())
        .containsExactly("FORMATTED", "NEVER_FORMATTED");
  }
}
