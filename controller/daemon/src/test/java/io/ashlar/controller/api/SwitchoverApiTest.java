package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.control.v1.JobSpec;
import io.ashlar.control.v1.JobStatus.State;
import io.ashlar.control.v1.RestoreJob;
import io.ashlar.controller.FakeMover;
import io.ashlar.controller.TestCluster;
import io.ashlar.controller.csi.CsiRequests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The decisions of a switchover, with a fake data mover. One cluster plays both sites. */
final class SwitchoverApiTest {
  @TempDir static Path folder;
  private static TestCluster cluster;
  private static FakeMover mover;
  private static ApiClient api;

  @BeforeAll
  static void start() throws Exception {
    cluster = new TestCluster(folder, 1, Duration.ofSeconds(20));
    mover = cluster.node(1).enableMover();
    api = new ApiClient(cluster.apiSocket());
    ok("PUT", "/backup-targets/nfs", "{'url':'file:///backup'}");
    awaitField("/backup-targets/nfs", "state", "available");
  }

  @AfterAll
  static void stop() {
    api.close();
    cluster.close();
  }

  @BeforeEach
  void letJobsSucceed() {
    mover.outcome = _ -> State.DONE;
  }

  private static ApiClient.Answer ask(String method, String path, String body) throws Exception {
    AtomicReference<ApiClient.Answer> last = new AtomicReference<>();
    await(() -> {
      last.set(api.ask(method, path, body.replace('\'', '"')));
      return last.get().status() < 400
          || !last.get().text("code").matches("in-progress|unreachable");
    });
    return last.get();
  }

  private static void ok(String method, String path, String body) throws Exception {
    ApiClient.Answer answer = ask(method, path, body);
    assertThat(answer.status()).as("%s", answer).isLessThan(400);
  }

  private static void awaitField(String path, String field, String value) throws Exception {
    try {
      await(() -> api.get(path).text(field).equals(value));
    } catch (AssertionError timeout) {
      throw new AssertionError(
          "%s\n%s".formatted(api.get("/restores").body(), api.get("/backups").body()), timeout);
    }
  }

  private static void awaitState(String volume, String state) throws Exception {
    awaitField("/restores/" + volume, "state", state);
  }

  private static void backedUp(String volume) throws Exception {
    ok(
        "POST",
        "/volumes",
        "{'name':'%s','sizeBytes':33554432,'parameters':{'ashlar.io/replicas':'0'}}"
            .formatted(volume));
    ok("POST", "/backups", "{'name':'%1$s','target':'nfs','volumes':['%1$s']}".formatted(volume));
    awaitField("/backups/" + volume, "state", "ready");
  }

  private static void standbyOf(String volume) throws Exception {
    ok(
        "POST",
        "/restores",
        "{'name':'%1$s-standby','backup':'%1$s','standby':true}".formatted(volume));
  }

  private static void demote(String volume) throws Exception {
    ok("POST", "/demotions", "{'volumes':['%s']}".formatted(volume));
    awaitState(volume, "demoted");
  }

  private static ApiClient.Answer takeOver(String volume) throws Exception {
    return ask("POST", "/restores/" + volume + "/promote", "{'switchover':true}");
  }

  private static void publish(String volume) throws Exception {
    var _ =
        cluster
            .csi()
            .controllerPublishVolume(
                CsiRequests.publish(api.get("/volumes/" + volume).text("id"), "node-1"));
  }

  private static List<RestoreJob> restoresOf(String volume) throws Exception {
    String id = api.get("/volumes/" + volume).text("id");
    return mover.started.stream()
        .map(JobSpec::getRestore)
        .filter(it -> it.getVolume().getVolumeId().equals(id))
        .toList();
  }

