package io.ashlar.node.attach;

import io.ashlar.control.v1.FormatState;
import io.ashlar.control.v1.RecordFormatRequest;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.model.VolumeId;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.frontend.DeviceStalledException;
import io.ashlar.node.frontend.ExposedDevice;
import io.ashlar.node.frontend.fuse.DeviceBusyException;
import io.ashlar.node.loop.FailureLatch;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.protocol.CoordinatorState;
import io.ashlar.protocol.machine.CoordinatorMachine;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The CSI service's door to attachments, coordinators and the controller. Blocks; platform threads
 * only.
 */
public final class LocalAttacher implements VolumeAttacher, IoStatusSource {
  /** A busy loop must not make a CSI call miss its deadline. */
  private static final long BUSY_LOOP_MILLIS = 100;

  private final Attachments attachments;
  private final PerLoop<VolumeLoop> loops;
  private final ControllerClient controller;

  public LocalAttacher(
      Attachments attachments, PerLoop<VolumeLoop> loops, ControllerClient controller) {
    this.attachments = attachments;
    this.loops = loops;
    this.controller = controller;
  }

  @Override
  public VolumeView view(VolumeId volume) {
    return attachments.view(volume);
  }

  @Override
  public AttachedVolume attach(VolumeId volume, Map<String, String> secrets) throws IOException {
    try {
      return described(attachments.attach(volume, secrets, false));
    } catch (DeviceBusyException busy) {
      throw new DeviceInUseException(busy);
    }
  }

  @Override
  public AttachedVolume attachForReplay(VolumeId volume) throws IOException {
    attachments.revokeDevice(volume);
    return described(attachments.attach(volume, Map.of(), true));
  }

  private static AttachedVolume described(ExposedDevice device) {
    return new AttachedVolume(device.devicePath(), device.sizeBytes(), device.generation());
  }

  @Override
  public Optional<AttachedVolume> find(VolumeId volume) {
    return attachments.findDevice(volume).map(LocalAttacher::described);
  }

  @Override
  public FailureLatch latch(VolumeId volume) {
    return attachments.device(volume).map(AttachedDevice::latch).orElseGet(FailureLatch::new);
  }

  @Override
  public Limit limitSpaceWait(VolumeId volume) {
    return attachments.limitSpaceWait(volume);
  }

  @Override
  public Optional<Boolean> expectsFullPool(VolumeId volume) {
    return attachments
        .writeback(volume)
        .filter(it -> it != Writeback.STOPPED)
        .map(it -> it == Writeback.POOL_FILLING);
  }

  @Override
  public DeviceState deviceState(VolumeId volume) {
    return attachments.deviceState(volume);
  }

  @Override
  public void revokeDevice(VolumeId volume) throws IOException {
    attachments.revokeDevice(volume);
  }

  @Override
  public void requireAnswer(VolumeId volume) {
    attachments.requireAnswer(volume);
  }

  @Override
  public void requireKernelDevice(VolumeId volume) {
    if (!attachments.findDevice(volume).map(ExposedDevice::isKernelDevice).orElse(true)) {
      throw Status.FAILED_PRECONDITION
          .withDescription(
              "Cannot mount volume "
                  + volume
                  + ": it has no kernel device with --front-end socket. Stage it as a block volume"
                  + " and use the NBD socket, or choose another front-end.")
          .asRuntimeException();
    }
  }

  @Override
  public void detach(VolumeId volume) throws IOException {
    try {
      attachments.detach(volume);
    } catch (DeviceStalledException stalled) {
      throw unavailable(stalled);
    } catch (DeviceBusyException busy) {
      throw new DeviceInUseException(busy);
    }
  }

  @Override
  public AttachedVolume resize(VolumeId volume) throws IOException {
    try {
      return described(attachments.growDevice(volume, view(volume).getSizeBytes()));
    } catch (DeviceStalledException stalled) {
      throw unavailable(stalled);
    }
  }

  private static StatusRuntimeException unavailable(DeviceStalledException stalled) {
    return Status.UNAVAILABLE.withDescription(stalled.getMessage()).asRuntimeException();
  }

  @Override
  public boolean isUnmapped(VolumeId volume) {
    return query(volume, machine -> machine.map(CoordinatorMachine::knownUnmapped).orElse(false));
  }

  private <T> T query(VolumeId volume, Function<Optional<CoordinatorMachine>, T> read) {
    VolumeLoop home = loops.lookUp(volume);
    return CompletableFuture.supplyAsync(
            () -> read.apply(home.coordinators().find(volume).map(it -> it.machine())), home.loop())
        .join();
  }

  @Override
  public void recordFormat(VolumeId volume, String fsType, FormatState state, long generation) {
    var _ =
        controller.recordFormat(
            RecordFormatRequest.newBuilder()
                .setVolumeId(volume.value())
                .setFsType(fsType)
                .setState(state)
                .setGeneration(generation)
                .build());
  }

  @Override
  public IoStatus ioStatus(VolumeId volume) {
    // Only the coordinator's node knows how many replicas are in sync.
    return attachments
        .waitingForRemote(volume)
        .map(it -> new IoStatus(it, 0, 0))
        .orElseGet(() -> query(volume, LocalAttacher::ioStatusOnLoop));
  }

  @Override
  public Optional<String> powerLossWait(VolumeId volume) {
    VolumeLoop home = loops.lookUp(volume);
    return CompletableFuture.supplyAsync(
            () -> home.coordinators().find(volume).flatMap(it -> PowerLossNotice.of(volume, it)),
            home.loop())
        .completeOnTimeout(Optional.empty(), BUSY_LOOP_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  private static IoStatus ioStatusOnLoop(Optional<CoordinatorMachine> machine) {
    return machine
        .flatMap(it -> it.view())
        .map(view ->
            new IoStatus(
                stalledOn(machine.get()), view.membership().inSyncCount(), view.replicas() + 1))
        .orElse(new IoStatus("the coordinator is starting", 0, 0));
  }

  /** A coordinator that waits for the controller gives no reason. */
  private static String stalledOn(CoordinatorMachine machine) {
    return machine.waitingFor().isEmpty() && machine.state() != CoordinatorState.SERVING
        ? "the coordinator is " + machine.state()
        : machine.waitingFor();
  }
}
