package io.ashlar.node.frontend.fuse;

import io.ashlar.control.v1.FormatState;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.AttachedVolume;
import io.ashlar.node.attach.DeviceInUseException;
import io.ashlar.node.attach.DeviceState;
import io.ashlar.node.attach.FailingAttachment;
import io.ashlar.node.attach.IoStatusSource;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.holder.Holder;
import io.ashlar.node.holder.HolderClient;
import io.ashlar.node.loop.FailureLatch;
import io.ashlar.node.mount.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One volume in memory behind the real FUSE front-end and device holder, with injectable faults.
 */
public final class FuseAttacher implements VolumeAttacher, IoStatusSource, AutoCloseable {
  private static final long SIZE_BYTES = 320L << 20;

  public volatile boolean resuming;
  public volatile IoStatus status = new IoStatus("", 2, 2);
  private final FuseOptions options;
  private final Holder holder;
  private final HolderClient client;
  private final FuseFrontend frontend;
  private final MemoryDevice device;
  public final FailingAttachment attachment;
  private volatile FormatState format = FormatState.NEVER_FORMATTED;

  public FuseAttacher(Path folder) throws IOException {
    options =
        FuseOptions.of(
            "mounts-" + ProcessHandle.current().pid(),
            folder.resolve("run"),
            folder.resolve("dev"));
    holder = new Holder(folder.resolve("holder.sock"));
    Thread.ofPlatform().daemon().start(holder::serve);
    client = new HolderClient(folder.resolve("holder.sock"), Duration.ofSeconds(5));
    frontend = new FuseFrontend(options, client);
    device = new MemoryDevice(folder.resolve("disk.img"), SIZE_BYTES, 0);
    attachment = new FailingAttachment(device);
  }

  public void failIo(boolean fail) {
    device.bad(fail ? 0 : Long.MAX_VALUE, Long.MAX_VALUE, fail);
  }

  /** I/O waits until the result is completed. */
  public CompletableFuture<Void> stall() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    device.loop.execute(end::join);
    return end;
  }

  public void fence(VolumeId volume) throws IOException {
    frontend.abandon(volume);
  }

  public void abortConnection(VolumeId volume) throws IOException {
    ChildProcess.run(
        Duration.ofSeconds(20), List.of("umount", "-f", options.mountPoint(volume, 1).toString()));
  }

  public long writes() {
    return device.writes.get();
  }

  public long boundLoopDevices() throws IOException {
    return LoopDevices.list().stream()
        .filter(loop -> loop.fileName().startsWith(options.tag() + "@"))
        .count();
  }

  @Override
  public VolumeView view(VolumeId volume) {
    return VolumeView.newBuilder()
        .setVolumeId(volume.value())
        .setSizeBytes(SIZE_BYTES)
        .setFormat(format)
        .build();
  }

  @Override
  public AttachedVolume attach(VolumeId volume, Map<String, String> secrets) throws IOException {
    try {
      frontend.attach(
          TestFuseFrontendExposures.of(
              volume, 1, SIZE_BYTES, false, attachment.device(), device.loop));
    } catch (DeviceBusyException busy) {
      throw new DeviceInUseException(busy);
    }
    return find(volume).orElseThrow();
  }

  @Override
  public Optional<AttachedVolume> find(VolumeId volume) {
    return frontend
        .find(volume)
        .filter(it -> it.isConnected() && !resuming)
        .map(it -> new AttachedVolume(it.devicePath(), SIZE_BYTES, 1));
  }

  @Override
  public FailureLatch latch(VolumeId volume) {
    return attachment.latch();
  }

  @Override
  public DeviceState deviceState(VolumeId volume) {
    return resuming ? DeviceState.RESUMING : VolumeAttacher.super.deviceState(volume);
  }

  @Override
  public IoStatus ioStatus(VolumeId volume) {
    return status;
  }

  @Override
  public void requireAnswer(VolumeId volume) {
    CompletableFuture.runAsync(() -> {}, device.loop).join();
  }

  @Override
  public void detach(VolumeId volume) throws IOException {
    try {
      frontend.detach(volume);
    } catch (DeviceBusyException busy) {
      throw new DeviceInUseException(busy);
    }
  }

  @Override
  public void revokeDevice(VolumeId volume) throws IOException {
    frontend.revoke(volume);
  }

  @Override
  public AttachedVolume resize(VolumeId volume) {
    return find(volume).orElseThrow();
  }

  @Override
  public boolean isUnmapped(VolumeId volume) {
    return writes() == 0;
  }

  @Override
  public void recordFormat(VolumeId volume, String fsType, FormatState state, long generation) {
    format = state;
  }

  @Override
  public void close() throws IOException {
    DeviceCleaner.clean(options.tag(), options.runDir());
    client.close();
    holder.close();
    device.close();
  }
}
