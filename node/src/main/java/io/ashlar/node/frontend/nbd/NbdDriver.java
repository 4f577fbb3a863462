package io.ashlar.node.frontend.nbd;

import io.ashlar.block.BlockDevice;
import io.ashlar.node.frontend.DeviceSpec;
import io.ashlar.node.frontend.KernelSupport;
import io.ashlar.node.frontend.KernelVersion;
import io.ashlar.node.frontend.driver.BlockDriver;
import io.ashlar.node.frontend.driver.DeviceId;
import io.ashlar.node.frontend.driver.KernelModules;
import io.ashlar.node.frontend.driver.SysfsDisk;
import io.ashlar.node.frontend.queue.RequestBudget;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.loop.PooledLoop;
import io.ashlar.sys.Errno;
import io.ashlar.sys.GenericNetlink;
import io.ashlar.sys.SyscallException;
import io.grpc.Server;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The kernel's NBD driver. One lock covers all commands, which the kernel serializes anyway. */
public final class NbdDriver implements BlockDriver {
  private static final Logger LOG = LoggerFactory.getLogger(NbdDriver.class);
  private static final Path SYS_BLOCK = Path.of("/sys/block");
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  /** Leaves /dev/nbd0 and its neighbours to tools that expect them. The udev rules rely on it. */
  private static final int FIRST_INDEX = 1000;

  private static final int CONNECT_ATTEMPTS = 32;

  /** CONNECT's errors for an index that is in use, being created, or being destroyed. */
  private static final Set<Integer> INDEX_TAKEN = Set.of(Errno.EBUSY, Errno.EEXIST, Errno.EINVAL);

  private static final Executor RECONNECTOR =
      CompletableFuture.delayedExecutor(
          200,
          TimeUnit.MILLISECONDS,
          task -> Thread.ofPlatform().name("nbd-reconnect").daemon().start(task));

  private final PerLoop<KernelSockets> sockets;
  private final NbdIdentities identities;
  private boolean stopped;

  private NbdDriver(PerLoop<PooledLoop> loops, Path recordDir, RequestBudget budget) {
    this.identities = new NbdIdentities(SYS_BLOCK, BOOT_ID, recordDir);
    this.sockets = loops.map(it -> new KernelSockets(it.loop(), it.pool(), budget));
  }

  /** Where the kernel cannot identify devices, records in {@code recordDir} do. */
  public static NbdDriver recordingIn(
      Path recordDir, PerLoop<PooledLoop> loops, RequestBudget budget) {
    return new NbdDriver(loops, recordDir, budget);
  }

  /** Loads the module if necessary. */
  public static KernelSupport probe() {

    if (!Epoll.isAvailable()) {
      return KernelSupport.unusable(
          "cannot load the epoll library: " + Epoll.unavailabilityCause());
    }
    try {
      loadModule();
      return new NbdSupport(
              KernelVersion.running(), NbdNetlink.storesBackend(), GenericNetlink.canDetach())
          .support();
    } catch (SyscallException failed) {
      return KernelSupport.unusable(
          "needs the host's network namespace (" + failed.getMessage() + ")");
    } catch (IOException failed) {
      return KernelSupport.unusable(failed.getMessage());
    }
  }

  /** A volume's partitions are its user's business, so the host does not scan for them. */
  private static void loadModule() throws IOException {
    try {
      KernelModules.load("nbd", List.of("max_part=0"));
    } catch (IOException cannotLoad) {
      try {
        var _ = NbdNetlink.family(); // Linux 6.12 has the host load the module for this lookup
      } catch (IOException stillMissing) {
        cannotLoad.addSuppressed(stillMissing);
        throw cannotLoad;
      }
    }
  }

  @Override
  public Map<Long, Integer> list() throws IOException {
    Map<Long, Integer> found = new HashMap<>();
    for (int index : SysfsDisk.indexes(SYS_BLOCK, "nbd")) {
      identities.at(index).ifPresent(id -> found.put(id.token(), index));
    }
    return found;
  }

  private boolean isAt(int index, DeviceId id) throws IOException {
    return identities.at(index).equals(Optional.of(id));
  }

  @Override
  public SysfsDisk disk(int index) {
    return SysfsDisk.named("nbd" + index);
  }

  @Override
  public synchronized Server create(DeviceId id, DeviceSpec spec, BlockDevice target)
      throws IOException {
    if (NbdNetlink.storesBackend()) {
      return connect(id, spec, spec.sizeBytes(), target);
    }
    // A crash before the record leaves a device that is never served. Empty, it blocks no reader.
    ReconnectingServer server = connect(id, spec, 0, target);
    try {
      identities.record(server.index, id);
      NbdNetlink.setInitialSize(server.index, NbdIdentities.backend(id), spec.sizeBytes());
      return server;
    } catch (IOException failed) {
      server.close();
      try {
        NbdNetlink.disconnect(server.index);
      } catch (IOException alsoFailed) {
        failed.addSuppressed(alsoFailed);
      }
      throw failed;
    }
  }

