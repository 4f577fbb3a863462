package io.ashlar.sanity.backup;

import static io.ashlar.sanity.backup.ModelledVolume.BLOCK;
import static io.ashlar.sanity.backup.Site.await;
import static io.ashlar.sanity.cluster.Report.say;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.csi.v1.BlockMetadata;
import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.sanity.cluster.Copies;
import io.ashlar.sanity.cluster.CsiVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * One seed of {@link HistoryModelTest}: random operations on a family of volumes, each mirrored in
 * byte arrays. The seed fixes the operations, but not the daemons' timing.
 */
final class HistoryRun {
  private static final List<String> NODES = List.of("node1", "node2", "node3");
  private static final int VOLUMES_MAX = 3;
  private static final int EXTENT_BLOCKS = 64;
  private static final String KEY = "A".repeat(43) + "=";

  /** With how often each occurs in a round. */
  private enum Operation {
    WRITE(8),
    TRIM(4),
    RESIZE(1),
    SNAPSHOT(3),
    DELETE_SNAPSHOT(1),
    CLONE(2),
    REWIND(2),
    FAILOVER(1),
    BACKUP(5),
    PRUNE(2),
    RESTORE(1),
    DELTA(4);

    final int weight;

    Operation(int weight) {
      this.weight = weight;
    }
  }

  /** A snapshot, a backup, or a backup tool's copy. */
  private static final class Point {
    final String id;
    final ModelledVolume volume;
    final byte[] content;

    Point(String id, ModelledVolume volume, byte[] content) {
      this.id = id;
      this.volume = volume;
      this.content = content;
    }
  }

  private final Site site;
  private final SnapshotClient metadata;
  private final Path target;
  private final long seed;
  private final Random random;
  private final boolean encrypted;
  private final Map<String, String> secrets;
  private final Path keyFile;
  private final List<ModelledVolume> volumes = new ArrayList<>();
  private final List<Point> snapshots = new ArrayList<>();
  private final List<Point> backups = new ArrayList<>();
  private final Map<ModelledVolume, Point> toolCopies = new HashMap<>();
  private final Map<String, Integer> comparisons = new TreeMap<>();
  private Optional<String> down = Optional.empty();
  private int names;

  /**
   * @param target the directory of the backup target "model"
   */
  HistoryRun(Site site, SnapshotClient metadata, Path target, long seed) throws IOException {
    this.target = target;
    this.site = site;
    this.metadata = metadata;
    this.seed = seed;
    random = new Random(seed);
    encrypted = seed % 2 == 0;
    secrets = encrypted ? Map.of("encryption-key", KEY) : Map.of();
    keyFile = Files.writeString(site.cluster.folder("key"), "encryption-key=" + KEY);
  }

  /** Every round has each operation, shuffled. Returns how many comparisons of each kind passed. */
  Map<String, Integer> run(int rounds) throws Exception {
    CreateVolumeRequest.Builder first =
        request(4 * Site.MIB).putParameters("ashlar.io/encryption", Boolean.toString(encrypted));
    volumes.add(
        open(first.getName(), CsiVolume.create(site.cluster, first), new byte[4 * Site.MIB]));
    volumes.getFirst().write(0, bytes(700));
    for (int round = 0; round < rounds; round++) {
      List<Operation> operations = new ArrayList<>();
      for (Operation operation : Operation.values()) {
        operations.addAll(Collections.nCopies(operation.weight, operation));
      }
      Collections.shuffle(operations, random);
      for (Operation operation : operations) {
        // Favours one volume, so that its chains of snapshots and backups get long.
        ModelledVolume volume = random.nextBoolean() ? volumes.getFirst() : pick(volumes);
        say(
            "seed %d round %d: %s, %s on %s"
                .formatted(seed, round, operation, volume.name, volume.node()));
        perform(operation, volume);
      }
    }
    finish();
    return comparisons;
  }

  private void perform(Operation operation, ModelledVolume volume) throws Exception {
    switch (operation) {
      case WRITE -> write(volume);
      case TRIM -> trim(volume);
      case RESIZE -> resize(volume);
      case SNAPSHOT -> snapshots.add(snapshot(volume));
      case DELETE_SNAPSHOT -> deleteSnapshot();
      case CLONE ->
          adopt(
              snapshots.isEmpty() || random.nextBoolean()
                  ? cloneOf(volume)
                  : cloneOf(pick(snapshots)));
      case REWIND -> rewind(volume);
      case FAILOVER -> failOver(volume.node());
      case BACKUP -> backUp(volume);
      case PRUNE -> prune();
      case RESTORE -> {
        if (!backups.isEmpty()) {
          adopt(restore(pick(backups)));
        }
      }
      case DELTA -> copyChanges(volume);
    }
  }

