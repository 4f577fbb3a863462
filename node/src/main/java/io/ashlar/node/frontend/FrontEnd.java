package io.ashlar.node.frontend;

import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.queue.KernelQueue;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * Provides volumes as block devices at {@code <device dir>/<volume>}. All methods but {@link #find}
 * block. The caller serializes the calls for one volume. A missing device is never an error.
 */
public interface FrontEnd {
  /** The device that this process serves. */
  Optional<? extends ExposedDevice> find(VolumeId volume);

  /** The attachment generations that have a device, including one that awaits a takeover. */
  Set<Long> generations(VolumeId volume) throws IOException;

  /** Finds, takes over or creates the generation's device, and abandons any other. */
  ExposedDevice attach(DeviceSpec spec) throws IOException;

  /** Grows the device. The volume already has the new size. */
  void resize(VolumeId volume, long sizeBytes) throws IOException;

  /** Removes the volume's devices. A served device loses no buffered write. */
  void detach(VolumeId volume) throws IOException;

  /** Flushes the device, then abandons it. */
  void revoke(VolumeId volume) throws IOException;

  /** Disconnects the device from the volume for good. Its users get I/O errors. */
  void abandon(VolumeId volume) throws IOException;

  /** The queue of the volume's device, also before a takeover. Needs no serialization. */
  default Optional<KernelQueue> kernelQueue(VolumeId volume) throws IOException {
    return Optional.empty();
  }

  /**
   * Has the kernel deliver the device's unanswered requests again. For a volume that holds none of
   * them. Does not block, and needs no serialization.
   */
  default void renew(VolumeId volume) {}

  /** Volumes with abandoned devices that need a {@link #sweep} after a daemon restart. */
  default Set<VolumeId> volumesToSweep() throws IOException {
    return Set.of();
  }

  /** Removes the volume's abandoned devices, or makes them fail their requests. */
  default void sweep(VolumeId volume) throws IOException {}

  /**
   * Removes the devices whose requests would wait for a next process. For a host that shuts down.
   */
  default void removeAll() {}

  /** Prepares for the end of the process. Devices stay, and their requests wait. */
  default void stop() {}
}
