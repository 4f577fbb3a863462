package io.ashlar.store;

import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * A replica's extents that await repair. Each is read again before it is reported. Bounded: the
 * next scrub finds those that did not fit. Loop thread only.
 */
final class Damages {
  private static final int EXTENTS_MAX = 4096;

  private final NavigableSet<Long> extents = new TreeSet<>();
  private final LongConsumer look;
  private OptionalLong confirmed = OptionalLong.empty();
  private long at = -1;
  private boolean looking;

  /** The extent under verification was added again, so the result may be out of date. */
  private boolean again;

  /**
   * @param look reads an extent and calls {@link #looked}
   */
  Damages(LongConsumer look) {
    this.look = look;
  }

  void add(long extent) {
    add(extent, 1);
  }

  void add(long firstExtent, int count) {
    for (int i = 0; i < count && extents.size() < EXTENTS_MAX; i++) {
      extents.add(firstExtent + i);
      again |= firstExtent + i == at;
    }
    lookAtNext();
  }

  /** An extent that was recently confirmed corrupt, in round-robin order. */
  OptionalLong take() {
    OptionalLong found = confirmed;
    confirmed = OptionalLong.empty();
    lookAtNext();
    return found;
  }

  private void lookAtNext() {
    if (looking || confirmed.isPresent() || extents.isEmpty()) {
      return;
    }
    Long next = extents.higher(at);
    at = next == null ? extents.first() : next;
    looking = true;
    again = false;
    look.accept(at);
  }

  void looked(long extent, boolean damaged) {
    looking = false;
    if (damaged) {
      confirmed = OptionalLong.of(extent);
    } else {
      if (!again) {
        extents.remove(extent);
      }
      lookAtNext();
    }
  }
}
