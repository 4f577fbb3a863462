package io.ashlar.sanity.backup;

import static io.ashlar.sanity.backup.ModelledVolume.BLOCK;

import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.sanity.cluster.Copies;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.soak.FaultTimeline;
import io.ashlar.sanity.soak.RetryingApi;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** The volumes of one {@link HistoryRun}, and the operations that involve no restore point. */
final class HistoryFamily {
  static final List<String> NODES = List.of("node1", "node2", "node3");
  static final String KEY = "A".repeat(43) + "=";

  private static final int VOLUMES_MAX = 3;
  private static final int EXTENT_BLOCKS = 64;

  final Site site;
  final FaultTimeline faults;
  final RetryingApi api;
  final long seed;
  final Random random;
  final boolean raw;
  final boolean encrypted;
  final List<ModelledVolume> volumes = new ArrayList<>();

  /** How many of each kind have passed. */
  final Map<String, Integer> comparisons = new TreeMap<>();

  private final String use;
  private final Map<String, String> secrets;
  private Optional<String> down = Optional.empty();
  private int names;

  HistoryFamily(Site site, long seed, String use, FaultTimeline faults) {
    this.site = site;
    this.faults = faults;
    this.api = new RetryingApi(site, faults);
    this.seed = seed;
    this.use = use;
    random = new Random(seed);
    raw = use.equals(CsiVolume.BLOCK);
    encrypted = seed % 2 == 0;
    secrets = encrypted ? Map.of("encryption-key", KEY) : Map.of();
  }

  void createFirst() throws Exception {
    volumes.add(
        create(
            request(4 * Site.MIB)
                .putParameters("ashlar.io/encryption", Boolean.toString(encrypted)),
            new byte[4 * Site.MIB]));
    volumes.getFirst().extendFile();
    volumes.getFirst().write(0, bytes(700));
  }

  void trashAndRestore(ModelledVolume volume) throws Exception {
    set(volume, "keep-deleted", "1h");
    delete(volume);
    String path = "/trash/" + volume.name;
    api.sendOnce("POST", path + "/restore", Map.of(), () -> api.get(path).isMissingNode());
    set(volume, "keep-deleted", "0");
    volume.attach(liveNode());
    verified("trash restore", volume);
  }

  /** Drops a replica, and has a new one built with all snapshots. */
  void rebuildReplica(ModelledVolume volume) throws Exception {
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
    }
    verified("rebuild", volume);
  }

  private void set(ModelledVolume volume, String parameter, String value) throws Exception {
    api.send(
        "PATCH",
        "/volumes/" + volume.name,
        Map.of("parameters", Map.of("ashlar.io/" + parameter, value)));
  }

  void write(ModelledVolume volume) throws Exception {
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
  void trim(ModelledVolume volume) throws Exception {
    int unit = random.nextBoolean() ? 1 : EXTENT_BLOCKS;
    int count = 1 + random.nextInt(200 / unit);
    volume.trim(unit * random.nextInt(volume.blocks() / unit - count + 1), unit * count);
  }

  void resize(ModelledVolume volume) throws Exception {
    startNode(); // an expansion waits for every replica
    int size = volume.blocks() * BLOCK + Site.MIB;
    api.send("PATCH", "/volumes/" + volume.name, Map.of("sizeBytes", volumeBytes(size)));
    if (faults.isEnabled()) {
      volume.expandOnNode();
    } else {
      volume.awaitDeviceSize(size);
    }
    volume.expect(volume.content(), size);
    volume.write(volume.blocks() - 1, bytes(1));
  }

  /** The node stays off for the operations that follow, and then has to catch up. */
  void failOver(String node) throws Exception {
    startNode();
    site.act("poweroff", node);
    down = Optional.of(node);
    for (ModelledVolume volume : volumes) {
      if (volume.node().equals(node)) {
        volume.csi.detach(node);
        volume.attach(liveNode());
        verified("failover", volume);
      }
    }
  }

  void startNode() throws Exception {
    if (down.isPresent()) {
      site.act("start", down.get());
      down = Optional.empty();
      for (ModelledVolume volume : volumes) {
        new Copies(site, volume.csi.id()).awaitInSync(volume.node(), NODES.size());
      }
    }
  }

  /** The snapshots, clones and backups of a volume that makes way must outlive it. */
  void adopt(ModelledVolume volume) throws Exception {
    if (volumes.size() == VOLUMES_MAX) {
      delete(volumes.remove(random.nextInt(VOLUMES_MAX)));
    }
    volumes.add(volume);
  }

  void delete(ModelledVolume volume) throws Exception {
    volume.verify("a volume at its end");
    volume.detach();
    faults.retry(volume.csi::delete);
  }

  /** XFS needs 300 MiB, and a smaller ext4 has no backup superblock for an interrupted resize. */
  private long volumeBytes(int contentBytes) {
    return contentBytes + (raw ? 0 : 300L * Site.MIB);
  }

  CreateVolumeRequest.Builder request(int sizeBytes) {
    return CreateVolumeRequest.newBuilder()
        .setName(name())
        .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(volumeBytes(sizeBytes)))
        .addVolumeCapabilities(CsiVolume.capability(use))
        .putAllSecrets(secrets)
        .putParameters("ashlar.io/replicas", "2")
        .putParameters("ashlar.io/compression", seed % 4 < 2 ? "none" : "zstd");
  }

  ModelledVolume create(CreateVolumeRequest.Builder request, byte[] content) throws Exception {
    if (faults.isEnabled() && request.hasVolumeContentSource()) {
      request.putParameters("ashlar.io/clone-mode", pick(List.of("full", "linked")));
    }
    return open(request.getName(), faults.call(() -> CsiVolume.create(site, request)), content);
  }

  /** Attaches a volume that the API has created. */
  ModelledVolume open(String name, byte[] content) throws Exception {
    String id = api.get("/volumes/" + name).path("id").asText();
    return open(name, CsiVolume.existing(site, id, use, secrets), content);
  }

  private ModelledVolume open(String name, CsiVolume csi, byte[] content) throws Exception {
    ModelledVolume volume = new ModelledVolume(site, name, csi, content, raw, faults);
    volume.attach(liveNode());
    return volume;
  }

  ModelledVolume verified(String kind, ModelledVolume volume) throws Exception {
    volume.verify("the result of a " + kind);
    compared(kind, 1);
    return volume;
  }

  void compared(String kind, int count) {
    comparisons.merge(kind, count, Integer::sum);
  }

  String liveNode() {
    return pick(NODES.stream().filter(it -> !down.equals(Optional.of(it))).toList());
  }

  <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  String name() {
    return "s" + seed + "-" + ++names;
  }
}
