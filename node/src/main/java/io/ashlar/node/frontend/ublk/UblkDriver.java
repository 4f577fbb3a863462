package io.ashlar.node.frontend.ublk;

import io.ashlar.block.BlockDevice;
import io.ashlar.node.frontend.DeviceSpec;
import io.ashlar.node.frontend.KernelSupport;
import io.ashlar.node.frontend.KernelVersion;
import io.ashlar.node.frontend.UdevRules;
import io.ashlar.node.frontend.driver.BlockDriver;
import io.ashlar.node.frontend.driver.DeviceId;
import io.ashlar.node.frontend.driver.KernelModules;
import io.ashlar.node.frontend.driver.SysfsDisk;
import io.ashlar.node.frontend.queue.RequestBudget;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.loop.PooledLoop;
import io.ashlar.sys.DeviceNodes;
import io.ashlar.sys.Errno;
import io.ashlar.sys.SyscallException;
import io.grpc.Server;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** The kernel's ublk driver, with user recovery: it reissues what a dead daemon had taken. */
public final class UblkDriver implements BlockDriver {
  private static final Path CHARACTER_DEVICES = Path.of("/sys/class/ublk-char");
  private static final int DEPTH = 128;
  private static final Duration QUIESCE_TIMEOUT = Duration.ofSeconds(40);
  private static final Duration QUIESCE_POLL = Duration.ofMillis(20);
  private static final String NO_RESIZE =
      "this kernel cannot resize a device in use, so a volume grows when it is next staged";

  /** Other ublk servers have reported kernel panics on it. */
  private static final KernelVersion DENIED = new KernelVersion(6, 17);

  private final PerLoop<PooledLoop> loops;
  private final Consumer<KernelSupport> refused;

  private final RequestBudget budget;

  public UblkDriver(
      PerLoop<PooledLoop> loops, Consumer<KernelSupport> refused, RequestBudget budget) {
    this.loops = loops;
    this.budget = budget;
    this.refused = refused;
  }

  /** Loads the module if necessary. */
  public static KernelSupport probe() {
    if (!KernelVersion.running().isAtLeast(6, 12) || KernelVersion.running().equals(DENIED)) {
      return KernelSupport.unusable("needs Linux 6.12 or newer, except 6.17");
    }
    if (!Epoll.isAvailable()) {
      return KernelSupport.unusable(
          "cannot load the epoll library: " + Epoll.unavailabilityCause());
    }
    try {
      KernelModules.load("ublk_drv");
      if (!hasFeatures(UblkControl.REQUIRED_FEATURES)) {
        return KernelSupport.unusable("the driver lacks user recovery or user copy");
      }
      return hasFeatures(UblkControl.RESIZE_FEATURE)
          ? KernelSupport.FULL
          : new KernelSupport(KernelSupport.Level.NO_ONLINE_RESIZE, NO_RESIZE);
    } catch (IOException failed) {
      return KernelSupport.unusable(failed.getMessage());
    }
  }

  private static boolean hasFeatures(long features) throws IOException {
    return (UblkControl.features() & features) == features;
  }

  @Override
  public Map<Long, Integer> list() throws IOException {
    Map<Long, Integer> found = new HashMap<>();
    for (int index : SysfsDisk.indexes(CHARACTER_DEVICES, "ublkc")) {
      UblkControl.info(index).ifPresent(info -> found.put(info.token(), index));
    }
    return found;
  }

  private static Optional<UblkControl.Info> info(DeviceId id, int index) throws IOException {
    return UblkControl.info(index).filter(info -> info.token() == id.token());
  }

  @Override
  public SysfsDisk disk(int index) {
    return SysfsDisk.named(diskName(index));
  }

  private static String diskName(int index) {
    return "ublkb" + index;
  }