  @Test
  void aGroupSwitchesTogetherAndReturnsFromItsBaseline() throws Exception {
    backedUp("data");
    backedUp("wal");
    standbyOf("data");
    assertThat(takeOver("data-standby").text("detail")).contains("is not demoted");
    ok("POST", "/demotions", "{'volumes':['data','wal']}");
    awaitState("data", "demoted");
    awaitState("wal", "demoted");
    assertThatThrownBy(() -> publish("data")).hasMessageContaining("it is demoted");
    assertThat(
            ask("POST", "/backups", "{'name':'x','target':'nfs','volumes':['wal']}").text("detail"))
        .contains("it is demoted");
    assertThat(ask("POST", "/restores/wal/promote", "{}").text("detail")).contains("--cancel");
    assertThat(takeOver("data-standby").text("detail")).contains("wal", "0 standbys");

    standbyOf("wal");
    assertThat(takeOver("data-standby").status()).isEqualTo(200);
    awaitState("data-standby", "done");
    awaitState("wal-standby", "done");
    awaitState("data", "standby");
    awaitState("wal", "standby");
    String baseline = api.get("/restores/data").text("applied");
    assertThat(restoresOf("data")).isEmpty();
    assertThat(takeOver("data").text("detail")).contains("is not demoted");
    assertThat(ask("POST", "/restores/data/cancel-demotion", "").text("detail"))
        .contains("standby of another volume");

    ok("POST", "/demotions", "{'volumes':['data-standby','wal-standby']}");
    awaitState("wal-standby", "demoted");
    assertThat(takeOver("wal").status()).isEqualTo(200);
    awaitState("data", "done");
    assertThat(restoresOf("data")).extracting(RestoreJob::getApplied).containsExactly(baseline);
    publish("data");
    awaitState("data-standby", "standby");
  }

  @Test
  void aCancelledDemotionNoLongerLetsTheStandbyTakeOver() throws Exception {
    backedUp("undone");
    standbyOf("undone");
    demote("undone");
    assertThat(api.get("/status").body().findValuesAsText("code")).contains("VolumeDemoted");
    ok("POST", "/restores/undone/cancel-demotion", "");
    awaitState("undone", "done");
    publish("undone");
    assertThat(takeOver("undone-standby").text("detail")).contains("is not demoted");
    assertThat(ask("POST", "/demotions", "{'volumes':['undone']}").text("detail"))
        .contains("is in use");
  }

  @Test
  void aFailedFinalBackupIsRepeatedWithTheCommand() throws Exception {
    backedUp("retried");
    mover.outcome = job -> job.hasBackup() ? State.RUNNING : State.DONE;
    ok("POST", "/demotions", "{'volumes':['retried']}");
    ok("POST", "/demotions", "{'volumes':['retried']}");
    List<JsonNode> finals =
        api.get("/backups?volume=retried")
            .body()
            .path("items")
            .valueStream()
            .filter(it -> it.path("finalBackup").asBoolean())
            .toList();
    assertThat(finals).hasSize(1);
    ok("DELETE", "/backups/" + finals.getFirst().path("id").asText(), "");
    letJobsSucceed();
    demote("retried");
  }

  @Test
  void aDemotionCannotBeCancelledOnceAStandbyIsPromoted() throws Exception {
    backedUp("late");
    standbyOf("late");
    demote("late");
    mover.outcome = job -> job.hasBackup() ? State.RUNNING : State.DONE;
    assertThat(takeOver("late-standby").status()).isEqualTo(200);
    awaitState("late-standby", "done");

    assertThat(ask("POST", "/restores/late/cancel-demotion", "").text("detail"))
        .contains("a standby has taken over");
    assertThatThrownBy(() -> publish("late")).hasMessageContaining("it is demoted");
    letJobsSucceed();
    awaitState("late", "standby");
  }

  @Test
  void aStandbyCannotTakeOverWhileTheCancellingBackupRuns() throws Exception {
    backedUp("early");
    standbyOf("early");
    demote("early");
    mover.outcome = job -> job.hasBackup() ? State.RUNNING : State.DONE;
    ok("POST", "/restores/early/cancel-demotion", "");

    assertThat(takeOver("early-standby").status()).isEqualTo(200);
    await(() -> api.get("/restores/early-standby").text("message").contains("was cancelled"));
    letJobsSucceed();
    awaitState("early", "done");
    awaitState("early-standby", "standby");
  }
}
