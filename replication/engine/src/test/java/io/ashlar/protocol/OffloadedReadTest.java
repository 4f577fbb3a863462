package io.ashlar.protocol;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRequest.Status;
import io.ashlar.block.BlockRun;
import io.ashlar.block.Payload;
import io.ashlar.codec.BlockEncoder;
import io.ashlar.codec.EncodedBlocks;
import io.ashlar.model.Compression;
import io.ashlar.sim.SimPool;
import io.ashlar.wire.Message.Data;
import io.ashlar.wire.Message.Read;
import io.ashlar.wire.Message.Renew;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What may happen to a coordinator while the workers decompress a read. */
final class OffloadedReadTest {
  private static final int BLOCKS = 40;

  private final ScriptedCluster cluster = ScriptedCluster.serving(2);
  private final SimPool replicaPool = new SimPool();

  /** Returns a read whose data has arrived from the local replica. */
  private CompletableFuture<Status> arrivedRead(boolean corrupt) {
    cluster.member(1).keepBack(Read.class);
    CompletableFuture<Status> read = cluster.read(0, BLOCKS);
    cluster.member(1).answerKeptBack(it -> new Data(it.request(), compressedZeros(corrupt)));
    cluster.member(1).keepBack(_ -> false);
    assertThat(read).isNotDone();
    return read;
  }

  private BlockRun compressedZeros(boolean corrupt) {
    EncodedBlocks encoded =
        new BlockEncoder(Compression.ZSTD, replicaPool, null)
            .seal(Payload.unpooled(ByteBuffer.allocate(BLOCKS * BLOCK_BYTES)), 0, 1);
    if (corrupt) {
      encoded.payload().view().putInt(0, 0);
    }
    BlockKind[] kinds = new BlockKind[BLOCKS];
    Arrays.fill(kinds, BlockKind.DATA);
    return new BlockRun(
        0, kinds, new long[BLOCKS], encoded.crcs(), encoded.seals(), encoded.payload());
  }

  @Test
  void otherRequestsAreServedMeanwhile() {
    CompletableFuture<Status> read = arrivedRead(false);
    assertThat(cluster.write(100)).isCompletedWithValue(Status.OK);

    cluster.besideGoesOn();
    assertThat(read).isCompletedWithValue(Status.OK);
    assertThat(replicaPool.outstanding()).isZero();
  }

  @Test
  void aLeaseThatExpiresMeanwhileHoldsTheRead() {
    CompletableFuture<Status> read = arrivedRead(false);
    cluster.member(2).keepBack(Renew.class);
    cluster.recordIsOut(true);
    cluster.pass(6_000);

    cluster.besideGoesOn();
    assertThat(read).isNotDone();
  }

  @Test
  void aBlockThatDoesNotDecompressIsReadFromAnotherReplica() {
    CompletableFuture<Status> read = arrivedRead(true);

    cluster.besideGoesOn();
    assertThat(cluster.member(2).heard(Read.class)).hasSize(1);
    assertThat(read).isCompletedWithValue(Status.OK);
    assertThat(replicaPool.outstanding()).isZero();
  }

  @Test
  void theEndOfTheCoordinatorFailsTheReadAndLeavesTheWorkersTheirBuffer() {
    CompletableFuture<Status> read = arrivedRead(false);
    cluster.abandon();
    assertThat(read).isCompletedWithValue(Status.SHUT_DOWN);
    assertThat(cluster.payloadsHeld()).isPositive();

    cluster.besideGoesOn();
    assertThat(cluster.payloadsHeld()).isZero();
    assertThat(replicaPool.outstanding()).isZero();
  }
}
