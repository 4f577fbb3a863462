package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.controller.kubernetes.WatchedResources;
import io.ashlar.controller.kubernetes.declared.OperationSpec;
import io.ashlar.controller.metadata.kubernetes.CrdInstaller;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The generated definitions, the chart's rights and a controller, on a real API server. */
@Tag("server")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DeclaredResourcesTest {
  private static final Map<String, KubernetesClient> USERS = new HashMap<>();

  @TempDir static Path folder;
  private static ClaimCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new ClaimCluster(folder);
    cluster.chart.admin.storage().v1().storageClasses().withName("ashlar").delete();
    create(
        "default",
        "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: ashlar},"
            + " provisioner: csi.ashlar.io, parameters: {ashlar.io/replicas: '0'}}");
    for (String namespace : List.of("prod", "dev")) {
      create("default", "{apiVersion: v1, kind: Namespace, metadata: {name: %s}}", namespace);
    }
    for (String user : List.of("owner", "manager", "local", "viewer", "admin")) {
      create("default", "{apiVersion: v1, kind: ServiceAccount, metadata: {name: %s}}", user);
      bind(user, "prod", "ClusterRole", "ashlar-resources-edit");
      USERS.put(user, cluster.chart.clientOf("default", user));
    }
    grant("owner", "prod", "'*'", "'*'");
    grant("owner", "dev", "'*'", "'*'");
    grant("local", "prod", "'*'", "'*'");
    grant("manager", "prod", "persistentvolumeclaims", "list, create, update");
    grant("manager", "dev", "'*'", "'*'");
    grant("viewer", "prod", "persistentvolumeclaims", "list");
    create(
        "default",
        "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name:"
            + " admins}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name:"
            + " ashlar-admin}, subjects: [{kind: ServiceAccount, name: admin, namespace:"
            + " default}]}");
    String data = cluster.provision("prod", "data", "Filesystem", 64);
    cluster.backUp("monday", data);
    cluster.api.admin("POST /snapshots {'name':'good','volume':'%s'}".formatted(data));
    cluster.delete("prod", "old", cluster.provision("prod", "old", "Filesystem", 64));
    long enforced =
        new WatchedResources(cluster.chart.controller)
            .enforcedSinceMillis("ashlar-operations")
            .orElseThrow();
    await(() -> System.currentTimeMillis() > enforced + 6000);
    await(() ->
        cluster
            .chart
            .admin
            .raw("/apis/ashlar.io/v1alpha1/ashlarclusters")
            .contains("operation-horizon"));
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private static void create(String namespace, String yaml, Object... arguments) {
    cluster.chart.create(namespace, "---\n" + yaml.formatted(arguments));
  }

  private static void grant(String user, String namespace, String resources, String verbs) {
    create(
        namespace,
        "{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: %s}, rules:"
            + " [{apiGroups: [''], resources: [%s], verbs: [%s]}]}",
        user,
        resources,
        verbs);
    bind(user, namespace, "Role", user);
  }

  private static void bind(String user, String namespace, String kind, String role) {
    create(
        namespace,
        "{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: %1$s-%3$s},"
            + " roleRef: {apiGroup: rbac.authorization.k8s.io, kind: %2$s, name: %3$s}, subjects:"
            + " [{kind: ServiceAccount, name: %1$s, namespace: default}]}",
        user,
        kind,
        role);
  }

  private static Resource<HasMetadata> resource(
      KubernetesClient client, String kind, String name, String spec) {
    return client.resource(
        "apiVersion: ashlar.io/v1alpha1\nkind: %s\nmetadata: {name: %s, namespace: prod}\nspec: {%s}"
            .formatted(kind, name, spec));
  }

  private static String now(String verb) {
    return "requestedAt: '%s', %s".formatted(Instant.now(), verb);
  }

  private static Resource<HasMetadata> operation(String user, String name, String spec) {
    return resource(USERS.get(user), "AshlarOperation", name, spec);
  }

  private static JsonNode awaitCondition(
      Resource<HasMetadata> resource, String condition, String status) throws Exception {
    await(() -> {
      Thread.sleep(200);
      return statusOf(resource)
          .path("conditions")
          .valueStream()
          .anyMatch(it ->
              it.path("type").asText().equals(condition)
                  && it.path("status").asText().equals(status));
    });
    return statusOf(resource);
  }

  private static JsonNode statusOf(Resource<HasMetadata> resource) {
    return cluster
        .chart
        .admin
        .getKubernetesSerialization()
        .convertValue(resource.get(), JsonNode.class)
        .path("status");
  }

  private static JsonNode run(String name, String spec) throws Exception {
    Resource<HasMetadata> operation = operation("owner", name, spec);
    operation.create();
    JsonNode status = awaitCondition(operation, "Finished", "True");
    assertThat(status.path("phase").asText()).as("%s", status).isEqualTo("Succeeded");
    return status;
  }

  /** The API's request is invalid, so that it changes nothing once it is authorized. */
  @Order(1) // or the API would resume another test's branch
  @ParameterizedTest
  @CsvSource({
    "admin, true, true",
    "owner, true, true",
    "manager, true, false",
    "local, true, false",
    "viewer, false, false"
  })
  void admissionAsksForTheRightsThatTheApiAsksFor(String user, boolean rewinds, boolean branches)
      throws Exception {
    assertAgreed(
        user,
        rewinds,
        "rewind: {claims: [data], to: none}",
        "POST /volumes/prod:data/rewind {'to':'none'}");
    assertAgreed(
        user,
        branches,
        "branch: {into: dev}",
        "POST /branches {'namespace':'prod','into':'dev','at':'none'}");
  }

  private static void assertAgreed(String user, boolean allowed, String verb, String request)
      throws Exception {
    assertThat(cluster.api.complete(cluster.chart.token("default", user), request).status())
        .isEqualTo(allowed ? 400 : 403);
    Throwable refusal = catchThrowable(() -> operation(user, "trial", now(verb)).dryRun().create());
    if (allowed) {
      assertThat(refusal).isNull();
    } else {
      assertThat(refusal).hasMessageContaining("has neither the admin role nor the right to");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          AshlarOperation      | branch: {into: dev}                                    | requestedAt must be the present time
          AshlarOperation      | requestedAt: today, branch: {into: dev}                | requestedAt must be the present time
          AshlarOperation      | NOW                                                    | exactly one of
          AshlarOperation      | NOW, branch: {into: a}, rewind: {claims: [a], to: b}   | exactly one of
          AshlarOperation      | NOW, rewind: {to: b}                                   | either claims or a selector
          AshlarOperation      | NOW, replace: {claim: a}                               | either backup or trashed
          AshlarOperation      | NOW, restore: {claim: dev/a, backup: b}                | spec.restore.claim
          AshlarOperation      | NOW, restore: {claim: a, trashed: b, storageClass: c}  | applies only to a backup
          AshlarClaimSchedule  | cron: daily                                            | cron must be five fields
          AshlarClaimSchedule  | cron: '@daily', target: a, skipUnchanged: true         | applies only to snapshots
          AshlarSchedulePolicy | namespaces: [a], minInterval: soon                     | such as 15m
          """)
  void aMistakeIsRefusedWithItsReason(String kind, String spec, String message) {
    String text = spec.replace("NOW", "requestedAt: '2026-03-01T14:30:00Z'");
    assertThatThrownBy(() -> resource(cluster.chart.admin, kind, "wrong", text).create())
        .hasMessageContaining(message);
  }

  @Test
  void aRewindThatIsAppliedAgainOrRecreatedDoesNotRunAgain() throws Exception {
    String spec = now("rewind: {claims: [data], to: good}");
    JsonNode first = run("undo", spec);
    assertThat(first.path("undo").asText()).startsWith("ashlar volume rewind prod/data --to ");
    String rewind = cluster.api.admin("GET /volumes/prod:data/rewind").body();
    operation("owner", "undo", spec).forceConflicts().serverSideApply();
    assertThatThrownBy(() ->
            operation("owner", "undo", spec.replace("good", "other"))
                .forceConflicts()
                .serverSideApply())
        .hasMessageContaining("an operation cannot be changed");
    operation("owner", "undo", spec).delete();
    assertThat(run("undo", spec).path("operation")).isEqualTo(first.path("operation"));
    assertThat(cluster.api.admin("GET /volumes/prod:data/rewind").body()).isEqualTo(rewind);
  }

  @Test
  void restoresAndBranchesCreateClaims() throws Exception {
    var _ = run("branch", now("branch: {into: dev, claims: [data], expiresIn: 1h}"));
    assertThat(cluster.claim("dev", "data").get().getMetadata().getAnnotations())
        .containsKey("ashlar.io/expires");
    var _ = run("backup", now("restore: {claim: copy, backup: monday}"));
    assertThat(cluster.claim("prod", "copy").get()).isNotNull();
    var _ = run("trash", now("restore: {claim: old, trashed: old}"));
    assertThat(cluster.claim("prod", "old").get()).isNotNull();
  }

  @Test
  void aScheduleNeedsAPolicyForItsTargetAndBelongsToItsResource() throws Exception {
    Resource<HasMetadata> schedule =
        resource(
            USERS.get("owner"),
            "AshlarClaimSchedule",
            "nightly",
            "cron: '@daily', target: offsite");
    schedule.create();
    assertThat(awaitCondition(schedule, "Ready", "False").path("message").asText())
        .contains("may not use target 'offsite'");
    String policy =
        "apiVersion: ashlar.io/v1alpha1\nkind: AshlarSchedulePolicy\nmetadata: {name: teams}\n"
            + "spec: {namespaces: [prod], targets: [offsite]}";
    assertThatThrownBy(() -> USERS.get("owner").resource(policy).create())
        .hasMessageContaining("forbidden");
    cluster.chart.admin.resource(policy).create();
    String path =
        "/schedules/" + awaitCondition(schedule, "Ready", "True").path("schedule").asText();
    assertThat(cluster.api.admin("GET " + path).body()).contains("\"namespace\":\"prod\"");
    for (String change :
        List.of("DELETE " + path, "PUT " + path + " {'cron':'@daily','volumes':['*']}")) {
      assertThat(cluster.api.send(SecuredCluster.User.ADMIN, change).body())
          .contains("follows a resource");
    }
    schedule.delete();
    await(() -> cluster.api.send(SecuredCluster.User.ADMIN, "GET " + path).status() == 404);
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void anOperationThatNoPolicyHasCheckedDoesNotRun() throws Exception {
    var bindings =
        cluster.chart.admin.admissionRegistration().v1().validatingAdmissionPolicyBindings();
    bindings.withName("ashlar-operations").delete();
    Resource<HasMetadata> operation =
        operation("viewer", "unchecked", now("rewind: {claims: [data], to: good}"));
    await(() -> catchThrowable(operation::create) == null);
    assertThat(awaitCondition(operation, "Succeeded", "False").path("message").asText())
        .contains("rights were not checked");
  }

  /** As after an upgrade with Helm. */
  @Test
  @Order(Integer.MAX_VALUE)
  void aMissingDefinitionIsToleratedAndThenInstalled() throws Exception {
    var definition =
        cluster
            .chart
            .admin
            .apiextensions()
            .v1()
            .customResourceDefinitions()
            .withName("ashlaroperations.ashlar.io");
    definition.patch(
        PatchContext.of(PatchType.JSON_MERGE),
        "{\"metadata\":{\"annotations\":{\"ashlar.io/allow-deletion\":\"true\"}}}");
    definition.delete();
    await(() -> definition.get() == null);
    try (WatchedResources resources = new WatchedResources(cluster.chart.controller)) {
      assertThat(resources.list(OperationSpec.KIND)).isEmpty();
      CrdInstaller.upgrade(cluster.chart.controller, List.of(OperationSpec.KIND.plural()));
      await(() -> resources.list(OperationSpec.KIND).isPresent());
    }
  }
}
