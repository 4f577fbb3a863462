package io.ashlar.controller.platform;

import com.google.common.collect.Sets;
import java.util.Optional;
import java.util.Set;

/**
 * The pods that may have resolved a claim's former volume: those that had a node when its
 * PersistentVolume was first seen to be gone. A pod with a fixed node skips the scheduler, so
 * waiting for later ones would never end. A new leader starts over, which only restarts them again.
 */
public final class StalePods {
  private Optional<Set<String>> uids = Optional.empty();

  /** The PersistentVolume may still be resolved. */
  public void reset() {
    uids = Optional.empty();
  }

  /** Those of the pods that have a node now, by UID. */
  public Set<String> among(Set<String> scheduled) {
    uids = Optional.of(Set.copyOf(Sets.intersection(uids.orElse(scheduled), scheduled)));
    return uids.orElseThrow();
  }
}
