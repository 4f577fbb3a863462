package io.ashlar.sanity.faults;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * One session of several threads on a device, each with a part of the blocks for itself: writes,
 * reads and flushes at random, past the page cache. It ends with the first error or when it is told
 * to.
 */
final class LedgerLoad {
  private static final int RUN_BLOCKS_MAX = 32;

  /** How many threads there are, and how long each waits between two requests. */
  record Pace(int threads, int pauseMillisMax) {
    static final Pace BUSY = new Pace(4, 4);

    /** Leaves processor time for daemons that start meanwhile. */
    static final Pace STEADY = new Pace(4, 80);

    /** About 20 requests a second. */
    static final Pace MODERATE = new Pace(2, 200);

    /** For hundreds of volumes at the same time. */
    static final Pace LIGHT = new Pace(1, 2_000);
  }

  private final Ledger ledger;
  private final Pace pace;
  private final int session;
  private final Path device;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean ending;
  private volatile boolean fenced;
  private volatile Optional<String> error = Optional.empty();
  private volatile long longestNanos;
  private final long[] begunAt;

  private LedgerLoad(Ledger ledger, Path device, Pace pace) {
    this.ledger = ledger;
    this.pace = pace;
    this.begunAt = new long[pace.threads()];
    this.session = ledger.nextSession();
    this.device = device;
  }

  static LedgerLoad start(Ledger ledger, Path device, SplittableRandom random, Pace pace) {
    LedgerLoad load = new LedgerLoad(ledger, device, pace);
    for (int i = 0; i < pace.threads(); i++) {
      int part = i;
      SplittableRandom own = random.split();
      load.threads.add(
          Thread.ofPlatform().daemon().name("ledger-" + i).start(() -> load.run(part, own)));
    }
    return load;
  }

  private void run(int part, SplittableRandom random) {
    int size = ledger.blocks() / pace.threads();
    ByteBuffer buffer = DirectDevice.buffer(RUN_BLOCKS_MAX);
    try (DirectDevice opened = new DirectDevice(device)) {
      while (!ending) {
        int count = random.nextInt(4) > 0 ? 1 : 1 + random.nextInt(RUN_BLOCKS_MAX);
        int first = part * size + random.nextInt(size - count);
        operate(opened, part, first, buffer.clear().limit(count * Ledger.BLOCK_BYTES), random);
        Thread.sleep(random.nextInt(pace.pauseMillisMax()));
      }
    } catch (IOException failed) {
      error = Optional.of(String.valueOf(failed.getMessage()));
      ending = true;
    } catch (InterruptedException asked) {
      ending = true;
    }
  }

  private void operate(
      DirectDevice opened, int part, int first, ByteBuffer buffer, SplittableRandom random)
      throws IOException {
    int count = buffer.remaining() / Ledger.BLOCK_BYTES;
    boolean late = fenced;
    begunAt[part] = System.nanoTime();
    if (random.nextInt(3) > 0) {
      long number = ledger.begin(first, buffer);
      opened.write(buffer, first);
      ledger.acknowledged(session, number, first, count, late);
    } else {
      opened.read(buffer, first);
      ledger.read(session, first, buffer);
    }
    if (random.nextInt(50) == 0) {
      long before = ledger.changes();
      opened.flush();
      ledger.flushed(session, before);
    }
    longestNanos = Math.max(longestNanos, System.nanoTime() - begunAt[part]);
    begunAt[part] = 0;
  }

  /** The volume has been taken away: what begins now must not be acknowledged. */
  void taken() {
    fenced = true;
  }

  /** Why it ended by itself. */
  Optional<String> error() {
    return error;
  }

  /** How long the oldest request has been waiting. */
  double waitingSeconds() {
    long oldest = System.nanoTime();
    for (long begun : begunAt) {
      oldest = begun == 0 ? oldest : Math.min(oldest, begun);
    }
    return (System.nanoTime() - oldest) / 1e9;
  }

  /** The longest that an operation took since this was asked last. */
  double takeLongestSeconds() {
    double longest = longestNanos / 1e9;
    longestNanos = 0;
    return longest;
  }

  /** Ends it, once what is under way has an answer. */
  void end(double seconds) throws IOException, InterruptedException {
    ending = true;
    long until = System.nanoTime() + (long) (seconds * 1e9);
    for (Thread thread : threads) {
      thread.join(Math.max(1, (until - System.nanoTime()) / 1_000_000));
      if (thread.isAlive()) {
        throw new IOException("a request has no answer after " + waitingSeconds() + " s");
      }
    }
  }

  /** Reads all there is, with nobody writing. */
  static void readAll(Ledger ledger, Path device) throws IOException {
    int session = ledger.nextSession();
    ByteBuffer buffer = DirectDevice.buffer(256);
    try (DirectDevice opened = new DirectDevice(device)) {
      for (int first = 0; first < ledger.blocks(); first += 256) {
        int count = Math.min(256, ledger.blocks() - first);
        buffer.clear().limit(count * Ledger.BLOCK_BYTES);
        opened.read(buffer, first);
        ledger.read(session, first, buffer);
      }
    }
    ledger.requireKept();
  }
}
