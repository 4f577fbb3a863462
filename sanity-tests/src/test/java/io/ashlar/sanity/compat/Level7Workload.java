package io.ashlar.sanity.compat;

import static io.ashlar.sanity.compat.FixtureCluster.NODE;
import static io.ashlar.sanity.compat.FixtureCluster.run;
import static io.ashlar.sanity.compat.FixtureWorkload.SIZE;

import io.ashlar.sanity.cluster.CsiVolume;
import java.util.List;
import java.util.Map;

/**
 * Adds what feature level 7 stores. The acknowledged flushes, the wide counters and the random loop
 * tag need no step of their own.
 */
record Level7Workload(FixtureCluster cluster, FixtureWorkload workload) {
  private static final String MEMBER = "member";
  private static final String REPAIRED = "repaired";

  void populate() throws Exception {
    workload.create(
        MEMBER,
        SIZE,
        Map.of("ashlar.io/member-group", "zookeeper", "ashlar.io/stay-on-drain", "true"));
    cluster.release(cluster.volume(MEMBER));
    cluster.call(
        "PUT",
        "/schedules/spelled",
        Map.of("cron", "@every 1h30m", "volumes", List.of("shop/data"), "suspend", true));
    repair();
  }

  /** Leaves the record of a repair, and the snapshot before it. */
  private void repair() throws Exception {
    CsiVolume volume = CsiVolume.create(cluster, REPAIRED, SIZE, 0, CsiVolume.EXT4);
    cluster.open(volume);
    cluster.release(volume);
    run("nbdcopy", cluster.nbd(NODE, "replica/" + volume.id()), cluster.expected(REPAIRED));
    cluster.cli(cluster.tree(), "volume", "repair", REPAIRED);
    workload.copyMissingImages("/snapshots", "name");
  }
}
