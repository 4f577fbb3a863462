package io.ashlar.sanity.backup;

import static io.ashlar.sanity.cluster.Report.say;
import static io.ashlar.sanity.fixture.Checkout.TOP;
import static io.ashlar.sanity.fixture.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * PostgreSQL is backed up on a schedule under load. A new cluster gets only the bucket and the
 * wrapping key.
 */
@Scenario
final class DisasterRecoveryTest {
  private static final Map<String, String> KEY = Map.of("encryption-key", "A".repeat(43) + "=");
  private static final List<String> PARTS = List.of("data", "wal");

  @TempDir Path work;
  private Site site;

  @Test
  void aNewClusterRestoresTheDatabaseAndPromotesAStandby() throws Exception {
    Path root = Postgres.unpack(work);
    long committed = runPrimary(root);
    site.close();

    site = new Site(work, "recovery", 2);
    site.startS3();
    site.target("offsite", "--read-only");
    List<Map<String, JsonNode>> groups = completeGroups();
    assertThat(groups).hasSizeGreaterThan(1);
    Path key = Files.writeString(work.resolve("key"), "encryption-key=" + "E".repeat(43) + "=");
    site.assertFails(
        "wrapped", "backup restore %s refused --key-secret %s", id(groups.getLast(), "data"), key);
    Files.writeString(key, "encryption-key=" + KEY.get("encryption-key"));
    for (String part : PARTS) {
      restore("restored-" + part, id(groups.getLast(), part), false, key);
      restore("standby-" + part, id(groups.getFirst(), part), true, key);
    }
    for (String part : PARTS) {
      site.awaitField("/restores/restored-" + part, "state", "done");
      site.awaitField("/restores/standby-" + part, "applied", ".+");
    }
    assertThat(site.metrics("controller")).contains("ashlar_standby_age_seconds{");
    new Postgres(site, root, "restored", KEY).assertRecoversWith(committed);
    for (String part : PARTS) {
      assertThat(site.ashlar("backup promote standby-%s", part))
          .contains(id(groups.getLast(), part));
    }
    new Postgres(site, root, "standby", KEY).assertRecoversWith(committed);
  }

  @Test
  void aNewClusterNeedsOnlyTheEncryptedTargetAndTheRecoveryKit() throws Exception {
    Path kit = work.resolve("kit.yaml");
    String checksum = backUpAndWriteKit(kit);
    site.close();

    site = new Site(work, "rebuilt", 1);
    site.startS3();
    Files.delete(site.s3.credentials());
    assertThat(check(kit)).contains("read backup monday", "The kit opens the backups");
    Path restored = Files.createDirectory(work.resolve("restored"));
    String written = site.ashlar("cluster recovery-kit --restore %s --dir %s", kit, restored);
    assertThat(written).contains("Target offsite is available");
    Path key =
        Path.of(
            written
                .lines()
                .filter(it -> it.endsWith("volume.key"))
                .findFirst()
                .orElseThrow()
                .substring("Wrote ".length()));
    site.ashlar("backup restore monday data --key-secret %s", key);

    assertThat(
            checksum(
                site.mount(
                    "data", CsiVolume.BLOCK, Map.of("encryption-key", Files.readString(key)))))
        .isEqualTo(checksum);
  }

  /** The target and the volume have different keys, which afterwards only the kit holds. */
  private String backUpAndWriteKit(Path kit) throws Exception {
    site = new Site(work, "lost", 1);
    site.startS3();
    Path targetKey = Files.writeString(work.resolve("target.key"), "E".repeat(43) + "=");
    Path volumeKey = Files.writeString(work.resolve("volume.key"), KEY.get("encryption-key"));
    site.target("offsite", "--key-secret " + targetKey);
    CsiVolume.create(
        site,
        CreateVolumeRequest.newBuilder()
            .setName("data")
            .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(16L * Site.MIB))
            .addVolumeCapabilities(CsiVolume.capability(CsiVolume.BLOCK))
            .putAllSecrets(KEY)
            .putAllParameters(Map.of("ashlar.io/replicas", "0", "ashlar.io/encryption", "true")));
    CsiVolume volume = site.mount("data", CsiVolume.BLOCK, KEY);
    site.onNode(
        "dd if=/dev/urandom of=%s bs=1M seek=5 count=4 iflag=fullblock oflag=direct conv=fsync",
        volume.target("node1"));
    site.ashlar("backup create monday --volume data --target offsite");

