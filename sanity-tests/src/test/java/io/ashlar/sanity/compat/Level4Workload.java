package io.ashlar.sanity.compat;

import static io.ashlar.sanity.compat.FixtureWorkload.BLOCK;
import static io.ashlar.sanity.compat.FixtureWorkload.SIZE;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.Waits;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/** Adds what feature level 4 stores. */
record Level4Workload(FixtureCluster cluster, FixtureWorkload workload) {
  static final String LINKED = "linked";
  static final String DEFERRED = "encrypted-deferred";

  void populate() throws Exception {
    Waits.await(() -> !cluster.fetch("/volumes/rolled-back").has("rollbackState"));
    writeLinkedClone();
    writeEncryptedRepository();
    rewindGroup();
    deferRollback();
  }

  private void writeLinkedClone() throws Exception {
    CsiVolume clone =
        cluster.cloneOf(
            "lz4-1",
            LINKED,
            Map.of("ashlar.io/clone-mode", "linked", "ashlar.io/read-policy", "any"));
    workload.copyImage("lz4-1", LINKED);
    cluster.open(clone);
    workload.write(LINKED, 3 * BLOCK);
    workload.snapshot(LINKED, LINKED + "-1");
    workload.io(LINKED, "write -z -u 4k 4k"); // hides a block of the source
    cluster.release(clone);
  }

  private void writeEncryptedRepository() throws Exception {
    Files.writeString(
        cluster.expected(FixtureBackups.KEY_FILE), "encryption-key=" + FixtureCluster.KEY + "\n");
    FixtureBackups backups = new FixtureBackups(cluster, FixtureBackups.ENCRYPTED_TARGET);
    backups.createRepository();
    workload.writeChain(backups, LINKED);
    workload.backUp(backups, "encrypted-twice", "encrypted");
    workload.copyMissingImages("/snapshots", "name");
  }

  private void rewindGroup() throws Exception {
    List<String> names = List.of("pair-a", "pair-b");
    for (String name : names) {
      workload.create(name, SIZE, Map.of());
    }
    JsonNode group =
        cluster.call("POST", "/group-snapshots", Map.of("name", "pair", "volumes", names));
    workload.copyMissingImages("/snapshots", "name");
    for (JsonNode member : group.path("items")) {
      String name = member.path("volumeName").asText();
      workload.write(name, 2 * BLOCK);
      cluster.release(cluster.volume(name));
      workload.copyImage(member.path("name").asText(), name);
    }
    cluster.cli(
        cluster.tree(),
        "volume rewind pair-a pair-b --to pair --no-safety-snapshot --yes".split(" "));
  }

  /** No node has the key of a detached volume, so the rollback waits for the next mount. */
  private void deferRollback() throws Exception {
    workload.create(DEFERRED, SIZE, Map.of("ashlar.io/encryption", "true"));
    workload.snapshot(DEFERRED, DEFERRED + "-1");
    workload.write(DEFERRED, 2 * BLOCK);
    cluster.release(cluster.volume(DEFERRED));
    cluster.call("PATCH", "/volumes/" + DEFERRED, Map.of("rollbackTo", DEFERRED + "-1"));
    workload.copyImage(DEFERRED + "-1", DEFERRED);
    Waits.await(() ->
        cluster.fetch("/volumes/" + DEFERRED).path("rollbackState").asText().equals("pending"));
  }
}
