package io.ashlar.store.replica;

import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * A replica's extents that await repair. Each is read again before it is reported. Bounded: the
 * next scrub finds those that did not fit. Loop thread only.
 */
public final class RepairQueue {
  private static final int EXTENTS_MAX = 4096;

  private final NavigableSet<Long> extents = new TreeSet<>();
  private final LongConsumer verify;
  private OptionalLong confirmed = OptionalLong.empty();
  private long at = -1;
  private boolean verifying;

  /** The extent under verification was added again, so the result may be out of date. */
  private boolean again;

  /**
   * @param verify reads an extent and calls {@link #verified}
   */
  RepairQueue(LongConsumer verify) {
    this.verify = verify;
  }

  public void add(long extent) {
    add(extent, 1);
  }

  public void add(long firstExtent, int count) {
    for (int i = 0; i < count && extents.size() < EXTENTS_MAX; i++) {
      extents.add(firstExtent + i);
      again |= firstExtent + i == at;
    }
    verifyNext();
  }

  /** An extent that was recently confirmed corrupt, in round-robin order. */
  public OptionalLong take() {
    OptionalLong found = confirmed;
    confirmed = OptionalLong.empty();
    verifyNext();
    return found;
  }

  private void verifyNext() {
    if (verifying || confirmed.isPresent() || extents.isEmpty()) {
      return;
    }
    Long next = extents.higher(at);
    at = next == null ? extents.first() : next;
    verifying = true;
    again = false;
    verify.accept(at);
  }

  void verified(long extent, boolean corrupt) {
    verifying = false;
    if (corrupt) {
      confirmed = OptionalLong.of(extent);
    } else {
      if (!again) {
        extents.remove(extent);
      }
      verifyNext();
    }
  }
}
