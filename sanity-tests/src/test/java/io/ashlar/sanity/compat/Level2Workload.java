package io.ashlar.sanity.compat;

import static io.ashlar.sanity.compat.FixtureCluster.NODE;
import static io.ashlar.sanity.compat.FixtureWorkload.SIZE;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.Waits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Adds what feature level 2 stores: settings, claims, backups, restores and schedules. */
final class Level2Workload {
  static final String STANDBY = "standby";

  private final FixtureCluster cluster;
  private final FixtureWorkload workload;
  private final FixtureBackups backups;

  Level2Workload(FixtureCluster cluster, FixtureWorkload workload) {
    this.cluster = cluster;
    this.workload = workload;
    this.backups = new FixtureBackups(cluster);
  }

  void populate() throws Exception {
    writeClaim();
    cluster.call(
        "POST",
        "/volumes",
        Map.of(
            "name",
            "shared",
            "sizeBytes",
            SIZE,
            "shared",
            true,
            "parameters",
            Map.of("ashlar.io/replicas", "0", "ashlar.io/nfs-squash", "root")));
    backups.createRepository();
    writeBackups();
    runSchedule();
    workload.copyMissingImages("/snapshots", "name");
  }

  private void writeClaim() throws Exception {
    CreateVolumeRequest.Builder request =
        FixtureCluster.newVolume(
            "claimed",
            SIZE - 1000, // rounded up, and the request is stored
            CsiVolume.BLOCK,
            Map.of(
                "ashlar.io/sector-size", "512",
                "ashlar.io/iops-limit", "50000",
                "ashlar.io/fixed-topology", "true",
                "csi.storage.k8s.io/pvc/namespace", "shop",
                "csi.storage.k8s.io/pvc/name", "data"));
    request
        .getAccessibilityRequirementsBuilder()
        .addRequisiteBuilder()
        .putSegments("topology.ashlar.io/node", NODE);
    workload.create(request, SIZE);
    workload.snapshot("claimed", "claimed-1");
    cluster.release(cluster.volume("claimed"));
  }

  private void writeBackups() throws Exception {
    JsonNode plain = workload.writeChain(backups, "plain");
    backups.restore(workload.writeChain(backups, "encrypted-zstd"), "encrypted-restored");
    workload.copyImage("encrypted-zstd", "encrypted-restored");
    workload.backUp(backups, "group", "lz4", "encrypted-clone");
    workload.backUp(backups, "wide-full", "wide"); // several sections
    cluster.call(
        "POST", "/restores", Map.of("name", STANDBY, "backup", "plain-full", "standby", true));
    backups.awaitApplied(STANDBY, plain);
    workload.copyImage("plain", STANDBY);
  }

  /** Suspended after its first run, so that the fixture does not depend on the date. */
  private void runSchedule() throws Exception {
    Map<String, Object> schedule =
        new HashMap<>(
            Map.of(
                "cron",
                "@every 10s",
                "timeZone",
                "Europe/Berlin",
                "target",
                FixtureBackups.TARGET,
                "volumes",
                List.of("zstd"),
                "keep",
                3));
    cluster.call("PUT", "/schedules/regular", schedule);
    Waits.await(() -> !cluster.fetch("/backups?volume=zstd").path("items").isEmpty());
    schedule.put("suspend", true);
    cluster.call("PUT", "/schedules/regular", schedule);
    for (JsonNode backup : backups.list()) {
      backups.awaitState("/backups/" + backup.path("id").asText(), "ready");
    }
    workload.copyMissingImages("/backups", "id");
  }
}
