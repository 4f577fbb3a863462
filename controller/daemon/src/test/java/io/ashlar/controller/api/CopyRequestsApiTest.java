package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.JobSpec;
import io.ashlar.control.v1.JobStatus.State;
import io.ashlar.controller.FakeMover;
import io.ashlar.controller.TestCluster;
import io.ashlar.controller.api.ApiClient.Answer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests for backups, restores and imports that must not succeed with the wrong data. */
final class CopyRequestsApiTest {
  private static final String VOLUME =
      "'sizeBytes':33554432,'parameters':{'ashlar.io/replicas':'0'";
  private static final String XFS_512 = "XFSB" + "\0".repeat(98) + "\2\0";

  @TempDir static Path folder;
  private static TestCluster cluster;
  private static ApiClient api;

  @BeforeAll
  static void start() throws Exception {
    cluster = new TestCluster(folder, 1, Duration.ofSeconds(20));
    FakeMover mover = cluster.node(1).enableMover();
    mover.outcome = CopyRequestsApiTest::outcome;
    api = new ApiClient(cluster.apiSocket());
    await(() -> ask("PUT", "/backup-targets/t", "{'url':'file:///backup'}").status() == 200);
    await(() -> api.get("/backup-targets/t").text("state").equals("available"));
    for (String name : new String[] {"a", "b", "c", "d"}) {
      ok("/volumes", "{'name':'%s',%s}}".formatted(name, VOLUME));
    }
  }

  @AfterAll
  static void stop() {
    api.close();
    cluster.close();
  }

  private static State outcome(JobSpec job) {
    return job.hasImportImage() || job.getBackup().getDraft().contains("endless")
        ? State.RUNNING
        : State.DONE;
  }

  private static Answer ask(String method, String path, String body) throws Exception {
    return api.ask(method, path, body.replace('\'', '"'));
  }

  private static void ok(String path, String body) throws Exception {
    await(() -> ask("POST", path, body).status() < 400);
  }

  /** Polls by repeating the request, as a client may. */
  private static void backUp(String body) throws Exception {
    await(() -> {
      Answer answer = ask("POST", "/backups", body);
      return answer.status() == 200
          && answer.body().findValuesAsText("state").stream().allMatch("ready"::equals);
    });
  }

  private static Answer upload(String volume, String query, String head) throws Exception {
    return api.ask(
        "PUT", "/imports/" + volume + "/data/0" + query, head + "\0".repeat(4096 - head.length()));
  }

  @Test
  void aFinishedGroupGetsNoNewMember() throws Exception {
    backUp("{'name':'g','target':'t','volumes':['a','b']}");
    assertThat(
            ask("POST", "/backups", "{'name':'g','target':'t','volumes':['a','c']}").text("detail"))
        .contains("another set of volumes");
  }

  @Test
  void aStandbyIsNotReturnedAsARestore() throws Exception {
    backUp("{'name':'one','target':'t','volumes':['b']}");
    await(() -> api.get("/backups/one").status() == 200);
    ok("/restores", "{'name':'standby','backup':'one','standby':true}");
    assertThat(ask("POST", "/restores", "{'name':'standby','backup':'one'}").text("detail"))
        .contains("is a standby");
  }

  @Test
  void aFullBackupDoesNotJoinAnIncrementalOne() throws Exception {
    ok("/backups", "{'name':'endless','target':'t','volumes':['d']}");
    assertThat(
            ask("POST", "/backups", "{'name':'endless','target':'t','volumes':['d'],'full':true}")
                .text("detail"))
        .contains("not requested as a full one");
  }

  @Test
  void containersAreRefusedUnlessVerbatim() throws Exception {
    ok("/imports", "{'name':'zip','token':'1',%s}}".formatted(VOLUME));
    Answer refused = upload("zip", "", "PK\3\4");
    assertThat(refused.status()).isEqualTo(400);
    assertThat(refused.text("detail")).contains("unzip FILE", "verbatim=true");
    // The fake mover accepts no data, so a chunk that passes waits for the node.
    assertThat(upload("zip", "?verbatim=true", "PK\3\4").text("code")).isEqualTo("in-progress");
  }

  @Test
  void theFirstChunkSetsTheSectorSize() throws Exception {
    ok(
        "/imports",
        "{'name':'xfs','token':'2','fileSystem':'xfs','sizeBytes':536870912,'parameters':{'ashlar.io/replicas':'0'}}");
    assertThat(upload("xfs", "", XFS_512).status()).isNotEqualTo(400);
    await(() -> api.get("/volumes/xfs").body().toString().contains("sector-size\":\"512\""));
  }

  @Test
  void aConflictingSectorSizeIsRefused() throws Exception {
    ok(
        "/imports",
        "{'name':'big','token':'3',%s,'ashlar.io/sector-size':'4096'}}".formatted(VOLUME));
    Answer refused = upload("big", "", XFS_512);
    assertThat(refused.status()).isEqualTo(400);
    assertThat(refused.text("detail")).contains("XFS with 512-byte sectors");
  }
}
