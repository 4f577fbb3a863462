package io.ashlar.node.frontend.driver;

import io.ashlar.node.frontend.DeviceFlush;
import io.ashlar.node.frontend.DeviceStalledException;
import io.ashlar.node.frontend.ExposedDevice;
import io.ashlar.node.frontend.queue.KernelQueue;
import io.ashlar.sys.DeviceNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** One kernel device, with or without a server. The caller serializes changes. */
final class DriverDevice implements ExposedDevice {
  private static final long PROBE_SECONDS = 10;

  private final BlockDriver driver;
  private final Executor loop;
  private final DeviceId id;
  private final int index;
  private final Path node;

  // Both null until this process serves the device.
  private volatile DeviceGate gate;
  private volatile BlockDriver.Server server;

  private volatile long sizeBytes;

  DriverDevice(BlockDriver driver, Executor loop, DeviceId id, int index, Path node) {
    this.driver = driver;
    this.loop = loop;
    this.id = id;
    this.index = index;
    this.node = node;
  }

  DeviceId id() {
    return id;
  }

  SysfsDisk disk() {
    return driver.disk(index);
  }

  @Override
  public long generation() {
    return id.generation();
  }

  @Override
  public Path devicePath() {
    return node;
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public boolean isConnected() {
    return server != null && server.isConnected();
  }

  void servedBy(BlockDriver.Server newServer, DeviceGate newGate) {
    gate = newGate;
    server = newServer;
  }

  /** Takes the device over if it has no server yet. Returns whether it is connected. */
  boolean ensureServed(DeviceGate newGate) throws IOException {
    if (server == null) {
      driver.resume(id, index, newGate).ifPresent(resumed -> servedBy(resumed, newGate));
    }
    return isConnected();
  }

  void createNode() throws IOException {
    sizeBytes = disk().sizeBytes();
    Files.createDirectories(node.getParent());
    DeviceNodes.ensureBlock(node, disk().number());
  }

  /** Whether a release that does not know this driver has given the volume another device. */
  boolean isSuperseded() throws IOException {
    return DeviceNodes.isBlock(node)
        && Files.exists(disk().directory())
        && !DeviceNodes.numberOf(node).equals(disk().number());
  }

  void grow(long newSizeBytes) throws IOException {
    if (!isConnected()) {
      return;
    }
    try {
      if (newSizeBytes > sizeBytes) {
        requireProgress("resize");
        server.beginResize();
        requireProgress("resize");
        server.resize(newSizeBytes);
        sizeBytes = disk().sizeBytes();
      }
    } finally {
      server.endResize();
    }
  }

  void flush() throws IOException {
    if (isConnected()) {
      requireProgress("flush");
      createNode();
      DeviceFlush.flush(id.volume(), node, this::isConnected);
    }
  }

  /** On a stalled volume the operation would wait uninterruptibly in the kernel. */
  private void requireProgress(String operation) throws IOException {
    boolean responds =
        CompletableFuture.completedFuture(gate)
            .thenComposeAsync(DeviceGate::probe, loop)
            .thenApply(done -> true)
            .completeOnTimeout(false, PROBE_SECONDS, TimeUnit.SECONDS)
            .join();
    if (!responds) {
      throw new DeviceStalledException(operation, id.volume());
    }
  }

  /** The kernel does not count the requests that wait for a server, so assume that some do. */
  Optional<KernelQueue> kernelQueue() {
    return server == null ? Optional.of(new KernelQueue(true, 0)) : KernelQueue.of(node);
  }

  void renew() {
    server.renew();
  }

  void closeGate() {
    if (gate != null) {
      CompletableFuture.runAsync(gate::close, loop).join();
    }
  }

  void remove() throws IOException {
    if (server == null) {
      driver.remove(id, index);
    } else {
      server.remove();
    }
  }
}
