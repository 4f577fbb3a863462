package io.ashlar.protocol.io;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.block.BlockDevice.MappedCallback;
import io.ashlar.block.BlockDevice.Run;
import io.ashlar.block.BlockRequest.Status;
import io.ashlar.block.MappedRuns;
import io.ashlar.protocol.state.CoordinatorContext;
import java.util.List;

/**
 * Block status for thin provisioning: reports which parts of a range are allocated. It uses
 * ordinary reads, so the lease rule applies (I7). The result may cover only a prefix of the range,
 * as the callers' protocols allow. Loop thread only.
 */
public final class BlockStatusPath {
  private static final int BLOCKS_MAX = 256;

  private final ReadPath reads;
  private final CoordinatorContext context;

  public BlockStatusPath(ReadPath reads, CoordinatorContext context) {
    this.reads = reads;
    this.context = context;
  }

  public void send(long offsetBytes, long lengthBytes, MappedCallback done) {
    long size = context.sizeBytes();
    if (offsetBytes < 0 || lengthBytes <= 0 || offsetBytes > size - lengthBytes) {
      done.done(Status.INVALID, List.of());
      return;
    }
    long first = offsetBytes / BLOCK_BYTES;
    long end = (offsetBytes + lengthBytes + BLOCK_BYTES - 1) / BLOCK_BYTES;
    int count = (int) Math.min(BLOCKS_MAX, end - first);
    reads.read(
        first,
        count,
        (status, run) -> {
          if (status == Status.OK) {
            List<Run> runs = MappedRuns.of(run, offsetBytes, offsetBytes + lengthBytes);
            run.release();
            done.done(status, runs);
          } else {
            done.done(status, List.of());
          }
        });
  }
}
