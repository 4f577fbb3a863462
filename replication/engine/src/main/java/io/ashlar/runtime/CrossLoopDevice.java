package io.ashlar.runtime;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockDevice.MappedCallback;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.DeviceGeometry;
import io.ashlar.block.Payload;
import io.ashlar.env.Timers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Presents a device to a client on another loop. Calls reach the device in order, so all clients on
 * that loop must share one instance. The device's {@code geometry} must be thread-safe.
 */
public final class CrossLoopDevice implements BlockDevice {
  private final BlockDevice device;
  private final Mailbox toDevice;
  private final Mailbox toClient;

  /** The device's number for each open session. Device's loop only. */
  private final Map<Long, Long> sessions = new HashMap<>();

  /** Client's loop only. */
  private long lastSession;

  public CrossLoopDevice(BlockDevice device, Timers deviceLoop, Timers clientLoop) {
    this.device = device;
    this.toDevice = new Mailbox(clientLoop, deviceLoop);
    this.toClient = new Mailbox(deviceLoop, clientLoop);
  }

  @Override
  public DeviceGeometry geometry() {
    return device.geometry();
  }

  @Override
  public long openSession() {
    long session = ++lastSession;
    toDevice.post(() -> sessions.put(session, device.openSession()));
    return session;
  }

  @Override
  public void endSession(long session) {
    toDevice.post(
        () -> Optional.ofNullable(sessions.remove(session)).ifPresent(device::endSession));
  }

  @Override
  public void submit(long session, BlockRequest request) {
    BlockRequest relayed =
        new BlockRequest(
            request.kind(),
            request.offsetBytes(),
            request.lengthBytes(),
            request.fua(),
            Mailbox.lend(request.payload(), toClient),
            (status, data) -> {
              Payload lent = Mailbox.lend(data, toDevice);
              toClient.post(() -> request.completion().done(status, lent));
            });
    inSession(
        session,
        open -> device.submit(open, relayed),
        () -> relayed.fail(BlockRequest.Status.SHUT_DOWN));
  }

  @Override
  public void mapped(long session, long offsetBytes, long lengthBytes, MappedCallback done) {
    MappedCallback relayed = (status, runs) -> toClient.post(() -> done.done(status, runs));
    inSession(
        session,
        open -> device.mapped(open, offsetBytes, lengthBytes, relayed),
        () -> relayed.done(BlockRequest.Status.SHUT_DOWN, List.of()));
  }

  private void inSession(long session, Consumer<Long> call, Runnable ifEnded) {
    toDevice.post(() -> Optional.ofNullable(sessions.get(session)).ifPresentOrElse(call, ifEnded));
  }
}
