package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.control.v1.RepositoryKey;
import io.ashlar.controller.csi.CsiRequests;
import io.ashlar.controller.kubernetes.ClusterKeySecret;
import io.ashlar.keys.Keyring;
import io.ashlar.keys.WrappedKey;
import io.ashlar.text.KeyLines;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The keys of an encrypted target, with the cluster key in a real Secret. */
@Tag("server")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TargetKeysTest {
  private static final String TARGET = "/backup-targets/offsite";
  private static final String OTHER_KEY = "A".repeat(43) + "=";

  @TempDir static Path folder;
  private static ClaimCluster cluster;
  private static ClusterKeySecret secret;
  private static String key;

  @BeforeAll
  static void start() throws Exception {
    cluster = new ClaimCluster(folder);
    secret =
        new ClusterKeySecret(
            cluster.chart.admin, "ashlar", cluster.api.admin("GET /cluster-key").text("secret"));
    key = secret.read().orElseThrow().strip();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Returns the target's state and message. */
  private static String sync() throws Exception {
    cluster.api.admin("POST " + TARGET + "/sync");
    await(() -> !cluster.api.admin("GET " + TARGET).text("state").equals("pending"));
    SecuredCluster.Response target = cluster.api.admin("GET " + TARGET);
    return target.text("state") + " " + target.text("message");
  }

  /** Lifts the chart's guard first, as its refusal advises. */
  private static void deleteKey() throws Exception {
    KubernetesClient admin = cluster.chart.admin;
    await(() -> {
      for (String kind : List.of("AshlarVolume", "AshlarBackupTarget")) {
        var records = admin.genericKubernetesResources("ashlar.io/v1alpha1", kind);
        for (var record : records.list().getItems()) {
          records
              .withName(record.getMetadata().getName())
              .patch(
                  PatchContext.of(PatchType.JSON_MERGE),
                  "{\"metadata\":{\"annotations\":{\"ashlar.io/allow-deletion\":\"true\"}}}");
        }
      }
      try {
        admin.secrets().inNamespace("ashlar").withName("ashlar-cluster-key").delete();
        return true;
      } catch (KubernetesClientException refused) {
        // The API server's admission cache lags behind the annotations.
        if (refused.getCode() != 403) {
          throw refused;
        }
        return false;
      }
    });
  }

  private static List<String> reminders() throws Exception {
    return cluster
        .api
        .admin("GET /status")
        .json()
        .path("findings")
        .valueStream()
        .filter(it -> it.path("code").asText().equals("ClusterKeyNotSaved"))
        .map(it -> it.path("severity").asText())
        .toList();
  }

  private static JsonNode missingFrom(String copy) throws Exception {
    return cluster
        .api
        .admin("POST /cluster-key/copies {'proofs':['%s']}".formatted(KeyLines.proof(copy)))
        .json()
        .path("missing");
  }

  @Test
  @Order(1)
  void theReminderLastsUntilACopyIsProvenAndReturnsAfterARotation() throws Exception {
    assertThat(missingFrom(OTHER_KEY)).hasSize(1);
    assertThat(reminders()).containsExactly("info");
    cluster.backUp("first", cluster.provision("default", "data", "Block", 64));
    assertThat(reminders()).containsExactly("warning");
    assertThat(cluster.api.admin("GET /status").text("summary")).doesNotContain("Data is safe");
    assertThat(cluster.api.admin("GET /checklist").body()).contains("need an unsaved key");
    assertThat(missingFrom(key)).isEmpty();
    assertThat(reminders()).isEmpty();

    deleteKey();
    secret.putIfAbsent(OTHER_KEY + "\n" + key);
    assertThat(sync()).startsWith("available");
    assertThat(missingFrom(key)).hasSize(1);
    assertThat(reminders()).containsExactly("warning");
  }

  @Test
  @Order(2)
  void aTargetAdoptsNoOtherRepositoryKey() throws Exception {
    List<RepositoryKey> own = List.copyOf(cluster.mover.keys);
    Keyring keyring = Keyring.ofCluster(key, "test");
    WrappedKey other = keyring.newKey();
    cluster.mover.keys.addFirst(
        RepositoryKey.newBuilder()
            .setId(keyring.unwrap(other).ofRepository().check())
            .setText(other.text())
            .setCheck(other.check())
            .build());
    String replaced = sync();
    cluster.mover.keys.retainAll(own);

    assertThat(replaced).startsWith("unavailable").contains("another key than before");
    assertThat(sync()).startsWith("available");
  }

  @Test
  @Order(3)
  void theClusterKeyIsNotRegeneratedUnderATarget() throws Exception {
    deleteKey();
    assertThat(sync()).contains("is not regenerated, because backup target offsite needs it");
    await(() ->
        cluster.api.admin("GET /status").text("summary").equals("The cluster key is missing."));
    assertThat(cluster.api.admin("GET /status").body()).contains("recovery-kit --restore");
    assertThat(secret.read()).isEmpty();

    secret.putIfAbsent(key);
    assertThat(sync()).startsWith("available");
  }

  @Test
  @Order(4)
  void norUnderTheBackupOfADeletedVolume() throws Exception {
    cluster.mover.keys.clear();
    cluster.api.admin("PUT " + TARGET + " {'url':'file:///plain'}");
    cluster.awaitState(TARGET, "available");
    var request =
        CsiRequests.volumeNamed("secret")
            .putParameters("ashlar.io/replicas", "0")
            .putParameters("ashlar.io/encryption", "true");
    String volume = cluster.create(request).getVolumeId();
    String backup = cluster.backUp("last", volume);
    assertThat(reminders()).isEmpty();
    cluster.api.admin("DELETE /volumes/" + volume);
    cluster.api.admin("DELETE /trash/" + volume + "?snapshots=true");
    await(
        () -> !cluster.chart.admin.raw("/apis/ashlar.io/v1alpha1/ashlarvolumes").contains(volume));
    deleteKey();

    assertThatThrownBy(() -> cluster.create(request))
        .hasMessageContaining("backup " + backup + " needs it");
    assertThat(secret.read()).isEmpty();
  }
}
