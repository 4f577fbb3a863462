package io.ashlar.node.pool;

import io.ashlar.node.disk.DiskOrders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** A write-through cache of the {@link DiskOrders} file. Thread-safe. */
final class OrderBook {
  private final Path file;
  private DiskOrders now;

  private OrderBook(Path file, DiskOrders now) {
    this.file = file;
    this.now = now;
  }

  /**
   * Reads the file. Blocking.
   *
   * @throws DiskOrdersDamagedException if it is corrupt
   */
  static OrderBook open(Path file) throws IOException {
    return new OrderBook(file, DiskOrders.read(file));
  }

  synchronized DiskOrders now() {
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
