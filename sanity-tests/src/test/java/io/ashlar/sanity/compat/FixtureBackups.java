package io.ashlar.sanity.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.fixture.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Backups in one of the fixture cluster's repositories, through the JSON API. */
record FixtureBackups(FixtureCluster cluster, String target) {
  static final String TARGET = "archive";
  static final String ENCRYPTED_TARGET = "private";
  static final String COPY_TARGET = "copy";

  /** The reference file with the encrypted target's wrapping key. */
  static final String KEY_FILE = "target-key";

  FixtureBackups(FixtureCluster cluster) {
    this(cluster, TARGET);
  }

  static List<FixtureBackups> all(FixtureCluster cluster, Release release) {
    List<FixtureBackups> all = new ArrayList<>();
    if (release.hasLevel2()) {
      all.add(new FixtureBackups(cluster));
    }
    if (release.hasLevel4()) {
      all.add(new FixtureBackups(cluster, ENCRYPTED_TARGET));
    }
    if (release.hasLevel5()) {
      all.add(new FixtureBackups(cluster, COPY_TARGET));
    }
    return all;
  }

  /** In the node's directory. */
  String repository() {
    return switch (target) {
      case ENCRYPTED_TARGET -> "encrypted-repository";
      case COPY_TARGET -> "copied-repository";
      default -> "repository";
    };
  }

  Path directory() {
    return cluster.folder(FixtureCluster.NODE).resolve(repository());
  }

  void createRepository() throws Exception {
    Files.createDirectory(directory());
    shareAndAddTarget();
  }

  void createCopyOf(FixtureBackups original) throws Exception {
    FixtureCluster.run("cp", "-a", original.directory(), directory());
    shareAndAddTarget();
  }

  private void shareAndAddTarget() throws Exception {
    Files.createSymbolicLink(cluster.folder("node2").resolve(repository()), directory());
    addTarget();
  }

  /** The paths are relative to the daemon, so the archive can move. */
  void addTarget() throws Exception {
    String url = "file:///proc/self/cwd/" + repository();
    cluster.call(
        "PUT",
        "/backup-targets/" + target,
        switch (target) {
          case ENCRYPTED_TARGET ->
              Map.of(
                  "url",
                  url,
                  "encrypted",
                  true,
                  "keySecret",
                  "/proc/self/cwd/../expected/" + KEY_FILE);
          case COPY_TARGET -> Map.of("url", url, "readOnly", true);
          default -> Map.of("url", url);
        });
    awaitTarget();
  }

  void awaitTarget() throws Exception {
    Waits.await(() -> state("/backup-targets/" + target).equals("available"));
  }

  List<JsonNode> list() throws Exception {
    return cluster.fetch("/backups").path("items").valueStream().toList();
  }

  /** Backs the volumes up at one instant, and returns the first one's finished backup. */
  JsonNode create(String name, String... volumes) throws Exception {
    JsonNode started =
        cluster
            .call(
                "POST",
                "/backups",
                Map.of("name", name, "target", target, "volumes", List.of(volumes)))
            .path("items");
    for (JsonNode backup : started) {
      awaitState("/backups/" + backup.path("id").asText(), "ready");
    }
    return cluster.fetch("/backups/" + started.path(0).path("id").asText());
  }

  void restore(JsonNode backup, String volume) throws Exception {
    String keySecret = "";
    if (backup.path("encrypted").asBoolean()) {
      Path file = cluster.directory().resolve("key-secret");
      keySecret = Files.writeString(file, "encryption-key=" + FixtureCluster.KEY + "\n").toString();
    }
    cluster.call(
        "POST",
        "/restores",
        Map.of("name", volume, "backup", backup.path("id").asText(), "keySecret", keySecret));
    awaitState("/restores/" + volume, "done");
  }

  void awaitApplied(String standby, JsonNode backup) throws Exception {
    Waits.await(
        () -> cluster.fetch("/restores/" + standby).path("applied").equals(backup.path("id")));
  }

  void awaitState(String path, String wanted) throws Exception {
    Waits.await(() -> List.of(wanted, "failed").contains(state(path)));
    assertThat(state(path)).as("%s", cluster.fetch(path)).isEqualTo(wanted);
  }

  private String state(String path) throws Exception {
    Thread.sleep(100); // each request starts a process
    return cluster.fetch(path).path("state").asText();
  }
}
