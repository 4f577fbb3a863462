package io.ashlar.backup.history;

import io.ashlar.model.StoredAs;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * A rollback to {@code snapshot}, which discarded what the later ones up to {@code lastSnapshot}
 * hold.
 */
public record Reversion(
    @StoredAs(value = "atMillis", identity = true) long atMillis,
    @StoredAs("snapshot") int snapshot,
    @StoredAs("lastSnapshot") int lastSnapshot) {
  /**
   * The newest point from which a snapshot descends, which may be that snapshot.
   *
   * @param reversions oldest first, like the points
   */
  public static <P> Optional<P> ancestor(
      int snapshot, List<Reversion> reversions, List<P> points, ToIntFunction<P> number) {
    Optional<P> newest =
        points.reversed().stream().filter(it -> number.applyAsInt(it) <= snapshot).findFirst();
    return reversions.reversed().stream()
        .filter(it -> it.lastSnapshot < snapshot)
        .findFirst()
        .filter(it -> it.lastSnapshot >= newest.map(number::applyAsInt).orElse(0))
        .map(it -> ancestor(it.snapshot, reversions, points, number))
        .orElse(newest);
  }

  /** Whether the volume's last content no longer descends from that snapshot. */
  public static boolean isDiscarded(int snapshot, List<Reversion> reversions) {
    return ancestor(Integer.MAX_VALUE, reversions, List.of(snapshot), it -> it).isEmpty();
  }
}
