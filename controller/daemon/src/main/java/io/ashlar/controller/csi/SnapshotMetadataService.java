package io.ashlar.controller.csi;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.control.v1.BlockRange;
import io.ashlar.control.v1.ListBlocksReply;
import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.snapshot.SnapshotContent;
import io.ashlar.controller.snapshot.SnapshotService;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.csi.v1.BlockMetadata;
import io.ashlar.csi.v1.BlockMetadataType;
import io.ashlar.csi.v1.GetMetadataAllocatedRequest;
import io.ashlar.csi.v1.GetMetadataAllocatedResponse;
import io.ashlar.csi.v1.GetMetadataDeltaRequest;
import io.ashlar.csi.v1.GetMetadataDeltaResponse;
import io.ashlar.csi.v1.SnapshotMetadataGrpc.SnapshotMetadataImplBase;
import io.ashlar.model.Snapshot;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tells backup tools which blocks of a snapshot hold data, or differ from an older one (CSI,
 * SnapshotMetadata). It reads one replica's block maps, and no data. One page at a time is in
 * memory.
 */
public final class SnapshotMetadataService extends SnapshotMetadataImplBase {
  /** About 20 bytes each. */
  private static final int RESULTS_MAX = 10_000;

  private final SnapshotService snapshots;

  public SnapshotMetadataService(SnapshotService snapshots) {
    this.snapshots = snapshots;
  }

  @Override
  public void getMetadataAllocated(
      GetMetadataAllocatedRequest request, StreamObserver<GetMetadataAllocatedResponse> observer) {
    SnapshotContent snapshot = snapshots.requireContent(request.getSnapshotId());
    long capacity = snapshot.info().sizeBytes();
    stream(
        snapshot,
        Optional.empty(),
        request.getStartingOffset(),
        request.getMaxResults(),
        ranges ->
            observer.onNext(
                GetMetadataAllocatedResponse.newBuilder()
                    .setBlockMetadataType(BlockMetadataType.VARIABLE_LENGTH)
                    .setVolumeCapacityBytes(capacity)
                    .addAllBlockMetadata(ranges)
                    .build()));
    observer.onCompleted();
  }

  @Override
  public void getMetadataDelta(
      GetMetadataDeltaRequest request, StreamObserver<GetMetadataDeltaResponse> observer) {
    SnapshotContent target = snapshots.requireContent(request.getTargetSnapshotId());
    stream(
        target,
        Optional.of(snapshots.requireBase(request.getBaseSnapshotId(), target)),
        request.getStartingOffset(),
        request.getMaxResults(),
        ranges ->
            observer.onNext(
                GetMetadataDeltaResponse.newBuilder()
                    .setBlockMetadataType(BlockMetadataType.VARIABLE_LENGTH)
                    .setVolumeCapacityBytes(target.info().sizeBytes())
                    .addAllBlockMetadata(ranges)
                    .build()));
    observer.onCompleted();
  }

  private void stream(
      SnapshotContent snapshot,
      Optional<Snapshot> base,
      long startingOffset,
      int maxResults,
      Consumer<List<BlockMetadata>> message) {
    long capacity = snapshot.info().sizeBytes();
    if (startingOffset < 0 || startingOffset >= capacity) {
      throw new RefusedException(
          Kind.SIZE, "starting_offset %d is not in the %d bytes", startingOffset, capacity);
    }
    if (maxResults < 0) {
      throw Checks.invalid("max_results %d is negative", maxResults);
    }
    int most = maxResults == 0 ? RESULTS_MAX : Math.min(maxResults, RESULTS_MAX);
    List<BlockMetadata> ranges = new ArrayList<>();
    long nextBlock = startingOffset / BLOCK_BYTES;
    boolean more = true;
    while (more) {
      ListBlocksReply page = snapshots.listBlocks(snapshot, base, nextBlock);
      for (BlockRange range : page.getRangesList()) {
        add(ranges, range, startingOffset, capacity);
        if (ranges.size() == most) {
          message.accept(List.copyOf(ranges));
          ranges.clear();
        }
      }
      more = page.hasNextBlock();
      nextBlock = page.getNextBlock();
    }
    if (!ranges.isEmpty()) {
      message.accept(ranges);
    }
  }

  private static void add(
      List<BlockMetadata> ranges, BlockRange range, long startingOffset, long capacity) {
    long first = range.getFirstBlock() * BLOCK_BYTES;
    long end = Math.min(capacity, first + range.getBlocks() * BLOCK_BYTES);
    if (end > startingOffset && end > first) {
      ranges.add(BlockMetadata.newBuilder().setByteOffset(first).setSizeBytes(end - first).build());
    }
  }
}
