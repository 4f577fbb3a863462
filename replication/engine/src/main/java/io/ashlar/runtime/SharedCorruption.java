package io.ashlar.runtime;

import io.ashlar.block.BlockKind;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.schedule.IoOwner;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The corrupt blocks of a source that one clone still reads. The clone reports them as its own, so
 * that its coordinator can repair them, and a loss shows on every volume that it affects. Loop
 * thread only.
 */
final class SharedCorruption {
  /** The clone may overwrite a block while the source's list stays the same. */
  private static final long RECHECK_NANOS = 10_000_000_000L;

  private final ReplicaStore clone;
  private NavigableSet<Long> addresses = new TreeSet<>();
  private List<Long> suspects = List.of();
  private long checkedAtNanos;
  private boolean checking;
  private long lastExtent = -1;

  SharedCorruption(ReplicaStore clone) {
    this.clone = clone;
  }

  Stream<Long> addresses() {
    return addresses.stream();
  }

  /** In round-robin order. */
  OptionalLong nextExtent() {
    if (addresses.isEmpty()) {
      return OptionalLong.empty();
    }
    Long next = addresses.ceiling((lastExtent + 1) << Blocks.EXTENT_SHIFT);
    lastExtent = (next == null ? addresses.first() : next) >>> Blocks.EXTENT_SHIFT;
    return OptionalLong.of(lastExtent);
  }

  void update(List<Long> corruptInSource, long nowNanos) {
    long end = Blocks.blocksIn(clone.meta().sizeBytes());
    List<Long> blocks =
        corruptInSource.stream().map(Address::block).filter(it -> it < end).distinct().toList();
    if (!checking && (!blocks.equals(suspects) || nowNanos - checkedAtNanos >= RECHECK_NANOS)) {
      checking = true;
      suspects = blocks;
      checkedAtNanos = nowNanos;
      check(new ArrayDeque<>(blocks), new TreeSet<>());
    }
  }

  /** If any snapshot inherits a block, the oldest does. */
  private void check(Deque<Long> left, NavigableSet<Long> found) {
    Long address = left.poll();
    if (address == null) {
      addresses = found;
      checking = false;
      return;
    }
    clone.read(
        address,
        1,
        IoOwner.COPY,
        (result, run) -> {
          if (result == ReplicaStore.Result.OK) {
            if (run.has(BlockKind.CORRUPT)) {
              found.add(address);
            } else if (Address.snapshot(address) == 0 && !clone.snapshots().isEmpty()) {
              left.addFirst(Address.of(clone.snapshots().getFirst().number(), address));
            }
            run.release();
          }
          check(left, found);
        });
  }
}