  private ReconnectingServer connect(
      DeviceId id, DeviceSpec spec, long sizeBytes, BlockDevice target) throws IOException {
    int attempts = 0;
    for (int index = FIRST_INDEX; ; index++) {
      // On a disconnected device that is still open, an old driver's CONNECT waits for the close.
      if (Files.exists(disk(index).directory())) {
        continue;
      }
      ReconnectingServer server = new ReconnectingServer(id, index, target);
      try {
        server.open(socket ->
            NbdNetlink.connect(server.index, NbdIdentities.backend(id), spec, sizeBytes, socket));
        return server;
      } catch (SyscallException failed) {
        if (!INDEX_TAKEN.contains(failed.errno()) || ++attempts == CONNECT_ATTEMPTS) {
          throw failed;
        }
      }
    }
  }

  @Override
  public synchronized Optional<Server> resume(DeviceId id, int index, BlockDevice target)
      throws IOException {
    ReconnectingServer server = new ReconnectingServer(id, index, target);
    server.reconnect();
    return server.connected ? Optional.of(server) : Optional.empty();
  }

  @Override
  public synchronized void remove(DeviceId id, int index) throws IOException {
    if (isAt(index, id)) {
      NbdNetlink.disconnect(index);
    }
  }

  @Override
  public synchronized void stop() {
    stopped = true;
  }

  /** Replaces the device's socket whenever it closes. */
  private final class ReconnectingServer implements Server {
    private final DeviceId id;
    private final int index;
    private final BlockDevice target;
    private volatile KernelSockets.Link link;
    private volatile boolean connected = true;

    ReconnectingServer(DeviceId id, int index, BlockDevice target) {
      this.id = id;
      this.index = index;
      this.target = target;
    }

    void open(KernelSockets.Handover handover) throws IOException {
      link = sockets.assign(id.volume()).open(target, handover);
      var _ = link.ended().thenRunAsync(this::linkEnded, RECONNECTOR);
    }

    void reconnect() throws IOException {
      // An old driver would let us take over whichever device has the index now.
      if (!isAt(index, id)) {
        lost();
        return;
      }
      try {
        removeResizeTimeouts();
        open(socket -> NbdNetlink.reconnect(index, NbdIdentities.backend(id), socket));
      } catch (SyscallException failed) {
        if (failed.errno() != Errno.EINVAL) {
          throw failed;
        }
        lost();
      }
    }

    private void lost() {
      LOG.warn("event=device_lost volume={} reason=\"nbd{} was disconnected\"", id.volume(), index);
      connected = false;
    }

    private void linkEnded() {
      synchronized (NbdDriver.this) {
        if (!connected || stopped) {
          return;
        }
        try {
          LOG.info("event=nbd_reconnect volume={} index={}", id.volume(), index);
          reconnect();
        } catch (IOException | RuntimeException failed) {
          LOG.warn(
              "event=nbd_reconnect_failed volume={} reason=\"{}\"", id.volume(), failed.toString());
          RECONNECTOR.execute(this::linkEnded);
        }
      }
    }

    @Override
    public int index() {
      return index;
    }

    @Override
    public boolean isConnected() {
      return connected;
    }

    /** The driver resends the requests of a closed socket on the next one. */
    @Override
    public void renew() {
      var _ = link.channel().close();
    }

    /** With the usual timer of 2 s, a request that is merely slow would time out in the resize. */
    @Override
    public void beginResize() throws IOException {
      disk(index).setRequestTimer(NbdNetlink.RESIZE_TIMEOUT);
    }

    @Override
    public void endResize() throws IOException {
      if (!disk(index).hasUsualRequestTimer()) {
        removeResizeTimeouts();
        disk(index).restoreRequestTimer();
      }
    }

    /** The longer timer is the trace of a resize that failed or was interrupted. */
    private void removeResizeTimeouts() throws IOException {
      if (isAt(index, id) && !disk(index).hasUsualRequestTimer()) {
        NbdNetlink.removeTimeouts(index, NbdIdentities.backend(id));
      }
    }

    @Override
    public void resize(long sizeBytes) throws IOException {
      synchronized (NbdDriver.this) {
        if (stopped || !link.channel().isActive()) {
          throw new IOException(
              "Cannot resize the device of volume %s while it reconnects. Retry."
                  .formatted(id.volume()));
        }
        NbdNetlink.resize(index, NbdIdentities.backend(id), sizeBytes);
      }
    }

    @Override
    public void remove() throws IOException {
      synchronized (NbdDriver.this) {
        close(); // first, or DISCONNECT could wait for space in the socket
        NbdDriver.this.remove(id, index);
      }
    }

    void close() {
      connected = false;
      link.close();
    }
  }
}