  private void write(ModelledVolume volume) throws Exception {
    int count = 1 + random.nextInt(random.nextBoolean() ? 8 : 300);
    volume.write(random.nextInt(volume.blocks() - count + 1), bytes(count));
  }

  /** Random, compressible and zero blocks. */
  private byte[] bytes(int blocks) {
    byte[] bytes = new byte[blocks * BLOCK];
    random.nextBytes(bytes);
    for (int block = 0; block < blocks; block++) {
      Arrays.fill(
          bytes,
          block * BLOCK + pick(List.of(0, 100, BLOCK, BLOCK)),
          (block + 1) * BLOCK,
          (byte) 0);
    }
    return bytes;
  }

  /** Whole extents take another path through the block map than single blocks. */
  private void trim(ModelledVolume volume) throws Exception {
    int unit = random.nextBoolean() ? 1 : EXTENT_BLOCKS;
    int count = 1 + random.nextInt(200 / unit);
    volume.trim(unit * random.nextInt(volume.blocks() / unit - count + 1), unit * count);
  }

  private void resize(ModelledVolume volume) throws Exception {
    startNode(); // an expansion waits for every replica
    int size = volume.blocks() * BLOCK + Site.MIB;
    api("PATCH", "/volumes/" + volume.name, Map.of("sizeBytes", size));
    volume.expect(volume.content(), size);
    volume.write(volume.blocks() - 1, bytes(1));
  }

  private Point snapshot(ModelledVolume volume) throws Exception {
    return new Point(volume.csi.takeSnapshot(name()), volume, volume.content());
  }

  private void deleteSnapshot() throws Exception {
    if (!snapshots.isEmpty()) {
      Point snapshot = snapshots.remove(random.nextInt(snapshots.size()));
      snapshot.volume.csi.deleteSnapshot(snapshot.id);
    }
  }

  private ModelledVolume cloneOf(ModelledVolume source) throws Exception {
    CreateVolumeRequest.Builder request = request(source.blocks() * BLOCK);
    request.getVolumeContentSourceBuilder().getVolumeBuilder().setVolumeId(source.csi.id());
    return verified(
        "clone",
        open(request.getName(), CsiVolume.create(site.cluster, request), source.content()));
  }

  private ModelledVolume cloneOf(Point snapshot) throws Exception {
    CreateVolumeRequest.Builder request = request(snapshot.content.length);
    request.getVolumeContentSourceBuilder().getSnapshotBuilder().setSnapshotId(snapshot.id);
    return verified(
        "snapshot",
        open(request.getName(), CsiVolume.create(site.cluster, request), snapshot.content.clone()));
  }

  /** The safety snapshot stays, so a later rewind can undo this one. */
  private void rewind(ModelledVolume volume) throws Exception {
    List<Point> own = snapshots.stream().filter(it -> it.volume == volume).toList();
    Point point = own.isEmpty() ? snapshot(volume) : pick(own);
    if (own.isEmpty()) {
      snapshots.add(point);
      write(volume);
    }
    snapshots.add(snapshot(volume));
    volume.detach();
    api("PATCH", "/volumes/" + volume.name, Map.of("rollbackTo", point.id));
    volume.expect(point.content, volume.blocks() * BLOCK);
    volume.attach(liveNode());
    verified("rewind", volume);
  }

  /** The node stays off for the operations that follow, and then has to catch up. */
  private void failOver(String node) throws Exception {
    startNode();
    site.cluster.act("poweroff", node);
    down = Optional.of(node);
    for (ModelledVolume volume : volumes) {
      if (volume.node().equals(node)) {
        volume.csi.detach(node);
        volume.attach(liveNode());
        verified("failover", volume);
      }
    }
  }

  private void startNode() throws Exception {
    if (down.isPresent()) {
      site.cluster.act("start", down.get());
      down = Optional.empty();
      for (ModelledVolume volume : volumes) {
        new Copies(site.cluster, volume.csi.id()).awaitInSync(volume.node(), NODES.size());
      }
    }
  }

  private void backUp(ModelledVolume volume) throws Exception {
    String name = name();
    api(
        "POST",
        "/backups",
        Map.of("name", name, "target", "model", "volumes", List.of(volume.name)));
    site.awaitField("/backups/" + name, "state", "ready");
    backups.add(new Point(name, volume, volume.content()));
  }

  /** Any backup may go, including the base of others. */
  private void prune() throws Exception {
    if (!backups.isEmpty()) {
      deleteBackup(backups.remove(random.nextInt(backups.size())));
    }
  }

