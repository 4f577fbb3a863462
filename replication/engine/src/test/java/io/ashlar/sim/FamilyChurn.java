package io.ashlar.sim;

import io.ashlar.model.Blocks;
import io.ashlar.model.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A source is written and resyncs beneath its linked clones, of which one may be in use. They stay
 * readable on the node that catches up, also when its peer is lost meanwhile (I33).
 */
final class FamilyChurn {
  private static final int EXTENTS = 3;
  private static final int HOT_BLOCKS = 16;
  private static final int ROUNDS = 2;

  private final LiveCluster cluster;
  private final SimRng rng;
  private final LiveNode home;
  private final LiveNode target;
  private final List<LiveNode> peers;
  private final List<LiveVolume> clones = new ArrayList<>();

  /** The attached volumes, the source first. */
  private final List<LiveVolume> active = new ArrayList<>();

  private LiveVolume source;

  FamilyChurn(SimRng rng, DiskProfile disk, LinkProfile link) {
    this.rng = rng;
    cluster = new LiveCluster(rng, disk, link, rng.oneIn(2) ? 0 : 2);
    cluster.skewNanosMax = rng.oneIn(2) ? 0 : LiveCluster.SECOND / 10;
    home = cluster.node(0);
    target = cluster.node(1);
    peers = rng.oneIn(4) ? List.of(home, cluster.node(2)) : List.of(home);
  }

  void run() {
    source = cluster.volume(peers.size() + 1);
    Liveness.fill(source, EXTENTS, HOT_BLOCKS);
    if (rng.oneIn(3)) {
      LiveVolume image = source;
      source = image.linkedClone(image.snapshot(Integer.MAX_VALUE));
      image.detach();
    }
    active.add(source);
    for (int round = 0; round < ROUNDS; round++) {
      churn(rng.nextInt(6));
      addClone();
      churn(rng.oneIn(2) ? 0 : 2);
      interruptTarget();
      source.write(0, 1);
      churn(4 + rng.nextInt(10));
      target.start();
      catchUp();
      while (active.size() > 1) {
        active.removeLast().detach();
      }
    }
    cluster.pass(3); // merges
    source.verify();
    clones.forEach(LiveVolume::verify);
  }

  private void addClone() {
    Liveness.fill(source, rng.nextInt(EXTENTS + 1), 1);
    Snapshot snapshot = source.snapshot(Integer.MAX_VALUE);
    // A clone gets no replica beside one that was evicted meanwhile.
    cluster.await(
        "a source's resync",
        120,
        () ->
            isInSyncEverywhere(source)
                && Stream.concat(peers.stream(), Stream.of(target))
                    .allMatch(it -> source.store(it).meta().incomplete().isEmpty()));
    LiveVolume clone = source.linkedClone(snapshot);
    clones.add(clone);
    if (rng.oneIn(3)) {
      active.add(clone);
    } else {
      clone.detach();
    }
  }

  private void interruptTarget() {
    if (rng.oneIn(2)) {
      target.kill();
    } else {
      target.losePower();
    }
  }

  private void catchUp() {
    boolean losesHome = rng.oneIn(2);
    for (int step = 0; !active.stream().allMatch(this::isInSyncEverywhere); step++) {
      cluster.atMost("steps of a resync", step, 3_000);
      churn(1);
      if (source.store(target).meta().incomplete().isEmpty()) {
        continue;
      }
      clones.forEach(
          it -> cluster.expect(it.store(target).isComplete(), "I33: a clone lost its source"));
      if (losesHome && rng.oneIn(3)) {
        losesHome = false;
        serveWithoutHome();
      } else if (rng.oneIn(40)) {
        interruptTarget();
        target.start();
        cluster.await("a restart", 30, () -> clones.getLast().store(target).isComplete());
      }
    }
    clones.forEach(it -> cluster.expect(it.readsSourceOn(target), "a clone is flattened unasked"));
  }

  private boolean isInSyncEverywhere(LiveVolume volume) {
    return volume.isInSync(target) && peers.stream().allMatch(volume::isInSync);
  }

  /** An idle clone is used beside the outdated source, whose attached node has lost power. */
  private void serveWithoutHome() {
    // An unclean replica waits for a peer that may have kept its power, whatever its source does.
    List<LiveVolume> idle =
        clones.stream()
            .filter(it -> !active.contains(it) && !it.store(target).meta().unclean())
            .toList();
    if (idle.isEmpty()) {
      return;
    }
    LiveVolume clone = idle.get(rng.nextInt(idle.size()));
    active.forEach(LiveVolume::detach);
    // A replica that reaches neither of two peers does not evict them by itself (I37).
    home.losePower();
    clone.attach(target);
    change(clone);
    for (int extent = 0; extent < EXTENTS; extent++) {
      clone.readAndVerify((long) extent * Blocks.EXTENT_BLOCKS, HOT_BLOCKS);
    }
    clone.awaitRequests(30);
    clone.detach();
    home.start();
    clone.attach(target);
    cluster.await("a clone's resync", 120, () -> isInSyncEverywhere(clone));
    clone.detach();
    active.forEach(it -> it.attach(home));
  }

  private void churn(int steps) {
    for (int i = 0; i < steps; i++) {
      change(rng.oneIn(3) ? active.getLast() : source);
      cluster.events.runUntil(cluster.events.now() + rng.between(0, LiveCluster.SECOND / 10));
    }
  }

  private void change(LiveVolume volume) {
    long extent = (long) rng.nextInt(EXTENTS) * Blocks.EXTENT_BLOCKS;
    long block = extent + rng.nextInt(HOT_BLOCKS - 4);
    switch (rng.nextInt(12)) {
      case 0 -> volume.trim(extent, Blocks.EXTENT_BLOCKS);
      case 1, 2 -> volume.trim(block, 1 + rng.nextInt(4));
      case 3, 4 -> {
        volume.snapshot(Integer.MAX_VALUE);
        volume.thinSnapshots(rng.nextInt(4));
      }
      default -> volume.write(block, 1 + rng.nextInt(4));
    }
    volume.awaitRequests(30);
  }
}
