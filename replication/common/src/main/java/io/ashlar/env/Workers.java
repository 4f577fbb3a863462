package io.ashlar.env;

import java.util.List;

/** A loop's view of the node's threads for compression and decompression. */
public interface Workers {
  /**
   * Runs the tasks there, in any order and possibly at once, and then {@code done} on the loop;
   * neither inside this call.
   *
   * @param owner owners take turns, so one with a deep queue delays the others by one task
   * @param tasks at least one
   */
  void run(Object owner, List<Runnable> tasks, Runnable done);
}
