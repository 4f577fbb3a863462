package io.ashlar.sanity.backup;

import static io.ashlar.sanity.backup.ModelledVolume.BLOCK;
import static io.ashlar.sanity.backup.Site.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ashlar.csi.v1.BlockMetadata;
import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.sanity.cluster.Copies;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.internal.soak.FaultTimeline;
import io.ashlar.sanity.internal.soak.RetryingApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * One seed of {@link HistoryModelTest}, or one user of the soak test: random operations on a family
 * of volumes, each mirrored in byte arrays. The seed fixes the operations, but not the daemons'
 * timing.
 */
public final class HistoryRun {
  private static final List<String> NODES = List.of("node1", "node2", "node3");
  private static final int VOLUMES_MAX = 3;
  private static final int SOAK_POINTS_MAX = 3;
  private static final int EXTENT_BLOCKS = 64;
  private static final String KEY = "A".repeat(43) + "=";

  /** With how often each occurs in a round of the model test, and of the soak test. */
  private enum Operation {
    WRITE(8, 5),
    TRIM(4, 2),
    RESIZE(1, 1),
    SNAPSHOT(3, 1),
    DELETE_SNAPSHOT(1, 1),
    CLONE(2, 2),
    ROLLBACK(2, 1),
    FAILOVER(1, 0),
    BACKUP(5, 2),
    PRUNE(2, 1),
    RESTORE(1, 1),
    DELTA(4, 1),
    REWIND(0, 1),
    MOVE(0, 1),
    TRASH(0, 1),
    REBUILD(0, 1);

    final int weight;
    final int soakWeight;

