package io.ashlar.controller.state;

import io.ashlar.model.StoredAs;
import java.util.Comparator;

/**
 * How old the cluster's store is. It only grows, and is told to all nodes, so a node that knows of
 * a higher one proves that the store was restored from a backup: then a new era begins.
 *
 * @param ticks of this era; one now and then while a controller runs
 */
public record StoreAge(@StoredAs("era") int era, @StoredAs("ticks") long ticks)
    implements Comparable<StoreAge> {
  private static final Comparator<StoreAge> ORDER =
      Comparator.comparingInt(StoreAge::era).thenComparingLong(StoreAge::ticks);

  public static final StoreAge ZERO = new StoreAge(0, 0);

  public StoreAge next() {
    return new StoreAge(era, ticks + 1);
  }

  /** Of a store that is older than somebody has heard. */
  public StoreAge restored(StoreAge heard) {
    return new StoreAge(Math.max(era, heard.era) + 1, 0);
  }

  @Override
  public int compareTo(StoreAge other) {
    return ORDER.compare(this, other);
  }
}
