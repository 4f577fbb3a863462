package io.ashlar.sanity.backup;

import static io.ashlar.sanity.backup.HistoryFamily.NODES;
import static io.ashlar.sanity.fixture.Checkout.shell;
import static io.ashlar.sanity.fixture.Waits.await;

import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.soak.FaultTimeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * One seed of {@link HistoryModelTest}, or one user of the soak test: random operations on a family
 * of volumes, each mirrored in byte arrays. The seed fixes the operations, but not the daemons'
 * timing.
 */
public final class HistoryRun {
  private static final int SOAK_POINTS_MAX = 3;

  private final HistoryFamily family;
  private final HistorySnapshots snapshots;
  private final HistoryBackups backups;
  private final List<HistoryOperation> round = new ArrayList<>();

  /**
   * Backups go to the target "model".
   *
   * @param use {@link CsiVolume#BLOCK} or a file system
   * @param faults those that the caller injects meanwhile
   */
  public HistoryRun(Site site, SnapshotClient metadata, long seed, String use, FaultTimeline faults)
      throws IOException {
    family = new HistoryFamily(site, seed, use, faults);
    snapshots = new HistorySnapshots(family, metadata);
    backups = new HistoryBackups(family);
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
    List<ModelledVolume> volumes = family.volumes;
    if (volumes.isEmpty()) {
      family.createFirst();
    }
    if (round.isEmpty()) {
      for (HistoryOperation it : HistoryOperation.values()) {
        round.addAll(
            Collections.nCopies(family.faults.isEnabled() ? it.soakWeight : it.weight, it));
      }
      round.removeIf(it -> it == HistoryOperation.DELTA && !family.raw);
      Collections.shuffle(round, family.random);
    }
    HistoryOperation operation = round.removeFirst();
    // Favours one volume, so that its chains of snapshots and backups get long.
    ModelledVolume volume = family.random.nextBoolean() ? volumes.getFirst() : family.pick(volumes);
    if (operation == HistoryOperation.REBUILD) {
      volume = volumes.getLast(); // the source of a linked clone cannot drop a replica
    }
    family.faults.note(
        "%s %s (%s) on %s".formatted(operation, volume.name, volume.csi.id(), volume.node()));
    perform(operation, volume);
  }

  /** Deletes restore points at random, so that a long run needs no more space than a short one. */
  public void expirePoints() throws Exception {
    while (snapshots.all().size() > SOAK_POINTS_MAX) {
      snapshots.deleteAny();
    }
    while (backups.count() > SOAK_POINTS_MAX) {
      backups.prune();
    }
  }

  private void perform(HistoryOperation operation, ModelledVolume volume) throws Exception {
    switch (operation) {
      case WRITE -> family.write(volume);
      case TRIM -> family.trim(volume);
      case RESIZE -> family.resize(volume);
      case SNAPSHOT -> snapshots.take(volume);
      case DELETE_SNAPSHOT -> snapshots.deleteAny();
      case CLONE -> family.adopt(snapshots.anyClone(volume));
      case ROLLBACK -> snapshots.rollBack(volume);
      case REWIND -> snapshots.rewind(volume);
      case MOVE -> {
        volume.move(family.liveNode());
        family.verified("move", volume);
      }
      case TRASH -> family.trashAndRestore(volume);
      case REBUILD -> family.rebuildReplica(volume);
      case FAILOVER -> family.failOver(volume.node());
      case BACKUP -> backups.backUp(volume);
      case PRUNE -> backups.prune();
      case RESTORE -> backups.restoreAny();
      case DELTA -> snapshots.copyChanges(volume);
    }
  }

  /** Reads each node's replica of every volume and snapshot. All must be in sync. */
  public void compareReplicas() throws Exception {
    for (ModelledVolume volume : family.volumes) {
      volume.detach(); // a mounted file system writes on its own
      compareReplicas(volume.csi.id(), volume.content());
      volume.attach(volume.node());
    }
    for (HistoryPoint snapshot : snapshots.all()) {
      compareReplicas(snapshot.id, snapshot.content);
    }
  }

  private void compareReplicas(String id, byte[] content) throws Exception {
    Site site = family.site;
    Path first = site.folder("replica-" + family.seed);
    shell("nbdcopy '%s' %s", site.nbd(NODES.getFirst(), "replica/" + id), first);
    for (String node : NODES.subList(1, NODES.size())) {
      shell("nbdcopy '%s' %s.other; cmp %2$s %2$s.other", site.nbd(node, "replica/" + id), first);
    }
    if (family.raw && !family.encrypted) {
      // A snapshot's export has the present size of its volume.
      byte[] stored = Arrays.copyOf(Files.readAllBytes(first), content.length);
      ModelledVolume.assertSame("a replica of " + id, stored, content);
    }
    family.compared("replica", NODES.size());
  }

  /** Reads and deletes everything. Returns how many comparisons of each kind passed. */
  public Map<String, Integer> finish() throws Exception {
    family.startNode();
    for (ModelledVolume volume : family.volumes) {
      if (family.raw) {
        snapshots.copyChanges(volume);
      }
      family.delete(volume);
    }
    snapshots.readAndDeleteAll();
    backups.restoreAndDeleteAll();
    return family.comparisons;
  }

  /**
   * For when every run has finished.
   *
   * @param target the directory of the backup target
   */
  public static void awaitNothingLeft(Site site, Path target) throws Exception {
    await(
        "pruning has left no data",
        () -> shell("find %s -type f -path '*/data/*'", target).isEmpty());
    await("no snapshot is left", () -> site.get("/snapshots").path("items").isEmpty());
  }
}
