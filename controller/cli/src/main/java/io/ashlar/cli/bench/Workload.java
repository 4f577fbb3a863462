package io.ashlar.cli.bench;

/**
 * The loads of {@code ashlar bench}. Reads come first, while the data is still in address order.
 */
enum Workload {
  LARGE_READ("1 MiB read, QD4", 1 << 20, 4),
  READ_32("4 KiB random read, QD32", 4096, 32),
  READ_1("4 KiB random read, QD1", 4096, 1),
  LARGE_WRITE("1 MiB write, QD4", 1 << 20, 4),
  WRITE_32("4 KiB random write, QD32", 4096, 32),
  COMMIT("4 KiB write + fdatasync", 4096, 1);

  final String title;
  final int bytes;
  final int depth;

  Workload(String title, int bytes, int depth) {
    this.title = title;
    this.bytes = bytes;
    this.depth = depth;
  }

  boolean reads() {
    return this == LARGE_READ || this == READ_32 || this == READ_1;
  }

  boolean isSequential() {
    return this == LARGE_READ || this == LARGE_WRITE;
  }
}
