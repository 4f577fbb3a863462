package io.ashlar.node;

import io.ashlar.model.internal.DiskClass;
import io.ashlar.net.DataLoop;
import io.ashlar.node.disk.Remedies;
import io.ashlar.node.loop.internal.LocalReplicas;
import io.ashlar.node.pool.DiskChanges;
import io.ashlar.node.pool.DiskOpening;
import io.ashlar.node.pool.DiskRefusal;
import io.ashlar.node.pool.NodeDisks;
import io.ashlar.node.pool.internal.DiskClasses;
import io.ashlar.runtime.NodePorts;
import io.ashlar.runtime.ReplicaHost;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one pool for each disk class, each on its own store loop. Pools are added while the daemon
 * runs, and stay until it ends. Thread-safe.
 */
final class Pools implements DiskClasses, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Pools.class);

  /** How long shutdown waits for the disks; Kubernetes kills the process after 30 s. */
  private static final Duration PARK_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration LEVEL_POLL = Duration.ofMillis(200);

  /** Bounds the threads and memory that misspelt names can take. */
  private static final int CLASSES_MAX = 16;

  final LocalReplicas replicas;
  private final NodeResources node;
  private final String clusterId;
  private final Function<NodeResources.Store, NodePorts> ports;
  private final List<RunningPool> running = new CopyOnWriteArrayList<>();
  private final Map<String, DiskOpening> postponed;
  private volatile boolean closed;

  Pools(
      NodeResources node,
      PendingDisks.Opened opened,
      Function<NodeResources.Store, NodePorts> ports)
      throws InterruptedException {
    this.node = node;
    this.clusterId = opened.clusterId();
    this.ports = ports;
    this.postponed = new ConcurrentSkipListMap<>(opened.postponed());
    NodeDisks disks = opened.pools().get(DiskClass.DEFAULT);
    ReplicaHost host =
        new ReplicaHost(
            ports.apply(node.store(DiskClass.DEFAULT)), disks.pool(), node.level::current);
    this.replicas =
        new LocalReplicas(
            new LocalReplicas.Pool(DiskClass.DEFAULT, node.storeLoop, host, disks::awaitsDisks));
    start(new RunningPool(DiskClass.DEFAULT, node.storeLoop, disks, host));
    for (Map.Entry<String, NodeDisks> pool : opened.pools().entrySet()) {
      if (!pool.getKey().equals(DiskClass.DEFAULT)) {
        add(pool.getKey(), pool.getValue());
      }
    }
    if (!postponed.isEmpty()) {
      Thread.ofPlatform().name("pool-opening").daemon().start(this::openPostponed);
    }
  }

  private void add(String diskClass, NodeDisks disks) throws InterruptedException {
    NodeResources.Store store = node.store(diskClass);
    DataLoop loop = store.home().loop();
    loop.execute(() -> store.home().pool().confine(loop::inLoop));
    ReplicaHost host = first().replicas().sibling(ports.apply(store), disks.pool());
    // Before heartbeats announce the pool.
    replicas.add(new LocalReplicas.Pool(diskClass, loop, host, disks::awaitsDisks));
    start(new RunningPool(diskClass, loop, disks, host));
  }

  private void start(RunningPool pool) throws InterruptedException {
    pool.await(pool.replicas()::start);
    pool.await(pool.disks()::start);
    running.add(pool);
  }

  /** The pool of the default class, whose host also routes links to the others. */
  RunningPool first() {
    return running.getFirst();
  }

  List<RunningPool> all() {
    return List.copyOf(running);
  }

  private void openPostponed() {
    LOG.info("event=classes_wait classes={} feature_level={}", postponed.keySet(), DiskClass.LEVEL);
    try {
      while (node.level.current() < DiskClass.LEVEL && !closed) {
        Thread.sleep(LEVEL_POLL);
      }
      for (String diskClass : postponed.keySet()) {
        try {
          var _ = pool(diskClass);
        } catch (DiskRefusal refused) {
          LOG.error(
              "event=pool_not_opened class={} reason=\"{}\"", diskClass, refused.getMessage());
        }
      }
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public SortedMap<String, DiskChanges> pools() {
    SortedMap<String, DiskChanges> all = new TreeMap<>();
    running.forEach(it -> all.put(it.diskClass(), it.disks().changes()));
    return all;
  }

  @Override
  public DiskChanges pool(String diskClass) throws DiskRefusal, InterruptedException {
    if (!pools().containsKey(diskClass)) {
      create(diskClass);
    }
    return pools().get(diskClass);
  }

  private synchronized void create(String diskClass) throws DiskRefusal, InterruptedException {
    if (pools().containsKey(diskClass)) {
      return;
    }
    requireAllowed(diskClass);
    try {
      node.directories.create(diskClass);
      DiskOpening opening = postponed.remove(diskClass);
      if (opening == null) {
        opening = PendingDisks.opening(node, clusterId, diskClass).withoutDisks(running.size() + 1);
      }
      add(diskClass, opening.open());
      LOG.info("event=pool_opened class={}", diskClass);
    } catch (IOException failed) {
      throw new DiskRefusal(
          DiskRefusal.Kind.DISK,
          "cannot create the pool of class %s: %s",
          diskClass,
          Remedies.explain(failed));
    }
  }

  private void requireAllowed(String diskClass) throws DiskRefusal {
    if (closed) {
      throw new DiskRefusal(DiskRefusal.Kind.WRONG_STATE, "the node daemon is ending");
    }
    if (node.level.current() < DiskClass.LEVEL) {
      throw new DiskRefusal(
          DiskRefusal.Kind.WRONG_STATE,
          "disk class %s needs feature level %d; \"ashlar cluster get\" shows what the level waits"
              + " for",
          diskClass,
          DiskClass.LEVEL);
    }
    if (running.size() >= CLASSES_MAX) {
      throw new DiskRefusal(
          DiskRefusal.Kind.WRONG_STATE,
          "the node has the maximum of %d disk classes: use one of %s",
          CLASSES_MAX,
          pools().keySet());
    }
  }

  @Override
  public String classByRules(Path disk, long newFileBytes) throws IOException {
    return node.config.disks().classOf(disk, newFileBytes);
  }

  @Override
  public Map<Path, String> postponed() {
    Map<Path, String> paths = new TreeMap<>();
    postponed.forEach((name, opening) -> opening.freshPaths().forEach(it -> paths.put(it, name)));
    return paths;
  }

  @Override
  public synchronized void close() {
    closed = true;
    try {
      park();
      for (RunningPool pool : running) {
        pool.await(pool.disks()::stop);
        pool.disks().close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void park() throws InterruptedException {
    try {
      CompletableFuture.allOf(
              running.stream().map(RunningPool::park).toArray(CompletableFuture<?>[]::new))
          .get(PARK_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      LOG.info("event=replicas_synced");
    } catch (TimeoutException slow) {
      LOG.warn("event=replicas_not_synced reason=\"a disk takes longer than {}\"", PARK_TIMEOUT);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }
}
