package io.ashlar.sanity.backup;

import static io.ashlar.sanity.cluster.Report.say;
import static io.ashlar.sanity.fixture.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.sanity.cluster.CsiVolume;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Daemons and the S3 server are killed in the middle of throttled transfers. */
final class BackupFaultsTest extends BlockScenario {
  private static final String SOME = "[1-9].*";

  @Test
  void backupRestoreAndPruningSurviveKills() throws Exception {
    CsiVolume volume = volume("data", 1100);
    scribble(volume, 1016, 48); // across two sections
    site.target("kills", "--rate 1M");
    site.ashlar("backup create first --volume data --target kills --no-wait");
    site.awaitField("/backups/first", "doneBytes", SOME);
    site.target("kills", "--rate 4M");
    killNodeAndController("/backups/first");
    interruptS3("/backups/first");
    site.awaitField("/backups/first", "state", "ready");

    scribble(volume, 1023, 2);
    site.ashlar("backup create second --volume data --target kills");
    assertThat(site.get("/backups/second").path("uploadedBytes").asLong())
        .isLessThan(3L * Site.MIB);
    deleteThroughKills(volume, "first");

    site.ashlar("backup restore second copy --no-wait");
    await(
        "the first section is restored",
        () -> site.get("/restores/copy").path("doneBytes").asLong() > 12L * Site.MIB);
    assertThatThrownBy(() -> mount("copy")).hasMessageContaining("its data is incomplete");
    killNodeAndController("/restores/copy");
    interruptS3("/restores/copy");
    site.awaitField("/restores/copy", "state", "done");
    assertThat(checksum(mount("copy"))).isEqualTo(checksum(volume));
  }

  /**
   * Leftovers, as of interrupted attempts, make the listing longer than a page and the sweep long
   * enough to interrupt.
   */
  private static void deleteThroughKills(CsiVolume volume, String backup) throws Exception {
    String id = site.field("/backups/" + backup, "id");
    Path leftovers = Files.createDirectory(work.resolve("leftovers"));
    for (int i = 0; i < 1300; i++) {
      Files.createFile(leftovers.resolve("%s.%064x".formatted(id, i)));
    }
    String data = "s3:backups/kills/data/" + volume.id();
    site.s3.rclone("copy --no-check-dest --s3-no-head %s %s/0".formatted(leftovers, data));
    assertThat(site.s3.list(data)).hasSizeGreaterThan(1300);
    site.ashlar("backup delete %s --yes --no-wait", backup);
    await("pruning has begun", () -> !site.s3.list("s3:backups/kills/deleted").isEmpty());
    for (String machine : List.of("controller", "node1", "node2")) {
      site.act("kill", machine);
    }
    say("objects when pruning was killed: " + site.s3.list(data).size());
    site.awaitField("/backups/" + id, "code", "not-found");
    assertThat(site.s3.list(data)).hasSizeLessThan(20);
  }

  /** An outage that lasts until the job reports it. */
  private static void interruptS3(String job) throws Exception {
    site.s3.kill();
    site.awaitField(job, "message", ".*cannot .* s3://backups/kills.*");
    site.s3.start();
  }

  private static void killNodeAndController(String job) throws Exception {
    String node = site.field(job, "node");
    assertThat(node).as("the node that is still running " + job).isNotEmpty();
    site.act("kill", "controller");
    site.act("kill", node);
  }
}
