package io.ashlar.sim;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.Payload;
import io.ashlar.codec.BlockEncoder;
import io.ashlar.codec.EncodedBlocks;
import io.ashlar.model.Blocks;
import io.ashlar.model.Compression;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Version;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import io.ashlar.store.ReplicaStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Another volume on every node, which overwrites and syncs a few blocks for the whole run. So the
 * disks are shared, and their fair queues are in use, beneath every fault.
 */
final class SimNeighbour {
  private static final VolumeId VOLUME = new VolumeId("neighbour");
  private static final int BLOCKS = 8;

  private final SimCluster cluster;
  private final SimRng rng;
  private final BlockEncoder sealer;

  /** By node, the life of the process in which a request is unfinished. */
  private final Map<SimNode, Long> waiting = new HashMap<>();

  private long writes;

  SimNeighbour(SimCluster cluster, SimRng rng) {
    this.cluster = cluster;
    this.rng = rng;
    this.sealer = new BlockEncoder(Compression.NONE, cluster.pool(), null);
  }

  void start() {
    for (SimNode node : cluster.nodes()) {
      long life = node.life();
      if (node.up() && !node.paused() && !Long.valueOf(life).equals(waiting.get(node))) {
        waiting.put(node, life);
        node.run(life, () -> request(node, () -> waiting.remove(node)));
      }
    }
    cluster.events().after(rng.between(SimCluster.SECOND / 20, SimCluster.SECOND / 2), this::start);
  }

  /** A full or failed disk may refuse it. */
  private void request(SimNode node, Runnable done) {
    Optional<ReplicaStore> store = node.replicas().store(VOLUME);
    if (store.isEmpty()) {
      View view = new View(1, List.of(1L), 79, 0);
      node.replicas()
          .create(
              ReplicaMeta.created(VOLUME, 1, 1, (long) BLOCKS * Blocks.BLOCK_BYTES, view),
              _ -> done.run());
      return;
    }
    int block = rng.nextInt(BLOCKS);
    long version = Version.of(1, ++writes);
    Payload plain = cluster.pool().lease(Blocks.BLOCK_BYTES);
    Stamps.fill(plain.view(), Blocks.BLOCK_BYTES, writes);
    EncodedBlocks sealed = sealer.seal(plain, block, version);
    BlockRun run =
        new BlockRun(
            block,
            new BlockKind[] {BlockKind.DATA},
            new long[] {version},
            sealed.crcs(),
            sealed.seals(),
            sealed.payload());
    store
        .get()
        .applyIfNewer(
            run,
            false,
            result -> {
              if (result == ReplicaStore.Result.OK && rng.oneIn(2)) {
                store.get().sync(_ -> done.run());
              } else {
                done.run();
              }
            });
  }
}
