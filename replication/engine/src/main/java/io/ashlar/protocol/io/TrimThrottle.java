package io.ashlar.protocol.io;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Interleaves large trims with writes. A replica applies requests in order, and must visit every
 * trimmed block that a snapshot retains. So while the volume has snapshots, ranges are issued in
 * chunks, round robin. Invariant: less than two chunks of them are in the pipeline. Loop thread
 * only.
 */
final class TrimThrottle {
  /** 256 MiB: at most 1,024 leaves of the block map. */
  private static final long CHUNK_BLOCKS = 1 << 16;

  /** The unissued rest of each range, which counts as one part of its request. */
  private final Deque<WriteOp> waiting = new ArrayDeque<>();

  private long blocksInPipeline;

  void add(WriteOp range) {
    waiting.add(range);
  }

  /** The next range for the pipeline, or null if none may start. */
  WriteOp poll(boolean hasSnapshots) {
    if (waiting.isEmpty() || (hasSnapshots && blocksInPipeline >= CHUNK_BLOCKS)) {
      return null;
    }
    WriteOp next = waiting.poll();
    if (hasSnapshots && next.blocks > CHUNK_BLOCKS) {
      // Aligned, so that replicas can drop whole index pages.
      long blocks = CHUNK_BLOCKS - next.firstBlock % CHUNK_BLOCKS;
      next.client.partsAdded(1);
      waiting.add(new WriteOp(next.client, next.firstBlock + blocks, next.blocks - blocks));
      next = new WriteOp(next.client, next.firstBlock, blocks);
    }
    blocksInPipeline += next.blocks;
    return next;
  }

  void forEachWaiting(Consumer<WriteOp> action) {
    waiting.forEach(action);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  void completed(WriteOp range) {
    blocksInPipeline -= range.blocks;
  }

  /** Removes unissued ranges and returns their requests. */
  List<ClientRequest> cancel(Predicate<ClientRequest> which) {
    List<ClientRequest> cancelled = waiting.stream().map(op -> op.client).filter(which).toList();
    waiting.removeIf(op -> which.test(op.client));
    return cancelled;
  }
}
