package io.ashlar.controller.cluster.history;

import java.util.List;

/** A restore point with everything that holds it. */
public record HeldPoint(RestorePoint point, List<Hold> holds) {
  /** Whether it is deleted when a grace period ends. */
  public boolean isExpiring() {
    return holds.stream().anyMatch(it -> it.kind() == Hold.Kind.GRACE);
  }
}
