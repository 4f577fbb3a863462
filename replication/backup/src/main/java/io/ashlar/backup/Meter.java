package io.ashlar.backup;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The progress of a transfer, and its throttle. Thread-safe. */
public final class Meter {
  private final long bytesPerSecond;
  private final AtomicLong total = new AtomicLong();
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong nextTurnNanos = new AtomicLong(System.nanoTime());
  private volatile int nextSection;

  /**
   * @param bytesPerSecond of uncompressed data; 0 is no limit
   */
  public Meter(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  void expect(long blocks) {
    total.addAndGet(blocks * BLOCK_BYTES);
  }

  void advance(long blocks) {
    done.addAndGet(blocks * BLOCK_BYTES);
  }

  /** For work that is measured elsewhere. */
  public void report(long doneBytes, long totalBytes) {
    total.set(totalBytes);
    done.set(doneBytes);
  }

  void checkpoint(int section) {
    nextSection = section;
  }

  /** Waits for the turn of these bytes. Idle time earns no credit. */
  void throttle(int bytes) {
    long now = System.nanoTime();
    long cost = bytesPerSecond == 0 ? 0 : TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    long turn = nextTurnNanos.getAndUpdate(next -> Math.max(next, now) + cost);
    try {
      TimeUnit.NANOSECONDS.sleep(turn - now);
    } catch (InterruptedException interrupted) {
      throw BackupException.cancelled();
    }
  }

  public long totalBytes() {
    return total.get();
  }

  public long doneBytes() {
    return done.get();
  }

  /** A restore has made all sections below this one durable. */
  public int nextSection() {
    return nextSection;
  }
}
