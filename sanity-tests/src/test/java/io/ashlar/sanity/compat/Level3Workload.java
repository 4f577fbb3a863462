package io.ashlar.sanity.compat;

import static io.ashlar.sanity.compat.FixtureCluster.NODE;
import static io.ashlar.sanity.compat.FixtureWorkload.BLOCK;
import static io.ashlar.sanity.compat.FixtureWorkload.SIZE;

import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.Waits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Adds what feature level 3 stores. */
record Level3Workload(FixtureCluster cluster, FixtureWorkload workload) {
  static final String CLASS_DISK = "fast-disk";
  static final String TRASHED = "trashed";
  static final String DEMOTED = "demoted";
  static final String MULTI_ATTACHED = "multi-attached";

  /** So that the fixture does not depend on the date. */
  private static final String CENTURY = "36500d";

  void populate() throws Exception {
    cluster.disk("add", "/proc/self/cwd/" + CLASS_DISK, "--size", "1G", "--class", "fast");
    Waits.await(() -> cluster.fetch("/nodes/" + NODE).at("/pools/1/freeBytes").asLong() > 0);
    createDetached(
        "classed",
        Map.of(
            "ashlar.io/disk-class",
            "fast",
            "ashlar.io/auto-expand",
            "85",
            "ashlar.io/locked",
            "replicas"));
    createDetached(TRASHED, Map.of("ashlar.io/keep-deleted", CENTURY)).delete();
    rewind();
    multiAttach();
    createDetached(DEMOTED, Map.of());
    drill();
    cli("backup", "demote", DEMOTED, "--target", FixtureBackups.TARGET);
    cluster.call(
        "PUT",
        "/schedules/thinned",
        Map.of(
            "cron",
            "@every 1h",
            "volumes",
            List.of("rewound"),
            "keep",
            2,
            "skipUnchanged",
            true,
            "suspend",
            true));
    cluster.call("POST", "/nodes/node2/revoke", Map.of("tokensOnly", true));
    workload.copyMissingImages("/backups", "id");
  }

  private CsiVolume createDetached(String name, Map<String, String> parameters) throws Exception {
    workload.create(name, SIZE, parameters);
    CsiVolume volume = cluster.volume(name);
    cluster.release(volume);
    return volume;
  }

  /** Also leaves the bookmark of a deleted snapshot. */
  private void rewind() throws Exception {
    workload.create("rewound", SIZE, Map.of());
    CsiVolume volume = cluster.volume("rewound");
    volume.deleteSnapshot(volume.takeSnapshot("bookmarked"));
    workload.snapshot("rewound", "rewound-1");
    workload.write("rewound", 2 * BLOCK);
    cluster.release(volume);
    cli("volume", "rewind", "rewound", "--to", "rewound-1", "--yes");
    workload.copyMissingImages("/snapshots", "name"); // the safety snapshot
    workload.copyImage("rewound-1", "rewound");
    cluster.assertHolds(volume, "rewound");
  }

  private void multiAttach() throws Exception {
    CreateVolumeRequest.Builder request =
        FixtureCluster.newVolume(MULTI_ATTACHED, SIZE, CsiVolume.BLOCK, Map.of());
    request
        .getVolumeCapabilitiesBuilder(0)
        .getAccessModeBuilder()
        .setMode(VolumeCapability.AccessMode.Mode.MULTI_NODE_MULTI_WRITER);
    workload.create(request, SIZE);
  }

  private void drill() throws Exception {
    Map<String, Object> schedule =
        new HashMap<>(
            Map.of(
                "cron",
                "@every 20s",
                "timeZone",
                "+02:00",
                "target",
                FixtureBackups.TARGET,
                "volumes",
                List.of(DEMOTED),
                "expireDeleted",
                CENTURY,
                "drill",
                "restore",
                "drillEvery",
                1));
    schedule.putAll(
        Map.of("keep", 5, "keepHourly", 4, "keepDaily", 3, "keepWeekly", 2, "keepMonthly", 1));
    cluster.call("PUT", "/schedules/drilled", schedule);
    Waits.await(() -> {
      Thread.sleep(500); // each request starts a process
      return cluster.fetch("/drills").findValuesAsText("state").contains("passed");
    });
    schedule.put("suspend", true);
    cluster.call("PUT", "/schedules/drilled", schedule);
  }

  private void cli(String... arguments) throws Exception {
    cluster.cli(cluster.tree(), arguments);
  }
}
