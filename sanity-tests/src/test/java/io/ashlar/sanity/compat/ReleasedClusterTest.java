package io.ashlar.sanity.compat;

import static io.ashlar.sanity.compat.FixtureCluster.JSON;
import static io.ashlar.sanity.compat.FixtureCluster.NODE;
import static io.ashlar.sanity.compat.FixtureCluster.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * This checkout's daemons start on the disks, state directories and database that the release
 * wrote. The tests share one cluster; those that need it unchanged run first.
 */
@Tag("server")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ReleasedClusterTest {
  /**
   * Fields that change with a restart or a new version, or come from heartbeats. Their type stays.
   */
  private static final Set<String> VOLATILE =
      Set.of("revision", "message", "version", "freeBytes", "totalBytes");

  private static FixtureCluster cluster;

  @BeforeAll
  static void restore(@TempDir Path work) throws Exception {
    cluster =
        FixtureCluster.restore(
            Release.V0_1_0.fixture(FixtureCluster.ARCHIVE), Release.checkout(), work.resolve("c"));
    Eventually.await(
        () ->
            cluster.get("/nodes/" + NODE).path("reachable").asBoolean()
                && !cluster.get("/nodes/node2").path("reachable").asBoolean());
  }

  @AfterAll
  static void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Order(1)
  @ParameterizedTest
  @ValueSource(strings = {"volume", "snapshot", "node"})
  void cliListsWhatTheReleaseListed(String kind) throws Exception {
    String listing = cluster.machines().cli(cluster.tree(), kind, "list", "-o", "json");
    assertContains(kind, JSON.readTree(listing), released(kind));
  }

  @Order(1)
  @Test
  void nodeKeepsItsIdentityDisksAndAttachment() throws Exception {
    for (String file : List.of("id", "cluster", "disk-orders")) {
      assertThat(state(file)).hasSameBinaryContentAs(cluster.expected("state/" + file));
    }
    assertThat(diskStates(cluster.disk("list")))
        .hasSize(2)
        .isEqualTo(diskStates(Files.readString(cluster.expected("disks.txt"))));
    assertThat(Files.readString(state("store-age")))
        .as("era: no restore from backup is detected")
        .startsWith("0 ");
    Path device =
        cluster.machines().folder(NODE).resolve("dev").resolve(cluster.volume("attached").id());
    Eventually.await(() -> Files.exists(device)); // resumed without a CSI call
    run("cmp", device, cluster.expected("attached"));
  }

  /** The node renews the archived certificate as it ages; the issuer and token must stay valid. */
  @Order(1)
  @Test
  void authorityAndJoinTokenStayValid() throws Exception {
    Path join = cluster.machines().folder(NODE).resolve("join");
    JsonNode issued = cluster.call("POST", "/nodes/" + NODE + "/token", Map.of());
    assertThat(join.resolve("token")).hasContent(issued.path("token").asText());
    assertThat(join.resolve("ca.crt")).hasContent(issued.path("authority").asText());
  }

  /** The release formatted 1G, and this cluster runs with --disk-size 2G. */
  @Order(1)
  @Test
  void releasedDiskGrows() throws Exception {
    Eventually.await(
        () -> cluster.disk("list").matches("(?s).* in-use +1\\.2 GiB [^\\n]*/disk\\b.*"));
  }

  static Stream<String> blockVolumes() throws IOException {
    return released("volume")
        .path("items")
        .valueStream()
        .filter(volume -> volume.path("fileSystem").asText().equals("none"))
        .filter(volume -> !volume.path("state").asText().equals("Deleted"))
        .map(volume -> volume.path("name").asText());
  }

  @Order(2)
  @ParameterizedTest
  @MethodSource("blockVolumes")
  void volumeHasEveryBlockAndAcceptsWrites(String name) throws Exception {
    CsiVolume volume = cluster.volume(name);
    String export = cluster.open(volume);
    assertSameBlocks(export, name);
    // Unaligned, so that released blocks are read, modified and written.
    for (Object image : List.of(export, cluster.expected(name))) {
      run("qemu-io", "-f", "raw", "-c", "write -P 42 6k 4k", image);
    }
    assertSameBlocks(export, name);
    cluster.release(volume);
  }

  static Stream<String> snapshots() throws IOException {
    return released("snapshot").path("items").valueStream().map(item -> item.path("name").asText());
  }

  /** Runs after the volumes were overwritten, which the snapshots must survive. */
  @Order(3)
  @ParameterizedTest
  @MethodSource("snapshots")
  void snapshotHasEveryBlock(String name) throws Exception {
    CsiVolume clone = cluster.cloneOf(name, "from-" + name);
    assertSameBlocks(cluster.open(clone), name);
    cluster.release(clone);
  }

  @Test
  void fileSystemMountsWithoutBeingFormattedAgain() throws Exception {
    CsiVolume volume = cluster.volume("ext4");
    assertSameBlocks(cluster.machines().nbd(NODE, "replica/" + volume.id()), "ext4");
    cluster.open(volume);
    assertThat(cluster.machines().exec(NODE, "cat", volume.target(NODE) + "/file"))
        .isEqualTo(FixtureWorkload.FILE_CONTENT);
    cluster.release(volume);
  }

  @Test
  void jsonApi() throws Exception {
    InterfaceList.JSON_API.assertKept(Release.V0_1_0, new LiveFacts(cluster).jsonApi());
  }

  @Test
  void metrics() throws Exception {
    InterfaceList.METRICS.assertKept(Release.V0_1_0, new LiveFacts(cluster).metrics());
  }

  @Test
  void parameters() throws Exception {
    InterfaceList.PARAMETERS.assertKept(Release.V0_1_0, new LiveFacts(cluster).parameters());
  }

  /** Runs last: inspection needs idle disks. It fails on any checksum mismatch. */
  @Order(Integer.MAX_VALUE)
  @Test
  void disksPassInspection() throws Exception {
    cluster.machines().act("shutdown", NODE);
    for (String disk : List.of("disk", "added-disk")) {
      assertThat(
              cluster
                  .machines()
                  .cli(
                      cluster.tree(),
                      "disk",
                      "inspect",
                      cluster.machines().folder(NODE).resolve(disk).toString()))
          .contains(cluster.volume("wide").id());
    }
  }

  private static Path state(String file) {
    return cluster.machines().folder(NODE).resolve("state").resolve(file);
  }

  private static JsonNode released(String kind) throws IOException {
    return JSON.readTree(cluster.expected(kind + ".json").toFile());
  }

  private static List<String> diskStates(String table) {
    return table
        .lines()
        .skip(1)
        .map(row -> row.split(" +"))
        .map(row -> row[0] + " " + row[1])
        .sorted()
        .toList();
  }

  /** The exact output also excludes qemu's warning about different sizes. */
  private static void assertSameBlocks(String export, String image) throws Exception {
    assertThat(
            run("qemu-img", "compare", "-f", "raw", "-F", "raw", export, cluster.expected(image)))
        .isEqualTo("Images are identical.");
  }

  /** Equality, except that objects may have gained fields. */
  private static void assertContains(String path, JsonNode actual, JsonNode expected) {
    assertThat(actual.getNodeType()).as(path).isEqualTo(expected.getNodeType());
    if (expected.isObject()) {
      expected.forEachEntry(
          (name, field) -> assertContains(path + "." + name, actual.path(name), field));
    } else if (expected.isArray()) {
      assertThat(actual.size()).as("size of %s", path).isEqualTo(expected.size());
      for (int i = 0; i < expected.size(); i++) {
        assertContains(path + "[" + i + "]", actual.get(i), expected.get(i));
      }
    } else if (!VOLATILE.contains(path.substring(path.lastIndexOf('.') + 1))) {
      assertThat(actual.asText()).as(path).isEqualTo(expected.asText());
    }
  }
}
