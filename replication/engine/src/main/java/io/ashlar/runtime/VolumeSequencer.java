package io.ashlar.runtime;

import io.ashlar.model.VolumeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;

/**
 * Serialises control operations per volume. A caller that times out on a slow disk retries, and the
 * retry must see the result of the first attempt. Loop thread only.
 */
final class VolumeSequencer {
  private final Map<VolumeId, Deque<Runnable>> waiting = new TreeMap<>();

  /**
   * Runs the task after all earlier ones, possibly immediately.
   *
   * @param task must lead to exactly one call of {@link #ended}
   */
  void begin(VolumeId volume, Runnable task) {
    Deque<Runnable> others = waiting.get(volume);
    if (others == null) {
      waiting.put(volume, new ArrayDeque<>());
      task.run();
    } else {
      others.add(task);
    }
  }

  void ended(VolumeId volume) {
    Runnable next = waiting.get(volume).poll();
    if (next == null) {
      waiting.remove(volume);
    } else {
      next.run();
    }
  }
}
