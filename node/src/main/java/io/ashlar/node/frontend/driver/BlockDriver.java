package io.ashlar.node.frontend.driver;

import io.ashlar.block.BlockDevice;
import io.ashlar.node.frontend.DeviceSpec;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * A kernel driver whose devices outlive their server. Methods block; never call them on the loop.
 */
public interface BlockDriver {
  /** This process serving one device. */
  interface Server {
    int index();

    /** False once the device was removed, by us or by an administrator. Does not block. */
    boolean isConnected();

    /** Has the kernel deliver its unanswered requests again. Does not block. */
    default void renew() {}

    /** The caller then lets the requests in flight complete, before it resizes. */
    default void beginResize() throws IOException {}

    void resize(long sizeBytes) throws IOException;

    /** Undoes {@link #beginResize}, also of an earlier process; otherwise does nothing. */
    default void endResize() throws IOException {}

    /** Removes the device, even if it is open, and stops serving. No request may be stalled. */
    void remove() throws IOException;
  }

  /** The indexes of the kernel's devices, by {@link DeviceId#token}. */
  Map<Long, Integer> list() throws IOException;

  SysfsDisk disk(int index);

  /** Creates a device that {@code target} serves. A failure may leave one without a server. */
  Server create(DeviceId id, DeviceSpec spec, BlockDevice target) throws IOException;

  /** Serves an existing device and its waiting requests; empty if it can never work again. */
  Optional<Server> resume(DeviceId id, int index, BlockDevice target) throws IOException;

  /** Removes a device that has no server, unless the index now belongs to another one. */
  void remove(DeviceId id, int index) throws IOException;

  /** Waits for the calls that the end of the process must not interrupt, and refuses more. */
  default void stop() {}
}
