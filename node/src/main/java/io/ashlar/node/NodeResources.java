package io.ashlar.node;

import io.ashlar.block.AlignedPool;
import io.ashlar.disk.KeptMemory;
import io.ashlar.env.Clock;
import io.ashlar.env.Rng;
import io.ashlar.model.DiskClass;
import io.ashlar.net.Bugs;
import io.ashlar.net.DataLoop;
import io.ashlar.node.agent.ClusterFeatureLevel;
import io.ashlar.node.disk.ClassDirectories;
import io.ashlar.node.host.CrashFile;
import io.ashlar.node.host.Host;
import io.ashlar.node.host.HostShutdown;
import io.ashlar.node.host.StateDir;
import io.ashlar.node.loop.DataLoops;
import io.ashlar.node.loop.PooledLoop;
import io.ashlar.progress.Dependencies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What every part of the daemon uses: the locked state directory, the data loops and memory. */
final class NodeResources implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeResources.class);

  final NodeConfig config;
  final Rng rng = Host.rng();
  final Clock clock = Host.clock();
  final Dependencies dependencies = new Dependencies(clock::nanos);
  final StateDir stateDir;
  final CrashFile crashes;
  final DataLoops loops;
  final DataLoop storeLoop;

  /** The store loop's buffers. */
  final AlignedPool payloads;

  final ClusterFeatureLevel level;
  final DeviceTag tag;
  final HostShutdown shutdown;

  final ClassDirectories directories;

  /** The classes besides the default that had disks at the last start. */
  final List<String> classesInUse;

  /** Guarded by this. */
  private final Map<String, Store> stores = new HashMap<>();

  /**
   * What one pool has to itself.
   *
   * @param memory for the write-back buffers. Without it writes are slower, but as safe.
   */
  record Store(PooledLoop home, Optional<KeptMemory> memory) {}

  NodeResources(NodeConfig config) throws IOException {
    this.config = config;
    this.stateDir = StateDir.open(config.stateDir(), rng);
    this.crashes = new CrashFile(stateDir.path());
    Bugs.beforeHalt(crashes::note);
    this.directories = new ClassDirectories(config.stateDir());
    this.classesInUse = directories.inUse();
    boolean onePool = classesInUse.isEmpty() && config.disks().classRules().isEmpty();
    this.loops =
        new DataLoops(onePool ? config.scheduling() : config.scheduling().forSeveralPools());
    this.storeLoop = loops.store().loop();
    this.payloads = loops.store().pool();
    this.level = new ClusterFeatureLevel(stateDir.path().resolve("feature-level"));
    this.tag = new DeviceTag(config.tag(), config.node(), stateDir.path());
    this.shutdown = new HostShutdown(Path.of("/run"), Host.bootId(), clock);
    stores.put(DiskClass.DEFAULT, new Store(loops.store(), openMemory(config.writeBackMemory())));
  }

  /** Starts the class's loop at the first call. */
  synchronized Store store(String diskClass) {
    return stores.computeIfAbsent(
        diskClass,
        name ->
            new Store(
                loops.addStore(name), openMemory(Path.of(config.writeBackMemory() + "." + name))));
  }

  private Optional<KeptMemory> openMemory(Path file) {
    try {
      return Optional.of(KeptMemory.open(file, rng::nextLong));
    } catch (IOException e) {
      LOG.warn(
          "event=no_write_back file={} reason=\"{}\": writes wait for the disks",
          file,
          e.getMessage());
      return Optional.empty();
    }
  }

  @Override
  public synchronized void close() {
    loops.close();
    try {
      for (Store store : stores.values()) {
        if (store.memory().isPresent()) {
          store.memory().get().close();
        }
      }
      stateDir.close();
    } catch (IOException e) {
      LOG.warn("event=state_dir_not_closed", e);
    }
  }
}
