package io.ashlar.node.loop;

import io.ashlar.block.AlignedPool;
import io.ashlar.net.DataLoop;
import io.ashlar.sys.HugePages;
import java.util.ArrayList;
import java.util.List;

/**
 * The threads of a node's data path. The store loop runs the pool and its replicas; the volume
 * loops run front-ends, coordinators and connections. A single loop does both.
 */
public final class DataLoops implements AutoCloseable {
  /**
   * Freed buffers kept for reuse, for each size: what a busy loop has in flight at once. All loops
   * together keep at most twice that.
   */
  private static final long POOL_BYTES_PER_CLASS = 16L << 20;

  /** For the store loop's large disk transfers: four log batches in flight, and their sources. */
  private static final int HUGE_PAGES = 8;

  private final List<PooledLoop> all = new ArrayList<>();
  private final PerLoop<PooledLoop> volumes;

  public DataLoops(Scheduling scheduling) {
    int count = scheduling.loops();
    boolean polling = scheduling.busyPolling();
    long keptBytes = Math.min(POOL_BYTES_PER_CLASS, 2 * POOL_BYTES_PER_CLASS / count);
    AlignedPool storePool = new AlignedPool(keptBytes, HugePages.map(HUGE_PAGES));
    all.add(new PooledLoop(new DataLoop("data", polling), storePool));
    for (int i = 1; i < count; i++) {
      all.add(new PooledLoop(new DataLoop("data" + i, polling), new AlignedPool(keptBytes)));
    }
    volumes = PerLoop.of(count == 1 ? all : all.subList(1, count));
  }

  public PooledLoop store() {
    return all.getFirst();
  }

  public PerLoop<PooledLoop> volumes() {
    return volumes;
  }

  /** Call once the disks are open: until then other threads use the store loop's pool. */
  public void confinePools() {
    all.forEach(it -> it.loop().execute(() -> it.pool().confine(it.loop()::inLoop)));
  }

  @Override
  public void close() {
    all.reversed().forEach(it -> it.loop().close());
  }
}
