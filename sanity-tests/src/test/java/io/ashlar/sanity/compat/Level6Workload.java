package io.ashlar.sanity.compat;

import static io.ashlar.sanity.compat.FixtureWorkload.BLOCK;
import static io.ashlar.sanity.compat.FixtureWorkload.SIZE;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.fixture.Waits;
import java.nio.file.Files;
import java.util.Map;

/**
 * Adds what feature level 6 stores. The trusted time, the chained log segments and the evicted
 * replica's ceiling need no step of their own.
 */
record Level6Workload(FixtureCluster cluster, FixtureWorkload workload) {
  private static final String EXEMPT = "exempt";
  private static final String TAKEN_OVER = "taken-over";

  void populate() throws Exception {
    FixtureBackups backups = new FixtureBackups(cluster);
    workload.io("attached", "write -P 6 %d 4k".formatted(8 * BLOCK), "flush");
    compareReplicas();
    workload.create(
        EXEMPT,
        SIZE,
        Map.of("ashlar.io/backup-exempt", "true", "ashlar.io/bytes-per-inode", "4Ki"));
    cluster.release(cluster.volume(EXEMPT));
    takeOver(backups);
    workload.backUp(backups, "mirror-member", Level5Workload.SUCCESSOR);
    workload.copyMissingImages("/snapshots", "name");
  }

  private void compareReplicas() throws Exception {
    cluster.cli(cluster.tree(), "volume", "verify", "attached");
    Waits.await(() -> cluster.fetch("/volumes/attached").path("comparison").has("identicalAt"));
  }

  /** Leaves a takeover note in the repository. */
  private void takeOver(FixtureBackups backups) throws Exception {
    JsonNode backup = workload.backUp(backups, EXEMPT + "-full", EXEMPT);
    cluster.call(
        "POST",
        "/restores",
        Map.of("name", TAKEN_OVER, "backup", backup.path("id").asText(), "standby", true));
    backups.awaitApplied(TAKEN_OVER, backup);
    cluster.call("POST", "/restores/" + TAKEN_OVER + "/promote", Map.of("now", true));
    backups.awaitState("/restores/" + TAKEN_OVER, "done");
    workload.copyImage(EXEMPT, TAKEN_OVER);
    String notes = "history/" + backup.path("volumeId").asText();
    Waits.await(() -> Files.exists(backups.directory().resolve(notes)));
  }
}
