package io.ashlar.store.log;

import io.ashlar.store.schedule.AdaptiveWindow;
import io.ashlar.store.schedule.DiskSharing;

/**
 * Limits the pages that a log has in a shared device to what it writes in about 10 ms. A lone
 * volume is not limited. Loop thread only.
 */
final class LogWindow {
  /** One part of a large write. Smaller batches would cost a slow disk too many requests. */
  private static final int PAGES_MIN = 128;

  private final DiskSharing sharing;
  private final AdaptiveWindow window;

  LogWindow(DiskSharing sharing, int pagesMax) {
    this.sharing = sharing;
    this.window = new AdaptiveWindow(DiskSharing.QUEUE_NANOS, PAGES_MIN, pagesMax, pagesMax);
  }

  boolean isOpen() {
    return window.isOpen() || !sharing.isShared();
  }

  /** Half of the window, so that the next batch can be in the device when one completes. */
  int batchPagesMax() {
    return sharing.isShared() ? Math.max(PAGES_MIN, window.limit() / 2) : Integer.MAX_VALUE;
  }

  /** Returns what to run when the device has written the batch. */
  Runnable started(int pages) {
    long startedAt = sharing.nanos();
    window.started(pages);
    return () -> window.completed(pages, sharing.nanos() - startedAt);
  }
}
