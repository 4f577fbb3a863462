package io.ashlar.sys;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BatchedWritesTest {
  private static final int EFAULT = 14;
  private static final String TEXT = "abcdefghijklmnopqrstuvwxyz".repeat(8);

  /** The kernel stops a batch at a write that it rejects, and takes at most 64 at once. */
  @ParameterizedTest
  @CsvSource({"true,1,-1", "true,20,-1", "true,100,-1", "true,20,0", "true,20,7", "false,20,7"})
  @Timeout(60)
  void everyWriteHappensOnceAndInOrder(boolean aio, int count, int failing) throws Exception {
    ByteBuffer text = ByteBuffer.allocateDirect(TEXT.length()).put(TEXT.getBytes(US_ASCII));
    long address = DirectMemory.addressOf(text.clear());
    List<IoVectors> writes = new ArrayList<>();
    StringBuilder expected = new StringBuilder();
    long[] expectedResults = new long[count];
    for (int i = 0; i < count; i++) {
      long at = i == failing ? -4096 : address + 2L * i;
      writes.add(new IoVectors().add(at, 1).add(at + 1, 1));
      expected.append(i == failing ? "" : TEXT.substring(2 * i, 2 * i + 2));
      expectedResults[i] = i == failing ? -EFAULT : 2;
    }

    SocketPair pair = SocketPair.open(1 << 20);
    try {
      long[] results = new long[count];
      new BatchedWrites(aio ? AsyncIo.setUp(AsyncIo.AT_ONCE) : 0)
          .write(pair.first(), writes, results);
      assertThat(results).isEqualTo(expectedResults);

      long read =
          Syscalls.call(Architecture.CURRENT.read, pair.second(), address, TEXT.length(), 0, 0);
      assertThat(US_ASCII.decode(text.limit((int) read)).toString()).isEqualTo(expected.toString());
    } finally {
      FileDescriptorIo.close(pair.first());
      FileDescriptorIo.close(pair.second());
      Reference.reachabilityFence(text);
    }
  }
}
