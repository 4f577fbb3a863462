package io.ashlar.sanity.compat;

import static io.ashlar.sanity.compat.FixtureCluster.NODE;
import static io.ashlar.sanity.compat.FixtureCluster.run;
import static io.ashlar.sanity.compat.FixtureWorkload.BLOCK;
import static io.ashlar.sanity.compat.FixtureWorkload.SIZE;

import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Adds what feature level 5 stores. */
record Level5Workload(FixtureCluster cluster, FixtureWorkload workload) {
  static final String STANDBY_MIRROR = "incoming";

  /** The standby of that mirror, and its source in another cluster. */
  static final String MIRRORED = "mirrored";

  /** The member of a primary mirror. */
  static final String SUCCESSOR = "successor";

  private static final Map<String, String> CLAIM =
      Map.of("csi.storage.k8s.io/pvc/namespace", "shop", "csi.storage.k8s.io/pvc/name", "logs");

  void populate() throws Exception {
    FixtureBackups backups = new FixtureBackups(cluster);
    replaceVolumeOfClaim(backups);
    rewindPastBackup(backups);
    backUpInAnotherCluster(backups);
    setMirror(STANDBY_MIRROR, MIRRORED, "standby");
    setMirror("outgoing", SUCCESSOR, "primary");
    workload.copyMissingImages("/backups", "id");
    workload.copyMissingImages("/snapshots", "name");
    new FixtureBackups(cluster, FixtureBackups.COPY_TARGET).createCopyOf(backups);
  }

  /** The second volume's lineage keeps the name of the first. */
  private void replaceVolumeOfClaim(FixtureBackups backups) throws Exception {
    workload.create("predecessor", SIZE, CLAIM);
    CsiVolume predecessor = cluster.volume("predecessor");
    cluster.release(predecessor);
    workload.backUp(backups, "predecessor-full", "predecessor");
    predecessor.delete();
    workload.create(SUCCESSOR, SIZE, CLAIM);
  }

  /** Leaves a history note in the repository, and in the backup's record. */
  private void rewindPastBackup(FixtureBackups backups) throws Exception {
    CsiVolume volume = cluster.volume(SUCCESSOR);
    workload.snapshot(SUCCESSOR, SUCCESSOR + "-1");
    workload.write(SUCCESSOR, 2 * BLOCK);
    cluster.release(volume);
    workload.backUp(backups, SUCCESSOR + "-full", SUCCESSOR);
    workload.copyMissingImages("/snapshots", "name"); // of the backup, before the rewind
    cluster.cli(
        cluster.tree(),
        "volume rewind successor --to successor-1 --no-safety-snapshot --yes".split(" "));
    workload.copyImage(SUCCESSOR + "-1", SUCCESSOR);
    Waits.await(() -> Files.exists(backups.directory().resolve("history/" + volume.id())));
  }

  /** A mirror follows only the backups of other clusters. */
  private void backUpInAnotherCluster(FixtureBackups backups) throws Exception {
    Path directory = cluster.directory().resolveSibling("source");
    try (FixtureCluster source = FixtureCluster.create(cluster.tree(), directory, 1)) {
      source.awaitFeatureLevel(cluster.fetch("/cluster").path("featureLevel").asInt());
      Files.createDirectories(source.expected(""));
      Files.createSymbolicLink(
          source.folder(NODE).resolve(backups.repository()), backups.directory());
      FixtureBackups shared = new FixtureBackups(source);
      shared.addTarget();
      new FixtureWorkload(source).create(MIRRORED, SIZE, Map.of());
      shared.create(MIRRORED + "-full", MIRRORED);
      run("cp", source.expected(MIRRORED), cluster.expected(MIRRORED));
    }
    cluster.call("POST", "/backup-targets/" + backups.target() + "/sync", Map.of());
  }

  private void setMirror(String name, String volume, String role) throws Exception {
    cluster.call(
        "PUT",
        "/mirrors/" + name,
        Map.of("target", FixtureBackups.TARGET, "volumes", List.of(volume), "role", role));
    new FixtureBackups(cluster).awaitState("/mirrors/" + name, role);
  }
}
