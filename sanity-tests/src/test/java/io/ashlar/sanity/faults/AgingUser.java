package io.ashlar.sanity.faults;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.NbdExport;
import io.ashlar.sanity.faults.StampedVolume.Kind;
import io.ashlar.sanity.faults.StampedVolume.Snapshot;
import io.ashlar.sanity.soak.FaultTimeline;
import io.ashlar.sanity.soak.RetryingApi;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.zip.CRC32C;

/**
 * One node's user in {@link AgedPoolTest}: random operations on its volumes, which also steer the
 * pools towards {@link #FULL_PERCENT}. Each snapshot is compared with its model before it expires.
 */
final class AgingUser {
  static final int FULL_PERCENT = 85;

  /** Of three users, they overfill a pool of 2 GiB, and their maps a cache of 8 MiB. */
  private static final List<Kind> KINDS =
      List.of(
          new Kind(80, "none", false),
          new Kind(80, "none", true),
          new Kind(144, "lz4", false),
          new Kind(144, "lz4", true),
          new Kind(144, "lz4", true),
          new Kind(144, "zstd", true));

  private static final int SNAPSHOTS_MAX = 6;
  private static final int FILL_EXTENTS = 32;

  private enum Operation {
    WRITE(8),
    TRIM(3),
    SNAPSHOT(3),
    EXPIRE(1),
    ROLLBACK(1),
    CLONE(1);

    final int perRound;

    Operation(int perRound) {
      this.perRound = perRound;
    }
  }

  private final RetryingApi api;
  private final List<String> nodes;
  private final String node;
  private final SplittableRandom random;
  private final List<StampedVolume> volumes = new ArrayList<>();
  private final List<Snapshot> snapshots = new ArrayList<>();
  private final List<Operation> round = new ArrayList<>();
  private final Map<String, Integer> counts = new TreeMap<>();
  private StampedVolume favourite;
  private int names;

  AgingUser(RetryingApi api, List<String> nodes, String node, SplittableRandom random)
      throws Exception {
    this.api = api;
    this.nodes = nodes;
    this.node = node;
    this.random = random;
    for (Kind kind : KINDS) {
      volumes.add(StampedVolume.create(api, node, name(), kind));
    }
    favourite = volumes.getFirst();
  }

  /** Of the fullest pool. */
  static double fullPercent(RetryingApi api) throws Exception {
    return api.get("/nodes").findParents("freeBytes").stream()
        .filter(pool -> pool.path("totalBytes").asLong() > 0)
        .mapToDouble(pool ->
            100 - 100.0 * pool.path("freeBytes").asLong() / pool.path("totalBytes").asLong())
        .max()
        .orElse(FULL_PERCENT); // no node has reported since a blackout
  }

  void fill() throws Exception {
    pick(volumes).fill(FILL_EXTENTS, random);
  }

  void step() throws Exception {
    Instant begun = Instant.now();
    performNext();
    if (!api.faults().since(begun).isEmpty()) {
      // An idle volume would recover from a power cut only at its next use, after the round.
      for (StampedVolume volume : volumes) {
        volume.scatter(1, random);
      }
    }
  }

  private void performNext() throws Exception {
    if (round.isEmpty()) {
      for (Operation operation : Operation.values()) {
        round.addAll(Collections.nCopies(operation.perRound, operation));
      }
      Collections.shuffle(round, random);
      favourite = pick(volumes);
    }
    double percent = fullPercent(api);
    if (percent > FULL_PERCENT + 1) {
      perform(random.nextInt(4) == 0 ? Operation.EXPIRE : Operation.TRIM, pick(volumes), percent);
      return;
    }
    if (percent < FULL_PERCENT - 2) {
      fill();
    }
    // Favours one volume, so that it gets a chain of snapshots.
    perform(round.removeFirst(), random.nextBoolean() ? favourite : pick(volumes), percent);
  }

  private void perform(Operation operation, StampedVolume volume, double percent) throws Exception {
    api.faults().note("%s: %s %s at %.1f%%".formatted(node, operation, volume.id(), percent));
    // The operation then meets buffered writes of its own volume.
    volume.scatter(operation == Operation.WRITE ? 1 + random.nextInt(4000) : 200, random);
    switch (operation) {
      case WRITE -> count("write");
      case TRIM -> trim(volume);
      case SNAPSHOT -> snapshot(volume);
      case EXPIRE -> expireAny();
      case ROLLBACK -> rollBack(volume);
      case CLONE -> replaceClone(percent);
    }
  }

  /** Whole extents take another path through the buffer than single blocks. */
  private void trim(StampedVolume volume) throws Exception {
    int unit = random.nextBoolean() ? 1 : EXTENT_BLOCKS;
    int count = 1 + random.nextInt(4096 / unit);
    int first = random.nextInt(volume.content().blocks() / unit - count + 1);
    volume.trim(unit * first, unit * count);
    count("trim");
  }

  private Snapshot snapshot(StampedVolume volume) throws Exception {
    if (snapshots.size() == SNAPSHOTS_MAX) {
      expireAny();
    }
    String name = name();
    Snapshot taken = onceThereIsRoom(() -> volume.snapshot(name));
    snapshots.add(taken);
    count("snapshot");
    volume.scatter(500, random); // the buffer now has writes from both sides of it
    return taken;
  }