  @Override
  public Server create(DeviceId id, DeviceSpec spec, BlockDevice target) throws IOException {
    int index = UblkControl.add(id.token(), DEPTH);
    UdevRules.HOST.mark(diskName(index));
    UblkControl.setParameters(index, spec);
    QueueServer server = new QueueServer(id, index, openQueue(id, index, DEPTH, target));
    try {
      UblkControl.start(index);
      return server;
    } catch (IOException failed) {
      // Some kernels compare our PID with the one in the host's PID namespace.
      if (failed instanceof SyscallException call && call.errno() == Errno.EINVAL) {
        refused.accept(
            KernelSupport.unusable(
                "this kernel does not start devices from a container: update it"));
      }
      server.closeQueue();
      throw failed;
    }
  }

  @Override
  public Optional<Server> resume(DeviceId id, int index, BlockDevice target) throws IOException {
    Optional<UblkControl.Info> info = info(id, index).filter(UblkControl.Info::hasDisk);
    if (info.isEmpty()) {
      return Optional.empty();
    }
    UdevRules.HOST.mark(diskName(index)); // an earlier release did not
    startRecovery(index);
    QueueServer server =
        new QueueServer(id, index, openQueue(id, index, info.get().depth(), target));
    try {
      UblkControl.endRecovery(index);
      return Optional.of(server);
    } catch (IOException failed) {
      server.closeQueue();
      throw failed;
    }
  }

  /** The device is busy until the kernel has released the previous process's ring. */
  private static void startRecovery(int index) throws IOException {
    long deadline = System.nanoTime() + QUIESCE_TIMEOUT.toNanos();
    while (true) {
      try {
        UblkControl.startRecovery(index);
        return;
      } catch (SyscallException failed) {
        if (failed.errno() == Errno.EINVAL) {
          return; // Linux 6.12: the previous process died just after starting a recovery
        }
        if (failed.errno() != Errno.EBUSY
            || System.nanoTime() > deadline
            || Thread.currentThread().isInterrupted()) {
          throw failed;
        }
        LockSupport.parkNanos(QUIESCE_POLL.toNanos());
      }
    }
  }

  /** On the loop, because the thread that fetches a tag must also commit it. */
  private UblkQueue openQueue(DeviceId id, int index, int depth, BlockDevice target)
      throws IOException {
    Path node = DeviceNodes.characterDevice(CHARACTER_DEVICES.resolve("ublkc" + index));
    CompletableFuture<UblkQueue> opened = new CompletableFuture<>();
    PooledLoop home = loops.assign(id.volume());
    home.loop()
        .execute(() -> {
          try {
            opened.complete(new UblkQueue(node, depth, target, home.loop(), home.pool(), budget));
          } catch (IOException failed) {
            opened.completeExceptionally(failed);
          }
        });
    try {
      return opened.join();
    } catch (CompletionException failed) {
      throw new IOException(failed.getCause().getMessage(), failed);
    }
  }

  @Override
  public void remove(DeviceId id, int index) throws IOException {
    if (info(id, index).isPresent()) {
      UdevRules.HOST.unmark(diskName(index)); // first, or it could hit the index's next device
      UblkControl.delete(index);
    }
  }

  private final class QueueServer implements Server {
    private final DeviceId id;
    private final int index;
    private final UblkQueue queue;

    QueueServer(DeviceId id, int index, UblkQueue queue) {
      this.id = id;
      this.index = index;
      this.queue = queue;
    }

    @Override
    public int index() {
      return index;
    }

    @Override
    public boolean isConnected() {
      return queue.isOpen();
    }

    /** Linux 6.12 starts a recovery only after the serving thread has exited. */
    @Override
    public void renew() {
      loops.assign(id.volume()).loop().execute(queue::poll);
    }

    @Override
    public void resize(long sizeBytes) throws IOException {
      if (!hasFeatures(UblkControl.RESIZE_FEATURE)) {
        throw new IOException(
            "Cannot resize the ublk device of volume %s: %s. Stop its pods and start them again."
                .formatted(id.volume(), NO_RESIZE));
      }
      UblkControl.resize(index, sizeBytes);
    }

    @Override
    public void remove() throws IOException {
      UblkDriver.this.remove(id, index);
      closeQueue();
    }

    void closeQueue() {
      CompletableFuture.runAsync(queue::close, loops.assign(id.volume()).loop()).join();
    }
  }
}
