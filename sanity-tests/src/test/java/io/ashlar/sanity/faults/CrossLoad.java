package io.ashlar.sanity.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ashlar.sanity.fixture.Waits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * A verified load on two devices of one volume. Each thread writes through one device and reads the
 * blocks back through the other, so a stale read or a lost write on either node shows at once.
 */
final class CrossLoad implements AutoCloseable {
  private static final int RUN_BLOCKS_MAX = 300;

  private final Ledger ledger;
  private final int session;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean ending;
  private volatile IOException failure;

  CrossLoad(Ledger ledger, Path first, Path second) {
    this.ledger = ledger;
    this.session = ledger.nextSession();
    for (int half = 0; half < 2; half++) {
      int part = half;
      threads.add(Thread.ofPlatform().daemon().start(() -> run(part, List.of(first, second))));
    }
  }

  private void run(int half, List<Path> paths) {
    SplittableRandom random = new SplittableRandom(2L * session + half);
    int size = ledger.blocks() / 2;
    ByteBuffer buffer = DirectDevice.buffer(RUN_BLOCKS_MAX);
    try (DirectDevice one = new DirectDevice(paths.get(0));
        DirectDevice other = new DirectDevice(paths.get(1))) {
      while (!ending) {
        int count = random.nextInt(20) > 0 ? 1 : 1 + random.nextInt(RUN_BLOCKS_MAX);
        int first = half * size + random.nextInt(size - count);
        boolean swapped = random.nextBoolean();
        long number = ledger.begin(first, buffer.clear().limit(count * Ledger.BLOCK_BYTES));
        (swapped ? other : one).write(buffer, first);
        ledger.acknowledged(session, number, first, count, false);
        (swapped ? one : other).read(buffer.clear().limit(count * Ledger.BLOCK_BYTES), first);
        ledger.read(session, first, buffer);
        if (random.nextInt(20) == 0) {
          (swapped ? one : other).flush();
        }
        LockSupport.parkNanos(5_000_000);
      }
    } catch (IOException failed) {
      failure = failed;
    }
  }

  /** Waits for further writes. */
  void requireProgress() throws IOException, InterruptedException {
    long before = ledger.writes();
    Waits.await(() -> failure != null || ledger.writes() > before + 20);
    requireNoFailure();
  }

  private void requireNoFailure() throws IOException {
    if (failure != null) {
      throw failure;
    }
    ledger.requireKept();
  }

  @Override
  public void close() throws IOException {
    ending = true;
    for (Thread thread : threads) {
      Uninterruptibles.joinUninterruptibly(thread, Duration.ofMinutes(1));
      assertThat(thread.isAlive()).as("a request hangs").isFalse();
    }
    requireNoFailure();
  }
}
