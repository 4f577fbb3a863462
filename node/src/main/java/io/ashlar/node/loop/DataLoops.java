package io.ashlar.node.loop;

import io.ashlar.block.AlignedPool;
import io.ashlar.env.Workers;
import io.ashlar.net.DataLoop;
import io.ashlar.net.WorkerPool;
import io.ashlar.sys.HugePages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The threads of a node's data path. Each pool and its replicas run on a store loop; the volume
 * loops run front-ends, coordinators and connections. A single loop is both, for the default pool.
 * A large node also has disk loops, which run the stores of busy disks.
 */
public final class DataLoops implements AutoCloseable {
  /**
   * Freed buffers kept for reuse, for each size: what a busy loop has in flight at once. All loops
   * together keep at most twice that.
   */
  private static final long POOL_BYTES_PER_CLASS = 16L << 20;

  /** For a loop's large payloads, which disks transfer in place. */
  private static final int HUGE_PAGES = 8;

  private final List<PooledLoop> all = new ArrayList<>();
  private final PerLoop<PooledLoop> volumes;
  private final List<PooledLoop> otherStores = new CopyOnWriteArrayList<>();
  private final Map<String, DataLoop> diskLoops = new ConcurrentHashMap<>();
  private final Map<String, Integer> disksByClass = new ConcurrentHashMap<>();
  private final WorkerPool workers = new WorkerPool(Runtime.getRuntime().availableProcessors());
  private final int diskLoopsPerPool;
  private final boolean polling;
  private final long keptBytes;

  public DataLoops(Scheduling scheduling) {
    diskLoopsPerPool = scheduling.diskLoops();
    int count = scheduling.loops() - diskLoopsPerPool;
    polling = scheduling.busyPolling();
    keptBytes = Math.min(POOL_BYTES_PER_CLASS, 2 * POOL_BYTES_PER_CLASS / count);
    AlignedPool storePool = new AlignedPool(keptBytes, HugePages.map(HUGE_PAGES));
    all.add(new PooledLoop(new DataLoop("data", polling), storePool));
    for (int i = 1; i < count; i++) {
      all.add(
          new PooledLoop(
              new DataLoop("data" + i, polling),
              new AlignedPool(keptBytes, HugePages.map(HUGE_PAGES))));
    }
    volumes = PerLoop.of(count == 1 ? all : all.subList(1, count));
  }

  public PooledLoop store() {
    return all.getFirst();
  }

  /** Starts the store loop of another disk class. The caller confines its pool. Any thread. */
  public PooledLoop addStore(String diskClass) {
    PooledLoop store =
        new PooledLoop(
            new DataLoop("store-" + diskClass, polling),
            new AlignedPool(keptBytes, HugePages.map(HUGE_PAGES)));
    otherStores.add(store);
    return store;
  }

  /**
   * Assigns disk loops round-robin, on any thread. Classes share none, so a slow one delays no
   * other. Empty on a small node.
   */
  public Optional<Supplier<DataLoop>> diskLoopsOf(String diskClass) {
    return diskLoopsPerPool == 0 ? Optional.empty() : Optional.of(() -> nextDiskLoop(diskClass));
  }

  private DataLoop nextDiskLoop(String diskClass) {
    int index = (disksByClass.merge(diskClass, 1, Integer::sum) - 1) % diskLoopsPerPool;
    return diskLoops.computeIfAbsent("io" + index + "-" + diskClass, DataLoop::new);
  }

  /** The node's threads for compression, which report to this loop. */
  public Workers workersFor(DataLoop loop) {
    return workers.forLoop(loop);
  }

  public PerLoop<PooledLoop> volumes() {
    return volumes;
  }

  /** {@link DataLoop#busyNanos} by the loop's name. Any thread. */
  public Map<String, Long> busyNanos() {
    List<DataLoop> loops = new ArrayList<>(diskLoops.values());
    all.forEach(it -> loops.add(it.loop()));
    otherStores.forEach(it -> loops.add(it.loop()));
    return loops.stream().collect(Collectors.toMap(DataLoop::name, DataLoop::busyNanos, Long::sum));
  }

  /** Call once the disks are open: until then other threads use the store loop's pool. */
  public void confinePools() {
    all.forEach(it -> it.loop().execute(() -> it.pool().confine(it.loop()::inLoop)));
  }

  @Override
  public void close() {
    workers.close();
    diskLoops.values().forEach(DataLoop::close);
    all.reversed().forEach(it -> it.loop().close());
    otherStores.forEach(it -> it.loop().close());
  }
}
