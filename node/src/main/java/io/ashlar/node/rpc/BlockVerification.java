package io.ashlar.node.rpc;

import io.ashlar.block.BlockKind;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.store.ReplicaStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Reads blocks of a replica one at a time, in the volume and in each snapshot. Store loop only. */
final class BlockVerification {
  private final ReplicaStore store;
  private final Consumer<Optional<Set<Long>>> done;
  private final Deque<Long> addresses = new ArrayDeque<>();
  private final Set<Long> corrupt = new TreeSet<>();

  /**
   * @param done receives the corrupt blocks; empty if a read failed
   * @throws IllegalArgumentException if there are too many blocks, or one is outside the volume
   */
  BlockVerification(ReplicaStore store, List<Long> blocks, Consumer<Optional<Set<Long>>> done) {
    this.store = store;
    this.done = done;
    long end = Blocks.blocksIn(store.meta().sizeBytes());
    if (blocks.size() > ReplicaInventory.CORRUPT_ADDRESSES_MAX
        || blocks.stream().anyMatch(block -> block < 0 || block >= end)) {
      throw new IllegalArgumentException(
          "expected at most %d blocks below %d"
              .formatted(ReplicaInventory.CORRUPT_ADDRESSES_MAX, end));
    }
    for (long block : blocks) {
      addresses.add(block);
      store.snapshots().forEach(snapshot -> addresses.add(Address.of(snapshot.number(), block)));
    }
  }

  void run() {
    addresses.removeIf(address -> corrupt.contains(Address.block(address)));
    Long address = addresses.poll();
    if (address == null) {
      done.accept(Optional.of(corrupt));
      return;
    }
    store.read(
        address,
        1,
        (result, run) -> {
          if (result != ReplicaStore.Result.OK) {
            done.accept(Optional.empty());
            return;
          }
          if (run.has(BlockKind.CORRUPT)) {
            corrupt.add(Address.block(address));
          }
          run.release();
          run();
        });
  }
}
