package io.ashlar.sanity.compat;

import static io.ashlar.sanity.compat.FixtureCluster.NODE;
import static io.ashlar.sanity.compat.FixtureCluster.run;
import static io.ashlar.sanity.compat.FixtureWorkload.BLOCK;
import static io.ashlar.sanity.compat.FixtureWorkload.SIZE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.Waits;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Captures a cluster that loses power during a resync. From level 8 it is also in the middle of a
 * replica move, a backup, a restore and a rollback. Rate limits keep the work unfinished.
 */
record InterruptedWork(FixtureCluster cluster) {
  static final String ARCHIVE = "interrupted.tar.xz";
  static final String RESYNCED = "resynced";
  static final String MOVED = "moved";
  static final String BACKED_UP = "backed-up";
  static final String RESTORED = "restored";
  static final String ROLLED_BACK = "rolled-back";

  private static final List<String> NODES = List.of(NODE, "node2", "node3");

  /** A rollback has no rate limit, so it needs enough data to be observed. */
  private static final long ROLLBACK_BYTES = 256L << 20;

  void capture(Release release) throws Exception {
    cluster.awaitFeatureLevel(release.featureLevel());
    Files.createDirectories(cluster.expected(""));
    List<String> paths = new ArrayList<>(List.of("controller/state", "expected"));
    createWithout("node3", RESYNCED);
    if (release.hasLevel8()) {
      createWithout("node2", MOVED);
      prepareRollback();
      startBackupAndRestore();
      NODES.forEach(node -> paths.add(node + "/repository"));
    }
    startResync();
    if (release.hasLevel8()) {
      startMove();
      assertThat(cluster.field("/backups/interrupted", "state")).isEqualTo("running");
      assertThat(cluster.field("/restores/" + RESTORED, "state")).isNotIn("done", "failed");
    }
    assertThat(cluster.field("/volumes/" + RESYNCED, "state")).isNotEqualTo("Healthy");
    cutPower(release);
    for (String node : NODES) {
      run("fallocate", "--dig-holes", cluster.folder(node).resolve("disk"));
      paths.addAll(List.of(node + "/state", node + "/disk"));
    }
    cluster.archive(release.fixture(ARCHIVE), paths);
  }

  private void createWithout(String node, String name) throws Exception {
    cluster.call("PATCH", "/nodes/" + node, Map.of("scheduling", "cordoned"));
    create(name, SIZE, Map.of("ashlar.io/replicas", "1"));
    cluster.call("PATCH", "/nodes/" + node, Map.of("scheduling", "active"));
    fill(name, 1);
  }

  private CsiVolume create(String name, long size, Map<String, String> parameters)
      throws Exception {
    CsiVolume volume =
        CsiVolume.create(
            cluster, FixtureCluster.newVolume(name, size, CsiVolume.BLOCK, parameters));
    cluster.open(volume);
    return volume;
  }

  /** Each block is unique and incompressible, but the archive stores their common part once. */
  private void fill(String name, int pass) throws Exception {
    byte[] block = new byte[BLOCK];
    new Random(1).nextBytes(block);
    ByteBuffer image = ByteBuffer.allocate((int) SIZE);
    for (int index = 0; image.hasRemaining(); index++) {
      image.put(ByteBuffer.wrap(block).putInt(0, pass).putInt(4, index));
    }
    Path file = Files.write(cluster.expected(name), image.array());
    cluster.io(cluster.volume(name), NODE, "write -s %s 0 %d".formatted(file, SIZE));
  }

  private void prepareRollback() throws Exception {
    CsiVolume volume = create(ROLLED_BACK, ROLLBACK_BYTES, Map.of());
    String original = "write -P 1 0 " + ROLLBACK_BYTES;
    run("truncate", "-s", ROLLBACK_BYTES, cluster.expected(ROLLED_BACK));
    run("qemu-io", "-f", "raw", "-c", original, cluster.expected(ROLLED_BACK));
    cluster.io(volume, NODE, original);
    volume.takeSnapshot("before");
    cluster.io(volume, NODE, "write -P 2 0 " + ROLLBACK_BYTES);
    cluster.release(volume);
  }

  private void startBackupAndRestore() throws Exception {
    create(BACKED_UP, SIZE, Map.of());
    fill(BACKED_UP, 1);
    FixtureBackups backups = new FixtureBackups(cluster);
    Files.createDirectory(backups.directory());
    for (String node : NODES.subList(1, NODES.size())) {
      Files.createSymbolicLink(
          cluster.folder(node).resolve("repository"), Path.of("..", NODE, "repository"));
    }
    backups.addTarget();
    JsonNode first = backups.create("first", BACKED_UP);
    Files.copy(cluster.expected(BACKED_UP), cluster.expected(RESTORED));
    fill(BACKED_UP, 2);
    cluster.cli(
        cluster.tree(), "backup", "target", "update", FixtureBackups.TARGET, "--rate=256Ki");
    backups.awaitTarget();
    cluster.call(
        "POST", "/restores", Map.of("name", RESTORED, "backup", first.path("id").asText()));
    cluster.call(
        "POST",
        "/backups",
        Map.of(
            "name", "interrupted", "target", FixtureBackups.TARGET, "volumes", List.of(BACKED_UP)));
  }

  private void startResync() throws Exception {
    cluster.act("poweroff", "node2");
    fill(RESYNCED, 2);
    cluster.act("start", "node2");
    awaitCopying(RESYNCED);
  }

  private void startMove() throws Exception {
    cluster.cli(cluster.tree(), "node", "drain", "node3");
    awaitCopying(MOVED);
  }

  private void awaitCopying(String name) throws Exception {
    String id = cluster.volume(name).id();
    Waits.await(() -> {
      double left = cluster.metric(NODE, "ashlar_volume_resync_left_bytes", id).orElse(0);
      return left > 0 && left < SIZE;
    });
  }

  private void cutPower(Release release) throws Exception {
    List<Object> freeze = new ArrayList<>(List.of("kill", "-STOP"));
    freeze.addAll(cluster.daemons());
    if (release.hasLevel8()) {
      String volume = "/volumes/" + ROLLED_BACK;
      cluster.call("PATCH", volume, Map.of("rollbackTo", "before"));
      Waits.await(() -> cluster.field(volume, "rollbackState").equals("running"));
    }
    run(freeze.toArray());
    cluster.act("poweroff", "controller");
    for (String node : NODES) {
      cluster.act("poweroff", node);
    }
  }
}
