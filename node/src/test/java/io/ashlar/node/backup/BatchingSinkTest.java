package io.ashlar.node.backup;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.backup.BackupException;
import io.ashlar.block.AlignedPool;
import io.ashlar.block.BlockRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BatchingSinkTest {
  private static final int BLOCKS = 2048;
  private final AlignedPool pool = new AlignedPool(4 << 20);
  private final byte[] cached = new byte[BLOCKS * BLOCK_BYTES];
  private final List<Long> writeBytes = new ArrayList<>();
  private final BatchingSink sink =
      new BatchingSink(
          Runnable::run, pool, this::apply, status -> BackupException.retryable("%s", status));
  private byte[] durable;
  private BlockRequest.Status ofWrites = BlockRequest.Status.OK;

  private void apply(BlockRequest request) {
    int from = (int) request.offsetBytes();
    int bytes = (int) request.lengthBytes();
    switch (request.kind()) {
      case WRITE -> {
        request.payload().view().get(cached, from, bytes);
        request.payload().release();
        writeBytes.add(request.lengthBytes());
      }
      case TRIM -> Arrays.fill(cached, from, from + bytes, (byte) 0);
      default -> durable = cached.clone();
    }
    request.completion().done(request.payload() == null ? BlockRequest.Status.OK : ofWrites, null);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 64, 700})
  void randomRunsAreDurableAfterAFlush(int longestRun) {
    Random random = new Random(longestRun);
    Arrays.fill(cached, (byte) 1);
    byte[] expected = cached.clone();
    int count;
    for (int block = 0; block < BLOCKS; block += count + random.nextInt(2)) {
      count = Math.min(BLOCKS - block, 1 + random.nextInt(longestRun));
      byte[] data = new byte[count * BLOCK_BYTES];
      boolean zeros = random.nextInt(5) == 0;
      if (!zeros) {
        random.nextBytes(data);
      }
      System.arraycopy(data, 0, expected, block * BLOCK_BYTES, data.length);
      if (zeros) {
        sink.zero(block, count);
      } else {
        sink.write(block, ByteBuffer.wrap(expected, block * BLOCK_BYTES, data.length));
      }
    }
    sink.flush();
    sink.close();
    assertThat(Arrays.mismatch(durable, expected)).isEqualTo(-1);
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void adjacentWritesAreJoined() {
    for (int block : List.of(0, 1, 2, 9)) {
      sink.write(block, ByteBuffer.allocate(BLOCK_BYTES));
    }
    sink.flush();
    assertThat(writeBytes).containsExactly(3L * BLOCK_BYTES, (long) BLOCK_BYTES);
  }

  @Test
  void aFailedWriteFailsTheFlush() {
    ofWrites = BlockRequest.Status.NO_SPACE;
    sink.write(0, ByteBuffer.allocate(BLOCK_BYTES));
    assertThatThrownBy(sink::flush).hasMessage("NO_SPACE");
  }

  @Test
  void droppedWritesAreNeverReportedDurable() {
    sink.write(0, ByteBuffer.allocate(BLOCK_BYTES));
    sink.close();
    assertThatThrownBy(sink::flush).hasMessage("SHUT_DOWN");
    assertThatThrownBy(() -> sink.write(0, ByteBuffer.allocate(BLOCK_BYTES)))
        .hasMessage("SHUT_DOWN");
    assertThat(pool.outstanding()).isZero();
  }
}