    Operation(int weight, int soakWeight) {
      this.weight = weight;
      this.soakWeight = soakWeight;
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
  private final FaultTimeline faults;
  private final RetryingApi api;
  private final String use;
  private final boolean raw;
  private final long seed;
  private final Random random;
  private final boolean encrypted;
  private final Map<String, String> secrets;
  private final Path keyFile;
  private final List<ModelledVolume> volumes = new CopyOnWriteArrayList<>();
  private final List<Point> snapshots = new ArrayList<>();
  private final List<Point> backups = new ArrayList<>();
  private final Map<ModelledVolume, Point> toolCopies = new HashMap<>();
  private final Map<String, Integer> comparisons = new TreeMap<>();
  private final List<Operation> round = new ArrayList<>();
  private Optional<String> down = Optional.empty();
  private int names;

  /**
   * Backups go to the target "model".
   *
   * @param use {@link CsiVolume#BLOCK} or a file system
   * @param faults those that the caller injects meanwhile
   */
  public HistoryRun(Site site, SnapshotClient metadata, long seed, String use, FaultTimeline faults)
      throws IOException {
    this.faults = faults;
    this.api = new RetryingApi(site.cluster, faults);
    this.use = use;
    this.raw = use.equals(CsiVolume.BLOCK);
    this.site = site;
    this.metadata = metadata;
    this.seed = seed;
    random = new Random(seed);
    encrypted = seed % 2 == 0;
    secrets = encrypted ? Map.of("encryption-key", KEY) : Map.of();
    keyFile = Files.writeString(site.cluster.folder("key-" + seed), "encryption-key=" + KEY);
  }

  /** Every round has each operation, shuffled. Returns how many comparisons of each kind passed. */
  Map<String, Integer> run(int rounds) throws Exception {
    for (int i = 0; i < rounds; i++) {
      do {
        step();
      } while (!round.isEmpty());
    }
    return finish();
  }

  /** Performs the next operation. */
  public void step() throws Exception {
    if (volumes.isEmpty()) {
      volumes.add(
          create(
              request(4 * Site.MIB)
                  .putParameters("ashlar.io/encryption", Boolean.toString(encrypted)),
              new byte[4 * Site.MIB]));
      volumes.getFirst().extendFile();
      volumes.getFirst().write(0, bytes(700));
    }
    if (round.isEmpty()) {
      for (Operation it : Operation.values()) {
        round.addAll(Collections.nCopies(faults.isEnabled() ? it.soakWeight : it.weight, it));
      }
      round.removeIf(it -> it == Operation.DELTA && !raw);
      Collections.shuffle(round, random);
    }
    Operation operation = round.removeFirst();
    // Favours one volume, so that its chains of snapshots and backups get long.
    ModelledVolume volume = random.nextBoolean() ? volumes.getFirst() : pick(volumes);
    if (operation == Operation.REBUILD) {
      volume = volumes.getLast(); // the source of a linked clone cannot drop a replica
    }
    faults.note(
        "%s %s (%s) on %s".formatted(operation, volume.name, volume.csi.id(), volume.node()));
    perform(operation, volume);
  }

  /**
   * Stages the node's volumes, as its kubelet does after a reboot. Until then an encrypted volume
   * has no key, and its snapshots wait. Any thread.
   */
  public void rebooted(String node) throws Exception {
    for (ModelledVolume volume : volumes) {
      volume.stageAgainIfOn(node);
    }
  }

  /** Deletes restore points at random, so that a long run needs no more space than a short one. */
  public void expirePoints() throws Exception {
    while (snapshots.size() > SOAK_POINTS_MAX) {
      deleteSnapshot();
    }
    while (backups.size() > SOAK_POINTS_MAX) {
      prune();
    }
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
      case ROLLBACK -> rollBack(volume);
      case REWIND -> rewind(volume);
      case MOVE -> {
        volume.move(liveNode());
        verified("move", volume);
      }
      case TRASH -> trashAndRestore(volume);
      case REBUILD -> rebuildReplica(volume);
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
    api.send("PATCH", "/volumes/" + volume.name, Map.of("sizeBytes", volumeBytes(size)));
    if (faults.isEnabled()) {
      volume.expandOnNode();
    }
    volume.expect(volume.content(), size);
    volume.write(volume.blocks() - 1, bytes(1));
  }

  private Point snapshot(ModelledVolume volume) throws Exception {
    String name = name();
    return new Point(faults.call(() -> volume.csi.takeSnapshot(name)), volume, volume.content());
  }

  private void deleteSnapshot() throws Exception {
    if (!snapshots.isEmpty()) {
      Point snapshot = snapshots.remove(random.nextInt(snapshots.size()));
      faults.retry(() -> snapshot.volume.csi.deleteSnapshot(snapshot.id));
    }
  }

  private ModelledVolume cloneOf(ModelledVolume source) throws Exception {
    CreateVolumeRequest.Builder request = request(source.blocks() * BLOCK);
    request.getVolumeContentSourceBuilder().getVolumeBuilder().setVolumeId(source.csi.id());
    return verified("clone", create(request, source.content()));
  }

  private ModelledVolume cloneOf(Point snapshot) throws Exception {
    CreateVolumeRequest.Builder request = request(snapshot.content.length);
    request.getVolumeContentSourceBuilder().getSnapshotBuilder().setSnapshotId(snapshot.id);
    return verified("snapshot", create(request, snapshot.content.clone()));
  }

  private Point earlierPoint(ModelledVolume volume) throws Exception {
    List<Point> own = snapshots.stream().filter(it -> it.volume == volume).toList();
    Point point = own.isEmpty() ? snapshot(volume) : pick(own);
    if (own.isEmpty()) {
      snapshots.add(point);
      write(volume);
    }
    return point;
  }

  /** The safety snapshot stays, so a later rollback can undo this one. */
  private void rollBack(ModelledVolume volume) throws Exception {
    Point point = earlierPoint(volume);
    snapshots.add(snapshot(volume));
    volume.detach();
    api.send("PATCH", "/volumes/" + volume.name, Map.of("rollbackTo", point.id));
    volume.expect(point.content, volume.blocks() * BLOCK);
    volume.attach(liveNode());
    volume.extendFile();
    verified("rewind", volume);
  }

  /** The controller takes the safety snapshot. A rewind that fails must leave the old data. */
  private void rewind(ModelledVolume volume) throws Exception {
    Point point = earlierPoint(volume);
    volume.detach();
    Instant begun = Instant.now();
    String path = "/volumes/" + volume.name + "/rewind";
    JsonNode previous = api.get(path).path("requested");
    api.sendOnce(
        "POST",
        path,
        Map.of("to", point.id),
        () -> !api.get(path).path("requested").equals(previous));
    JsonNode rewind = api.awaitState(path, "done|pending|failed");
    JsonNode safety =
        rewind.has("safetySnapshot")
            ? api.get("/snapshots/" + rewind.get("safetySnapshot").asText())
            : MissingNode.getInstance();
    if (safety.has("id")) {
      snapshots.add(new Point(safety.get("id").asText(), volume, volume.content()));
    }
    if (rewind.has("failure")) {
      assertThat(faults.since(begun)).as("faults that explain %s", rewind).isNotEmpty();
    } else {
      assertThat(safety.has("id")).as("the safety snapshot of %s exists", rewind).isTrue();
      volume.expect(point.content, volume.blocks() * BLOCK);
    }
    volume.attach(liveNode());
    volume.extendFile();
    verified(rewind.has("failure") ? "failed rewind" : "rewind", volume);
  }

  private void trashAndRestore(ModelledVolume volume) throws Exception {
    set(volume, "keep-deleted", "1h");
    delete(volume);
    String path = "/trash/" + volume.name;
    api.sendOnce("POST", path + "/restore", Map.of(), () -> api.get(path).isMissingNode());
    set(volume, "keep-deleted", "0");
    volume.attach(liveNode());
    verified("trash restore", volume);
  }

  /** Drops a replica, and has a new one built with all snapshots. */
  private void rebuildReplica(ModelledVolume volume) throws Exception {
    faults.expectRebuild(volume.csi.id());
    for (int copies : List.of(2, 3)) {
      set(volume, "replicas", Integer.toString(copies - 1));
      write(volume);
      api.await(
          "/volumes/" + volume.name,
          it ->
              it.path("copies")
                  .findValuesAsText("state")
                  .equals(Collections.nCopies(copies, "in-sync")));
      // Placement avoids a node for a minute if that still holds the dropped replica.
      Thread.sleep(copies == 2 ? 2_000 : 0);
    }
    verified("rebuild", volume);
  }

  private void set(ModelledVolume volume, String parameter, String value) throws Exception {
    api.send(
        "PATCH",
        "/volumes/" + volume.name,
        Map.of("parameters", Map.of("ashlar.io/" + parameter, value)));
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
    api.send(
        "POST",
        "/backups",
        Map.of("name", name, "target", "model", "volumes", List.of(volume.name)));
    api.awaitState("/backups/" + name, "ready");
    backups.add(new Point(name, volume, volume.content()));
  }

  /** Any backup may go, including the base of others. */
  private void prune() throws Exception {
    if (!backups.isEmpty()) {
      deleteBackup(backups.remove(random.nextInt(backups.size())));
    }
  }

  private void deleteBackup(Point backup) throws Exception {
    String path = "/backups/" + backup.id;
    api.sendOnce("DELETE", path, Map.of(), () -> api.get(path).isMissingNode());
    api.await(path, JsonNode::isMissingNode);
  }

  private ModelledVolume restore(Point backup) throws Exception {
    String name = name();
    Map<String, Object> request = new HashMap<>(Map.of("name", name, "backup", backup.id));
    if (encrypted) {
      request.put("keySecret", keyFile.toString());
    }
    api.send("POST", "/restores", request);
    api.awaitState("/restores/" + name, "done");
    CsiVolume restored =
        CsiVolume.existing(
            site.cluster, api.get("/volumes/" + name).path("id").asText(), use, secrets);
    return verified("restore", open(name, restored, backup.content.clone()));
  }

  /** As a backup tool does: copies only the listed blocks, and then deletes its snapshot. */
  private void copyChanges(ModelledVolume volume) throws Exception {
    Point now = snapshot(volume);
    Point base = toolCopies.put(volume, now);
    byte[] copy = Arrays.copyOf(base == null ? new byte[0] : base.content, now.content.length);
    for (BlockMetadata range :
        faults.call(
            () -> base == null ? metadata.allocated(now.id) : metadata.delta(base.id, now.id))) {
      int offset = (int) range.getByteOffset();
      System.arraycopy(now.content, offset, copy, offset, (int) range.getSizeBytes());
    }
    ModelledVolume.assertSame("a copy of the changed blocks of " + now.id, copy, now.content);
    comparisons.merge(base == null ? "allocated" : "delta", 1, Integer::sum);
    faults.retry(() -> volume.csi.deleteSnapshot(now.id));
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
    faults.retry(volume.csi::delete);
  }

  /** Reads each node's replica of every volume and snapshot. All must be in sync. */
  public void compareReplicas() throws Exception {
    for (ModelledVolume volume : volumes) {
      volume.detach(); // a mounted file system writes on its own
      compareReplicas(volume.csi.id(), volume.content());
      volume.attach(volume.node());
    }
    for (Point snapshot : snapshots) {
      compareReplicas(snapshot.id, snapshot.content);
    }
  }

  private void compareReplicas(String id, byte[] content) throws Exception {
    Path first = site.cluster.folder("replica-" + seed);
    Site.shell("nbdcopy '%s' %s", site.cluster.nbd(NODES.getFirst(), "replica/" + id), first);
    for (String node : NODES.subList(1, NODES.size())) {
      Site.shell(
          "nbdcopy '%s' %s.other; cmp %2$s %2$s.other",
          site.cluster.nbd(node, "replica/" + id), first);
    }
    if (raw && !encrypted) {
      // A snapshot's export has the present size of its volume.
      byte[] stored = Arrays.copyOf(Files.readAllBytes(first), content.length);
      ModelledVolume.assertSame("a replica of " + id, stored, content);
    }
    comparisons.merge("replica", NODES.size(), Integer::sum);
  }

  /** Reads and deletes everything. Returns how many comparisons of each kind passed. */
  public Map<String, Integer> finish() throws Exception {
    startNode();
    for (ModelledVolume volume : volumes) {
      if (raw) {
        copyChanges(volume);
      }
      delete(volume);
    }
    for (Point snapshot : snapshots) {
      delete(cloneOf(snapshot));
      faults.retry(() -> snapshot.volume.csi.deleteSnapshot(snapshot.id));
    }
    while (!backups.isEmpty()) {
      Point backup = backups.remove(random.nextInt(backups.size()));
      delete(restore(backup));
      deleteBackup(backup);
    }
    return comparisons;
  }

  /**
   * For when every run has finished.
   *
   * @param target the directory of the backup target
   */
  public static void awaitNothingLeft(Site site, Path target) throws Exception {
    await(
        "pruning has left no data",
        () -> Site.shell("find %s -type f -path '*/data/*'", target).isEmpty());
    await("no snapshot is left", () -> site.get("/snapshots").path("items").isEmpty());
  }

  /** XFS needs 300 MiB, and a smaller ext4 has no backup superblock for an interrupted resize. */
  private long volumeBytes(int contentBytes) {
    return contentBytes + (raw ? 0 : 300L * Site.MIB);
  }

  private CreateVolumeRequest.Builder request(int sizeBytes) {
    return CreateVolumeRequest.newBuilder()
        .setName(name())
        .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(volumeBytes(sizeBytes)))
        .addVolumeCapabilities(CsiVolume.capability(use))
        .putAllSecrets(secrets)
        .putParameters("ashlar.io/replicas", "2")
        .putParameters("ashlar.io/compression", seed % 4 < 2 ? "none" : "zstd");
  }

  private ModelledVolume create(CreateVolumeRequest.Builder request, byte[] content)
      throws Exception {
    if (faults.isEnabled() && request.hasVolumeContentSource()) {
      request.putParameters("ashlar.io/clone-mode", pick(List.of("full", "linked")));
    }
    return open(
        request.getName(), faults.call(() -> CsiVolume.create(site.cluster, request)), content);
  }

  private ModelledVolume open(String name, CsiVolume csi, byte[] content) throws Exception {
    ModelledVolume volume = new ModelledVolume(site, name, csi, content, raw, faults);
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
