package io.ashlar.store.replica;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Blocks;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * A replica's extents that await repair. Each is read again before it is reported. Bounded: the
 * next scrub finds those that did not fit. Loop thread only.
 */
public final class RepairQueue {
  private static final int EXTENTS_MAX = 4096;
  private static final int BLOCKS_MAX = 4096;

  private final NavigableSet<Long> extents = new TreeSet<>();
  private final NavigableSet<Long> corruptBlocks = new TreeSet<>();
  private final LongConsumer verify;
  private OptionalLong confirmed = OptionalLong.empty();
  private long at = -1;
  private boolean verifying;

  /** The extent under verification was added again, so the result may be out of date. */
  private boolean again;

  /**
   * @param verify reads an extent and calls {@link #verified}
   */
  RepairQueue(LongConsumer verify) {
    this.verify = verify;
  }

  public void add(long extent) {
    add(extent, 1);
  }

  public void add(long firstExtent, int count) {
    for (int i = 0; i < count && extents.size() < EXTENTS_MAX; i++) {
      extents.add(firstExtent + i);
      again |= firstExtent + i == at;
    }
    verifyNext();
  }

  /** The block at this address has failed its check. */
  public void addBlock(long address) {
    long extent = address >>> Blocks.EXTENT_SHIFT;
    // Only the verification of a queued extent is certain to clear the block again.
    if (extents.contains(extent) || extents.size() < EXTENTS_MAX) {
      corruptBlocks.add(address);
      if (corruptBlocks.size() > BLOCKS_MAX) {
        corruptBlocks.removeLast();
      }
      add(extent);
    }
  }

  /** Updates the known corruption from the result of any read. */
  void blocksRead(BlockRun run) {
    forget(run.firstBlock(), run.endBlock());
    for (int i = 0; i < run.count(); i++) {
      if (run.kinds()[i] == BlockKind.CORRUPT) {
        addBlock(run.firstBlock() + i);
      }
    }
  }

  private void forget(long firstAddress, long endAddress) {
    if (!corruptBlocks.isEmpty()) {
      corruptBlocks.subSet(firstAddress, endAddress).clear();
    }
  }

  /** The addresses of the blocks that were corrupt when last read. */
  Stream<Long> corruptBlocks() {
    return corruptBlocks.stream();
  }

  /** An extent that was recently confirmed corrupt, in round-robin order. */
  public OptionalLong take() {
    OptionalLong found = confirmed;
    confirmed = OptionalLong.empty();
    verifyNext();
    return found;
  }

  private void verifyNext() {
    if (verifying || confirmed.isPresent() || extents.isEmpty()) {
      return;
    }
    Long next = extents.higher(at);
    at = next == null ? extents.first() : next;
    verifying = true;
    again = false;
    verify.accept(at);
  }

  void verified(long extent, boolean corrupt) {
    verifying = false;
    if (corrupt) {
      confirmed = OptionalLong.of(extent);
    } else {
      if (!again) {
        extents.remove(extent);
        forget(extent << Blocks.EXTENT_SHIFT, (extent + 1) << Blocks.EXTENT_SHIFT);
      }
      verifyNext();
    }
  }
}