    Path incomplete = work.resolve("incomplete.yaml");
    site.ashlar("cluster recovery-kit - >%s", incomplete);
    assertThatThrownBy(() -> check(incomplete))
        .hasMessageContaining("which the kit does not provide");
    site.ashlar("cluster recovery-kit %s --key-secret %s", kit, volumeKey);
    for (Path lost : List.of(targetKey, volumeKey, incomplete)) {
      Files.delete(lost);
    }
    return checksum(volume);
  }

  /** On a machine that reaches the bucket, and without a controller. */
  private String check(Path kit) throws Exception {
    return site.onNode(
        "%s/deploy/launch cluster recovery-kit --check %s --server unix://%s/absent.sock",
        TOP, kit, work);
  }

  private String checksum(CsiVolume volume) throws Exception {
    return site.onNode("dd if=%s bs=1M iflag=direct status=none | cksum", volume.target("node1"));
  }

  private void restore(String name, String backup, boolean standby, Path key) throws Exception {
    site.post(
        "/restores",
        Map.of("name", name, "backup", backup, "standby", standby, "keySecret", key.toString()));
  }

  /** Returns how many transactions were committed before the last backup began. */
  private long runPrimary(Path root) throws Exception {
    site = new Site(work, "primary", 2);
    site.startS3();
    site.target("offsite", "");
    for (String part : PARTS) {
      CsiVolume.create(
          site,
          CreateVolumeRequest.newBuilder()
              .setName("db-" + part)
              .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(512L * Site.MIB))
              .addVolumeCapabilities(CsiVolume.capability(CsiVolume.EXT4))
              .putAllSecrets(KEY)
              .putAllParameters(
                  Map.of(
                      "ashlar.io/replicas",
                      "1",
                      "ashlar.io/encryption",
                      "true",
                      "ashlar.io/compression",
                      "lz4")));
    }
    Postgres database = new Postgres(site, root, "db", KEY);
    database.createAndLoad();
    site.ashlar(
        "schedule set db --cron '@every 5s' --volume 'db-*' --group --target offsite --keep 2");
    await("a first backup", () -> !completeGroups().isEmpty());
    site.awaitField("/backups/" + id(completeGroups().getFirst(), "data"), "code", "not-found");
    long committed = database.transactions();
    assertThat(committed).isPositive();
    Instant then = Instant.now();
    await("a later backup", () -> created(completeGroups().getLast()).isAfter(then));
    assertThat(site.metrics("controller")).contains("ashlar_backup_age_seconds{");
    say(site.ashlar("backup list"));
    return committed;
  }

  /** Oldest first; each by volume name. */
  private List<Map<String, JsonNode>> completeGroups() throws Exception {
    return site
        .get("/backups")
        .path("items")
        .valueStream()
        .filter(it -> it.path("state").asText().equals("ready"))
        .collect(
            Collectors.groupingBy(
                it -> it.path("group").asText(),
                Collectors.toMap(it -> it.path("volumeName").asText(), it -> it)))
        .values()
        .stream()
        .filter(it -> it.size() == PARTS.size())
        .sorted(Comparator.comparing(DisasterRecoveryTest::created))
        .toList();
  }

  private static Instant created(Map<String, JsonNode> group) {
    return Instant.parse(group.get("db-data").path("createdAt").asText());
  }

  private static String id(Map<String, JsonNode> group, String part) {
    return group.get("db-" + part).path("id").asText();
  }
}
