package io.ashlar.controller.platform;

import java.util.Optional;

/** The volume reconcile queue, which only the leading controller runs. */
public interface Attention {
  /** Enqueues a volume. A no-op on a standby: the leader watches the metadata store. */
  void kick(String key);

  /** What the volume's reconciliation is waiting for, if this controller knows. */
  Optional<String> problem(String key);
}
