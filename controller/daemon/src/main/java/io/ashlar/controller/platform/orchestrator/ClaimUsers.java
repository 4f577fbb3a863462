package io.ashlar.controller.platform.orchestrator;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The pods that use claims. */
@FunctionalInterface
public interface ClaimUsers {
  ClaimUsers UNKNOWN = Optional::empty;

  /** Pod names by {@code namespace/claim}; empty if they are not known. May block briefly. */
  Optional<Map<String, List<String>>> byClaim();
}
