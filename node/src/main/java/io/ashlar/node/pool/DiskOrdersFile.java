package io.ashlar.node.pool;

import io.ashlar.node.disk.DiskOrders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** A write-through cache of the {@link DiskOrders} file. Thread-safe. */
final class DiskOrdersFile {
  private final Path file;
  private volatile DiskOrders now;

  private DiskOrdersFile(Path file, DiskOrders now) {
    this.file = file;
    this.now = now;
  }

  /**
   * Reads the file. Blocking.
   *
   * @throws DiskOrdersDamagedException if it is corrupt
   */
  static DiskOrdersFile open(Path file) throws IOException {
    return new DiskOrdersFile(file, DiskOrders.read(file));
  }

  /** Does not wait for a change. */
  DiskOrders current() {
    return now;
  }

  /** Applies a change durably, or not at all. Blocking. */
  synchronized void change(UnaryOperator<DiskOrders> step) throws IOException {
    DiskOrders next = step.apply(now);
    if (!next.equals(now)) {
      next.write(file);
      now = next;
    }
  }
}