  /** A pool refuses snapshots and replicas from 90% on, which the other users can reach briefly. */
  private <T> T onceThereIsRoom(Callable<T> creation) throws Exception {
    Instant end = Instant.now().plus(FaultTimeline.TIMEOUT);
    while (true) {
      try {
        return creation.call();
      } catch (StampedVolume.NoRoomException refused) {
        if (Instant.now().isAfter(end)) {
          throw refused;
        }
        api.faults().note("%s frees space after %s".formatted(node, refused.getMessage()));
        count("refusal");
        trim(pick(volumes));
        Thread.sleep(1_000); // until the nodes have reported the space
      }
    }
  }

  private StampedVolume cloneOf(Snapshot snapshot, String user, String mode) throws Exception {
    String name = name();
    StampedVolume clone = onceThereIsRoom(() -> StampedVolume.cloneOf(snapshot, user, name, mode));
    api.faults()
        .expectRebuild(clone.id()); // it begins without a replica in a pool that has no room
    return clone;
  }

  private Snapshot anySnapshotOf(StampedVolume volume) throws Exception {
    List<Snapshot> own = snapshots.stream().filter(it -> it.volume() == volume).toList();
    return own.isEmpty() ? snapshot(volume) : pick(own);
  }

  private void expireAny() throws Exception {
    if (!snapshots.isEmpty()) {
      expire(pick(snapshots));
    }
  }

  /** A clone can be read during a fault, and decrypts. It reads the replica of its own node. */
  private void expire(Snapshot snapshot) throws Exception {
    StampedVolume reader = cloneOf(snapshot, pick(nodes), "linked");
    reader.verify("a clone of " + snapshot.id());
    reader.delete();
    count("compared snapshot");
    compareReplicas(snapshot.id(), snapshot.volume(), snapshot.content());
    snapshot.volume().deleteSnapshot(snapshot);
    snapshots.remove(snapshot);
  }

  private void rollBack(StampedVolume volume) throws Exception {
    volume.rollBack(anySnapshotOf(volume));
    volume.verify("the result of a rollback");
    count("rollback");
  }

  /** The clone is then used like the other volumes. */
  private void replaceClone(double percent) throws Exception {
    if (volumes.size() > KINDS.size()) {
      StampedVolume old = volumes.removeLast();
      compareAndExpire(old);
      old.delete();
      favourite = pick(volumes);
    }
    // A full clone takes 6% of a pool, so there is room for only one user's.
    boolean full = node.equals(nodes.getFirst()) && percent < FULL_PERCENT && random.nextBoolean();
    String mode = full ? "full" : "linked";
    volumes.add(cloneOf(anySnapshotOf(pick(volumes)), node, mode));
    volumes.getLast().verify("a new clone");
    count(mode + " clone");
  }

  private void compareAndExpire(StampedVolume volume) throws Exception {
    volume.verify("a volume at its end");
    count("compared volume");
    compareReplicas(volume.id(), volume, volume.content());
    for (Snapshot snapshot : List.copyOf(snapshots)) {
      if (snapshot.volume() == volume) {
        expire(snapshot);
      }
    }
  }

  /** Reads each node's own data. That counts only between faults, when none of it is stale. */
  private void compareReplicas(String id, StampedVolume volume, BlockStamps content)
      throws Exception {
    Instant begun = Instant.now();
    if (!api.faults().since(begun).isEmpty()) {
      return;
    }
    try {
      Set<Long> checksums = new HashSet<>();
      for (String holder : inSyncNodes(volume)) {
        try (NbdExport replica = new NbdExport(api.cluster(), holder, "replica/" + id)) {
          if (volume.isEncrypted()) {
            checksums.add(checksum(replica, volume.mebibytes()));
          } else {
            content.assertHeldBy(replica, "the replica of %s on %s".formatted(id, holder));
          }
        }
      }
      assertThat(checksums).as("checksums of the replicas of %s", id).hasSizeLessThan(2);
      count("compared replicas");
    } catch (IOException | AssertionError failed) {
      if (api.faults().since(begun).isEmpty()) {
        throw failed;
      }
    }
  }

  private List<String> inSyncNodes(StampedVolume volume) throws Exception {
    List<String> holders =
        api.get("/volumes/" + volume.id())
            .path("copies")
            .valueStream()
            .filter(copy -> copy.path("state").asText().equals("in-sync"))
            .map(copy -> copy.path("node").asText())
            .toList();
    assertThat(holders).as("in-sync replicas of %s", volume.id()).isNotEmpty();
    return holders;
  }

  private static long checksum(NbdExport export, int mebibytes) throws IOException {
    CRC32C crc = new CRC32C();
    for (long at = 0; at < mebibytes; at++) {
      crc.update(export.read(at << 20, 1 << 20));
    }
    return crc.getValue();
  }

  /** Compares all that is left. Returns how often each kind of step has passed. */
  Map<String, Integer> finish() throws Exception {
    for (StampedVolume volume : volumes) {
      compareAndExpire(volume);
    }
    return counts;
  }

  private void count(String kind) {
    counts.merge(kind, 1, Integer::sum);
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private String name() {
    return node + "-" + ++names;
  }
}
