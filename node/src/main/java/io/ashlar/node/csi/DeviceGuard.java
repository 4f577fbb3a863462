package io.ashlar.node.csi;

import io.ashlar.block.BlockRequest;
import io.ashlar.node.loop.FailureLatch;
import io.ashlar.node.mount.FileSystems;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Keeps a failure of the device from being taken for a verdict on its content, and from changing
 * that content. It watches one device from its construction on.
 */
final class DeviceGuard {
  private final FailureLatch latch;
  private final FileSystems fileSystems;
  private final Path device;
  private final long failuresBefore;

  DeviceGuard(FailureLatch latch, FileSystems fileSystems, Path device) {
    this.latch = latch;
    this.fileSystems = fileSystems;
    this.device = device;
    this.failuresBefore = latch.count();
  }

  /**
   * Runs tools on the unmounted device, which is fail-stop meanwhile.
   *
   * @throws IOException with the device's failure, whatever the task has concluded
   */
  <T> T run(FailureLatch.Trigger trigger, VolumeTasks.Task<T> task) throws IOException {
    latch.arm(trigger);
    try {
      T result = task.run();
      requireNotTripped();
      return result;
    } catch (IOException failed) {
      requireNotTripped();
      throw failed;
    } finally {
      if (latch.tripped().isPresent()) {
        dropCachedWrites();
      }
      latch.release();
    }
  }

  /** Otherwise the kernel would write them once the latch is released. */
  private void dropCachedWrites() {
    try {
      fileSystems.flush(device);
    } catch (IOException expected) {
      // The latch rejects them, and the kernel then drops them.
    }
  }

  void requireNotTripped() throws IOException {
    Optional<FailureLatch.Failure> failure = latch.tripped();
    if (failure.isPresent()) {
      throw new IOException(describe(failure.get()));
    }
  }

  /** Describes a failed request, also one that has not tripped the latch. */
  Optional<String> failure() {
    return latch.since(failuresBefore).map(DeviceGuard::describe);
  }

  private static String describe(FailureLatch.Failure failure) {
    return switch (failure.status()) {
      case NO_SPACE ->
          "a write to the volume failed, because a pool is full: free space in it, or add a disk";
      case SHUT_DOWN -> "the volume's attachment ended";
      case IO_ERROR, INVALID, OK ->
          failure.kind() == BlockRequest.Kind.READ
              ? "a read of the volume failed: follow 'ashlar status'. If its blocks are lost for"
                  + " good, run 'ashlar volume acknowledge-loss', and then 'ashlar volume repair'"
              : "a write to the volume failed: follow 'ashlar status'";
    };
  }
}
