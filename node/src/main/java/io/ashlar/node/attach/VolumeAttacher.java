package io.ashlar.node.attach;

import io.ashlar.control.v1.FormatState;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.model.VolumeId;
import io.ashlar.node.loop.FailureLatch;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * What the CSI service needs of the rest of the node. All methods but {@link #find} and {@link
 * #deviceState} block, and are called on platform threads, for one volume one after the other.
 * Besides IOException, which may be tried again, they throw {@link io.grpc.StatusRuntimeException}
 * as the controller said.
 */
public interface VolumeAttacher {
  /** The volume's record now. */
  VolumeView view(VolumeId volume);

  /**
   * Makes the device usable, or finds it so. Refuses if the record does not attach it here, and
   * with {@link io.ashlar.keys.KeyException} if the volume is encrypted and there is no right key.
   *
   * @param secrets of the call, which may have that key; not looked at if the device is there
   */
  AttachedVolume attach(VolumeId volume, Map<String, String> secrets) throws IOException;

  /**
   * Replaces the unused device of a read-only attachment with a writable one, for journal replay.
   * After {@link #revokeDevice}, the next device is read-only again.
   */
  default AttachedVolume attachForReplay(VolumeId volume) throws IOException {
    throw new IOException("volume " + volume + " cannot be made writable for journal replay");
  }

  /** What is attached at this moment, without waiting. */
  Optional<AttachedVolume> find(VolumeId volume);

  /** The latch of the volume's attachment, without waiting. */
  default FailureLatch latch(VolumeId volume) {
    return new FailureLatch();
  }

  /** Ends when it is closed. */
  interface Limit extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Has the attached volume's writes fail after a timeout if a pool is full. Only for tools and
   * mounts whose caller sees the error, while no application uses the device.
   */
  default Limit limitSpaceWait(VolumeId volume) {
    return () -> {};
  }

  /** Whether a pool of the volume is about to fill. Empty while the volume takes no writes. */
  default Optional<Boolean> expectsFullPool(VolumeId volume) {
    return Optional.of(false);
  }

  /** The state of the volume's device, without waiting. */
  default DeviceState deviceState(VolumeId volume) {
    return find(volume).isPresent() ? DeviceState.SERVED : DeviceState.ABSENT;
  }

  /**
   * Returns when the device has answered a flush. Whoever unmounts a file system whose volume
   * stands still waits in the kernel, where nothing can end him, and a container with him in it
   * cannot end either: its successor, who would serve the device, never comes.
   *
   * @throws io.grpc.StatusRuntimeException UNAVAILABLE if it does not answer soon
   */
  void requireAnswer(VolumeId volume);

  /**
   * @throws io.grpc.StatusRuntimeException FAILED_PRECONDITION if only the NBD socket serves it
   */
  default void requireKernelDevice(VolumeId volume) {}

  /** Takes the device down; nothing attached is success. Fails if it is open. */
  void detach(VolumeId volume) throws IOException;

  /**
   * Flushes the device and disconnects it from the volume for good, even if it is open. The next
   * {@link #attach} creates a new device and needs no secrets.
   */
  default void revokeDevice(VolumeId volume) throws IOException {
    throw new IOException("the device of volume " + volume + " cannot be revoked while in use");
  }

  /**
   * Gives the attached device the size that the record has now, if it is larger.
   *
   * @return as it is then
   */
  AttachedVolume resize(VolumeId volume) throws IOException;

  /** True only if it is certain that no in-sync copy has a mapped block. */
  boolean isUnmapped(VolumeId volume) throws IOException;

  /** Notes durably how far formatting is; refused for an attachment that is over. */
  void recordFormat(VolumeId volume, String fsType, FormatState state, long generation);
}
