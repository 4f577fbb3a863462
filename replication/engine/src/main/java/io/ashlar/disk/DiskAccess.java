package io.ashlar.disk;

import io.ashlar.env.Readiness;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * How a node drives its disks.
 *
 * @param loops assigns a disk its disk loop; empty if the store loop does that work. Thread-safe
 */
public record DiskAccess(DiscardMode discard, Supplier<Optional<Loop>> loops) {
  public static final DiskAccess DEFAULT = new DiskAccess(DiscardMode.DEVICES, Optional::empty);

  /** Two views of one thread. */
  public record Loop(Executor executor, Readiness readiness) {}
}