  private void deleteBackup(Point backup) throws Exception {
    api("DELETE", "/backups/" + backup.id, Map.of());
    await(
        backup.id + " is pruned",
        () -> site.get("/backups/" + backup.id).path("status").asInt() == 404);
  }

  private ModelledVolume restore(Point backup) throws Exception {
    String name = name();
    Map<String, Object> request = new HashMap<>(Map.of("name", name, "backup", backup.id));
    if (encrypted) {
      request.put("keySecret", keyFile.toString());
    }
    api("POST", "/restores", request);
    site.awaitField("/restores/" + name, "state", "done");
    CsiVolume restored =
        CsiVolume.existing(
            site.cluster, site.field("/volumes/" + name, "id"), CsiVolume.BLOCK, secrets);
    return verified("restore", open(name, restored, backup.content.clone()));
  }

  /** As a backup tool does: copies only the listed blocks, and then deletes its snapshot. */
  private void copyChanges(ModelledVolume volume) throws Exception {
    Point now = snapshot(volume);
    Point base = toolCopies.put(volume, now);
    byte[] copy = Arrays.copyOf(base == null ? new byte[0] : base.content, now.content.length);
    for (BlockMetadata range :
        base == null ? metadata.allocated(now.id) : metadata.delta(base.id, now.id)) {
      int offset = (int) range.getByteOffset();
      System.arraycopy(now.content, offset, copy, offset, (int) range.getSizeBytes());
    }
    ModelledVolume.assertSame("a copy of the changed blocks of " + now.id, copy, now.content);
    comparisons.merge(base == null ? "allocated" : "delta", 1, Integer::sum);
    volume.csi.deleteSnapshot(now.id);
  }

  /** The snapshots, clones and backups of a volume that makes way must outlive it. */
  private void adopt(ModelledVolume volume) throws Exception {
    if (volumes.size() == VOLUMES_MAX) {
      delete(volumes.remove(random.nextInt(VOLUMES_MAX)));
    }
    volumes.add(volume);
  }

  private void delete(ModelledVolume volume) throws Exception {
    volume.verify("a volume at its end");
    volume.detach();
    volume.csi.delete();
  }

  private void finish() throws Exception {
    startNode();
    for (ModelledVolume volume : volumes) {
      copyChanges(volume);
      delete(volume);
    }
    for (Point snapshot : snapshots) {
      delete(cloneOf(snapshot));
      snapshot.volume.csi.deleteSnapshot(snapshot.id);
    }
    while (!backups.isEmpty()) {
      Point backup = backups.remove(random.nextInt(backups.size()));
      delete(restore(backup));
      deleteBackup(backup);
    }
    await(
        "pruning has left no data",
        () -> Site.shell("find %s -type f -path '*/data/*'", target).isEmpty());
    await("no snapshot is left", () -> site.get("/snapshots").path("items").isEmpty());
  }

  /** Repeats a request while it is in progress. The CLI would cost a JVM start for each. */
  private void api(String method, String path, Map<String, ?> body) throws Exception {
    String data =
        body.isEmpty()
            ? ""
            : "-H content-type:application/json -d '"
                + new ObjectMapper().writeValueAsString(body)
                + "'";
    await(
        method + " " + path,
        () -> {
          String response =
              Site.shell(
                  "curl -sS -m 30 -w '\\n"
                      + "%%{http_code}' -X %s --unix-socket %s %s http://localhost/api/v1%s",
                  method, site.cluster.apiSocket(), data, path);
          if (response.contains("\"in-progress\"")) {
            return false;
          }
          assertThat(response).as("%s %s", method, path).containsPattern("(^|\n)2..$");
          return true;
        });
  }

  private CreateVolumeRequest.Builder request(int sizeBytes) {
    return CreateVolumeRequest.newBuilder()
        .setName(name())
        .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(sizeBytes))
        .addVolumeCapabilities(CsiVolume.capability(CsiVolume.BLOCK))
        .putAllSecrets(secrets)
        .putParameters("ashlar.io/replicas", "2")
        .putParameters("ashlar.io/compression", seed % 4 < 2 ? "none" : "zstd");
  }

  private ModelledVolume open(String name, CsiVolume csi, byte[] content) throws Exception {
    ModelledVolume volume = new ModelledVolume(site, name, csi, content);
    volume.attach(liveNode());
    return volume;
  }

  private ModelledVolume verified(String kind, ModelledVolume volume) throws Exception {
    volume.verify("the result of a " + kind);
    comparisons.merge(kind, 1, Integer::sum);
    return volume;
  }

  private String liveNode() {
    return pick(NODES.stream().filter(it -> !down.equals(Optional.of(it))).toList());
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private String name() {
    return "s" + seed + "-" + ++names;
  }
}
