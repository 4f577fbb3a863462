package io.ashlar.node.pool;

import io.ashlar.disk.GrowthMonitor;
import io.ashlar.store.engine.LogStore;
import java.nio.file.Path;

/**
 * A pool disk and its path.
 *
 * @param openedLsn where its log ended when it was opened
 */
record NodeDisk(Path path, LogStore store, GrowthMonitor growth, long openedLsn) {
  /** Formats a disk id. */
  static String name(long id) {
    return "%016x".formatted(id);
  }

  long id() {
    return store.identity().diskId();
  }

  String name() {
    return name(id());
  }
}
