package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.backup.Manifest;
import io.ashlar.control.v1.JobSpec;
import io.ashlar.control.v1.JobStatus.State;
import io.ashlar.controller.FakeMover;
import io.ashlar.controller.FakeNode;
import io.ashlar.controller.TestCluster;
import io.ashlar.controller.api.http.AuditLog;
import io.ashlar.controller.csi.CsiRequests;
import io.ashlar.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * The controller's side of backups, with a fake data mover. Every response is checked against the
 * OpenAPI document.
 */
final class BackupApiTest {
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
    return api.ask(method, path, body.replace('\'', '"'));
  }

  private static JsonNode ok(String method, String path, String body) throws Exception {
    AtomicReference<ApiClient.Answer> last = new AtomicReference<>();
    await(() -> {
      last.set(ask(method, path, body));
      return last.get().status() < 400
          || !last.get().text("code").matches("in-progress|unreachable");
    });
    assertThat(last.get().status()).as("%s", last).isLessThan(400);
    return last.get().body();
  }

  private static void awaitField(String path, String field, String value) throws Exception {
    await(() -> api.get(path).text(field).equals(value));
  }

  private static void volume(String name) throws Exception {
    ok(
        "POST",
        "/volumes",
        "{'name':'%s','sizeBytes':33554432,'parameters':{'ashlar.io/replicas':'0'}}"
            .formatted(name));
  }

  private static String backUp(String name, String volume) throws Exception {
    ok("POST", "/backups", "{'name':'%s','target':'nfs','volumes':['%s']}".formatted(name, volume));
    awaitField("/backups/" + name, "state", "ready");
    return api.get("/backups/" + name).text("id");
  }

  private static void publish(String volume) throws Exception {
    var _ =
        cluster
            .csi()
            .controllerPublishVolume(
                CsiRequests.publish(api.get("/volumes/" + volume).text("id"), "node-1"));
  }

  private static List<String> snapshots(String volume) throws Exception {
    return api.get("/snapshots?volume=" + volume).body().findValuesAsText("name");
  }

  @Test
  void aRestoreResumesAndHoldsItsBackupAndCannotBeUsedMeanwhile() throws Exception {
    volume("a");
    String backup = backUp("a1", "a");
    AtomicInteger polls = new AtomicInteger();
    mover.outcome =
        job -> job.hasRestore() && polls.incrementAndGet() > 0 ? State.RUNNING : State.DONE;
    ok("POST", "/restores", "{'name':'a-copy','backup':'a1'}");
    await(() -> polls.get() > 3);
    ok("DELETE", "/backups/a1", "");
    mover.loseJobs();
    await(() -> mover.started.getLast().getRestore().getNextSection() == 3);
    assertThatThrownBy(() -> publish("a-copy")).hasMessageContaining("incomplete");
    assertThat(ask("POST", "/volumes", "{'name':'clone','fromVolume':'a-copy'}").text("detail"))
        .contains("incomplete");
    assertThat(ask("POST", "/restores/a-copy/promote", "{'force':true}").text("detail"))
        .contains("incomplete");
    // The request of 'volume unmount'.
    assertThat(ask("DELETE", "/volumes/a-copy/attachments/node-1?force=true", "").text("detail"))
        .contains("incomplete");
    assertThat(mover.manifests).containsKey(backup);

    letJobsSucceed();
    awaitField("/restores/a-copy", "state", "done");
    publish("a-copy");
    await(() -> !mover.manifests.containsKey(backup) && snapshots("a").isEmpty());
  }

  @Test
  void aRestoreThatDoesNotFitIsStoppedAndNotStartedAgain() throws Exception {
    volume("large");
    backUp("large1", "large");
    mover.outcome = job -> job.hasRestore() ? State.RUNNING : State.DONE;
    mover.totalBytes = FakeNode.POOL_BYTES;
    try {
      ok("POST", "/restores", "{'name':'large-copy','backup':'large1'}");
      await(() -> api.get("/restores/large-copy").text("message").contains("not enough space"));
      await(() -> api.get("/status").body().findValuesAsText("code").contains("RestoreFailed"));
      String id = api.get("/volumes/large-copy").text("id");
      assertThat(mover.started.stream().map(job -> job.getId()).distinct())
          .filteredOn(job -> job.startsWith(id))
          .hasSize(1);
      ok("DELETE", "/volumes/large-copy", "");
    } finally {
      mover.totalBytes = 1;
    }
  }

  @Test
  void promotionAppliesABackupThatWasNotListedYet() throws Exception {
    volume("b");
    String first = backUp("b1", "b");
    ok("POST", "/restores", "{'name':'b-standby','backup':'b1','standby':true}");
    awaitField("/restores/b-standby", "applied", first);
    String foreign = "bak-00000000000000000000-00000001";
    mover.manifests.put(
        foreign,
        Manifest.parse(mover.manifests.get(first).toJson().replace(first, foreign))
            .with(new Manifest.Point(99, 1, 0, 64 << 20, 64 << 20, "FORMATTED", "ext4")));
    ok("POST", "/restores/b-standby/promote", "{}");
    awaitField("/restores/b-standby", "state", "done");
    assertThat(api.get("/restores/b-standby").text("applied")).isEqualTo(foreign);
    assertThat(mover.started.getLast().getRestore().getApplied()).isEqualTo(first);
    assertThat(api.get("/volumes/b-standby").body().path("sizeBytes").asLong()).isEqualTo(64 << 20);
  }

  @Test
  void theChecklistCountsOnlyUndamagedBackups() throws Exception {
    volume("listed");
    assertThat(withoutBackup()).contains("listed");
    backUp("listed1", "listed");
    await(() -> !withoutBackup().contains("listed"));
    mover.outcome = job -> job.hasVerify() ? State.DAMAGED : State.DONE;
    ok("POST", "/backups/listed1/verify", "");
    await(() -> withoutBackup().contains("listed"));
  }

  private List<String> withoutBackup() throws Exception {
    return api.get("/checklist").body().at("/items/0/volumes").findValuesAsText("name");
  }

  @Test
  void afterDamageTheNextBackupIsFull() throws Exception {
    volume("c");
    String first = backUp("c1", "c");
    backUp("c2", "c");
    assertThat(mover.started.getLast().getBackup().getParent()).contains(first);
    mover.outcome = job -> job.hasVerify() ? State.DAMAGED : State.DONE;
    ok("POST", "/backups/c1/verify", "");
    awaitField("/backups/c1", "verification", "damaged");
    assertThat(api.get("/status").body().findValuesAsText("code")).contains("BackupFailed");
    backUp("c3", "c");
    assertThat(mover.started.getLast().getBackup().getParent()).isEmpty();
  }

  @Test
  void damageThatARestoreFindsIsNotInherited() throws Exception {
    volume("e");
    backUp("e1", "e");
    mover.outcome = job -> job.hasBackup() ? State.DONE : State.DAMAGED;
    ok("POST", "/restores", "{'name':'e-copy','backup':'e1'}");
    awaitField("/backups/e1", "verification", "damaged");
    assertThat(ask("DELETE", "/volumes/e-copy", "").status()).isNotEqualTo(404);
    awaitField("/volumes/e-copy", "code", "not-found");
    backUp("e2", "e");
    assertThat(mover.started)
        .filteredOn(JobSpec::hasBackup)
        .last()
        .matches(job -> job.getBackup().getParent().isEmpty());
  }

  @Test
  void aUsersSnapshotNamedAfterATimestampIsKept() throws Exception {
    String name = "backup-1767225600000000";
    volume("f");
    ok("POST", "/snapshots", "{'name':'%s','volume':'f'}".formatted(name));
    backUp("f1", "f");
    ok("DELETE", "/backups/f1", "");
    await(() -> snapshots("f").stream().allMatch(name::equals));
    assertThat(snapshots("f")).containsExactly(name);
  }

  @Test
  void aSnapshotScheduleExpiresOnlyItsOwn() throws Exception {
    volume("d");
    ok("POST", "/snapshots", "{'name':'often-manual','volume':'d'}");
    ok("PUT", "/schedules/often", "{'cron':'@every 1s','volumes':['d'],'keep':1}");
    await(() -> snapshots("d").size() > 1);
    String first = snapshots("d").get(1);
    await(() -> !snapshots("d").contains(first));
    assertThat(snapshots("d")).hasSizeGreaterThan(1).contains("often-manual");
    ok("DELETE", "/schedules/often", "");
  }

  @Test
  void whatAScheduleTookOfADeletedVolumeExpiresOnlyIfAsked() throws Exception {
    volume("g");
    ok("PATCH", "/volumes/g", "{'parameters':{'ashlar.io/keep-deleted':'0'}}");
    String spec = "{'cron':'@every 1s','volumes':['g*'],'keep':1,'keepDaily':2%s}";
    ok("PUT", "/schedules/local", spec.formatted(""));
    ok("PUT", "/schedules/remote", spec.formatted(",'target':'nfs'"));
    String id = api.get("/volumes/g").text("id");
    await(
        () -> backupsOf(id) > 0 && snapshots("g").stream().anyMatch(it -> it.startsWith("local-")));
    ok("DELETE", "/volumes/g", "");

    JsonNode saved =
        ok("PUT", "/schedules/remote", spec.formatted(",'target':'nfs','expireDeleted':'1ms'"));
    assertThat(saved.path("spec").path("keepDaily").asInt()).isEqualTo(2);
    await(() -> backupsOf(id) == 0);
    assertThat(api.get("/snapshots").body().toString()).contains("local-");

    ok("PUT", "/schedules/local", spec.formatted(",'expireDeleted':'1ms'"));
    await(() -> !api.get("/snapshots").body().toString().contains("local-"));
    ok("DELETE", "/schedules/local", "");
    ok("DELETE", "/schedules/remote", "");
  }

  private static long backupsOf(String volumeId) {
    return mover.manifests.values().stream()
        .filter(it -> it.volume().id().equals(volumeId))
        .count();
  }

  @Test
  void aDetachedVolumeGetsOneSnapshotUntilItIsUsedAgain() throws Exception {
    volume("h");
    ok(
        "PUT",
        "/schedules/idle",
        "{'cron':'@every 1s','volumes':['h'],'keep':9,'skipUnchanged':true}");
    Set<String> runs = new HashSet<>();
    await(() -> runs.add(api.get("/schedules/idle").text("lastRunAt")) && runs.size() > 4);
    assertThat(snapshots("h")).hasSize(1);

    publish("h");
    cluster.node(1).openCoordinator(api.get("/volumes/h").text("id"));
    await(() -> snapshots("h").size() > 1);
    ok("DELETE", "/schedules/idle", "");
  }

  @Test
  void anAttachedVolumeIsSkippedUntilItIsWritten() throws Exception {
    volume("quiet");
    publish("quiet");
    cluster.node(1).openCoordinator(api.get("/volumes/quiet").text("id"));
    cluster.node(1).lastVersion = 1;
    ok(
        "PUT",
        "/schedules/quiet",
        "{'cron':'@every 1s','volumes':['quiet'],'keep':9,'skipUnchanged':true}");
    Set<String> runs = new HashSet<>();
    await(() -> runs.add(api.get("/schedules/quiet").text("lastRunAt")) && runs.size() > 3);
    assertThat(snapshots("quiet")).hasSize(1);

    cluster.node(1).lastVersion = 0;
    await(() -> snapshots("quiet").size() > 1);
    ok("DELETE", "/schedules/quiet", "");
  }

  @Test
  void liftingNamespaceIsolationIsAudited() throws Exception {
    ok("PUT", "/backup-targets/nfs", "{'url':'file:///backup','allowCrossNamespaceRestore':true}");
    awaitField("/backup-targets/nfs", "state", "available");
    assertThat(api.get("/events").body().findValuesAsText("message"))
        .contains(
            "Saved backup target nfs at file:///backup, allowing restores across namespaces.");
  }

  @Test
  void theAuditLogSaysWhereATargetPointsAndWhichSecretItNames() throws Exception {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    ch.qos.logback.classic.Logger log =
        (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(AuditLog.class);
    ch.qos.logback.classic.Level level = log.getLevel();
    log.setLevel(ch.qos.logback.classic.Level.INFO);
    lines.start();
    log.addAppender(lines);
    try {
      ok(
          "PUT",
          "/backup-targets/s3",
          "{'url':'s3://bucket/a','endpoint':'https://s3.invalid:9000','secret':'keys','ca':'PEM'}");
      Eventually.await(() ->
          api.get("/events")
              .body()
              .findValuesAsText("message")
              .contains(
                  "Saved backup target s3 at s3://bucket/a on https://s3.invalid:9000, with"
                      + " Secret keys."));
    } finally {
      log.detachAppender(lines);
      log.setLevel(level);
    }
    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .anySatisfy(line ->
            assertThat(line)
                .contains(
                    "\"url\":\"s3://bucket/a\"",
                    "\"endpoint\":\"https://s3.invalid:9000\"",
                    "\"secret\":\"keys\"")
                .doesNotContain("PEM"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          /backup-targets/x | {'url':'file:///a/../etc'}                          | invalid url
          /backup-targets/x | {'url':'file:///a','rate':'fast'}                   | fast
          /backup-targets/x | {'url':'s3://bucket','secret':'s'}                  | needs an endpoint
          /backup-targets/X | {'url':'file:///a'}                                 | lowercase
          /schedules/x      | {'cron':'0 25 * * *','volumes':['*']}               | not within 0-23
          /schedules/x      | {'cron':'@daily'}                                   | select either
          /schedules/x      | {'cron':'@daily','volumes':['typo']}                | no such volume
          /schedules/x      | {'cron':'@daily','volumes':['*'],'keep':0}          | keep must be
          /schedules/x      | {'cron':'@daily','volumes':['*'],'keepDaily':-1}    | not be negative
          /schedules/x      | {'cron':'@daily','volumes':['*'],'expireDeleted':'soon'} | not a time
          /schedules/x      | {'cron':'@daily','volumes':['*'],'group':true,'skipUnchanged':true} | applies only
          /schedules/x      | {'cron':'@daily','namespace':'shop'}                | without Kubernetes
          /schedules/x      | {'cron':'@daily','volumes':['*'],'target':'absent'} | does not exist
          """)
  void badInputIsExplained(String path, String body, String message) throws Exception {
    assertThat(ask("PUT", path, body).text("detail")).contains(message);
  }

  @Test
  void aRepeatThatCopiesNothingIsNoEvent() throws Exception {
    volume("repeated");
    for (int round = 0; round < 2; round++) {
      backUp("once", "repeated");
      ok("POST", "/restores", "{'name':'once-copy','backup':'once'}");
      awaitField("/restores/once-copy", "state", "done");
    }
    assertThat(api.get("/events").body().toString())
        .containsOnlyOnce("Started backup once")
        .containsOnlyOnce("Started a restore of backup once");
  }
}
