package io.ashlar.protocol.replica;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.Runs;
import io.ashlar.model.BlockSpan;
import io.ashlar.model.ExtentLayers;
import io.ashlar.wire.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the blocks of one {@link ExtentDifference} from a source, and keeps those that still match
 * its description. Single use; loop thread only.
 */
final class BlockFetch {
  private final long address;
  private final ExtentDifference difference;
  private final boolean keepsCorrupt;
  private final List<BlockRun> runs = new ArrayList<>();
  private int outstanding;
  private long matchingMask;
  private long receivedBytes;
  private boolean foundCorrupt;

  /**
   * @param address of the extent's first block in the view that differs
   */
  BlockFetch(long address, ExtentDifference difference, boolean keepsCorrupt) {
    this.address = address;
    this.difference = difference;
    this.keepsCorrupt = keepsCorrupt;
  }

  void start(SourceLink source, int epoch, Runnable done) {
    List<BlockSpan> spans = BlockSpan.of(difference.dataMask());
    outstanding = spans.size();
    for (BlockSpan span : spans) {
      source.send(
          id -> new Message.Read(id, epoch, address + span.from(), span.count()),
          response -> {
            if (response instanceof Message.Data data && data.run().count() == span.count()) {
              keepMatching(span.from(), data.run().at(address + span.from()));
            }
            response.discard();
            if (--outstanding == 0) {
              done.run();
            }
          });
    }
  }

  private void keepMatching(int from, BlockRun run) {
    ExtentLayers.Content wanted = difference.wanted();
    long matching =
        ExtentDifference.where(
            -1L >>> (Long.SIZE - run.count()),
            i ->
                run.versions()[i] == wanted.version(from + i)
                    && run.crcs()[i] == wanted.crc(from + i));
    long corrupt = ExtentDifference.where(matching, i -> run.kinds()[i] == BlockKind.CORRUPT);
    receivedBytes += run.payloadOffset(run.count());
    matchingMask |= matching << from;
    foundCorrupt |= corrupt != 0;
    for (BlockSpan span : BlockSpan.of(keepsCorrupt ? corrupt : 0)) {
      // The store keeps an entry of the same version, but the target's is known to differ.
      runs.add(Runs.unmapped(run.firstBlock() + span.from(), span.count()));
    }
    for (BlockSpan span : BlockSpan.of(keepsCorrupt ? matching : matching & ~corrupt)) {
      runs.add(Runs.part(run, run.firstBlock() + span.from(), run.firstBlock() + span.end()));
    }
  }

  /** To be written in this order. The caller takes ownership. */
  List<BlockRun> runs() {
    return runs;
  }

  long receivedBytes() {
    return receivedBytes;
  }

  boolean foundCorrupt() {
    return foundCorrupt;
  }

  /** Whether the source failed, or has changed since its description. */
  boolean isOutdated() {
    return matchingMask != difference.dataMask();
  }
}
