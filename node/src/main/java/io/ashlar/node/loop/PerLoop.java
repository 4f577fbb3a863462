package io.ashlar.node.loop;

import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * One value for each volume loop, looked up by volume. Volumes are assigned round-robin and keep
 * their loop for the life of the process, so all coordinators and devices of a volume, old and new,
 * run on one thread. Thread-safe; the values need not be.
 */
public final class PerLoop<T> {
  private final List<T> values;
  private final Map<VolumeId, Integer> assignment;
  private final AtomicInteger next;

  private PerLoop(List<T> values, Map<VolumeId, Integer> assignment, AtomicInteger next) {
    this.values = values;
    this.assignment = assignment;
    this.next = next;
  }

  public static <T> PerLoop<T> of(List<T> values) {
    return new PerLoop<>(List.copyOf(values), new ConcurrentHashMap<>(), new AtomicInteger());
  }

  public static <T> PerLoop<T> single(T value) {
    return of(List.of(value));
  }

  /** Derives a value for each loop. The result shares this assignment of volumes. */
  public <U> PerLoop<U> map(Function<T, U> derive) {
    return new PerLoop<>(values.stream().map(derive).toList(), assignment, next);
  }

  /** The value of the volume's loop, which is chosen on the first call. */
  public T assign(VolumeId volume) {
    return values.get(
        assignment.computeIfAbsent(
            volume, _ -> Math.floorMod(next.getAndIncrement(), values.size())));
  }

  /** For queries only: an unassigned volume gets the first loop, which knows nothing of it. */
  public T lookUp(VolumeId volume) {
    return values.get(assignment.getOrDefault(volume, 0));
  }

  public List<T> all() {
    return values;
  }
}
