package io.ashlar.controller.platform.resource;

import java.util.List;
import java.util.Optional;

/** The orchestrator's custom resources. Thread-safe; calls may block. */
public interface DeclaredResources {
  /**
   * From a cache, which the first call starts, and sorted by namespace and name. Empty while the
   * kind cannot be listed, as when its definition is missing: that does not mean that none exists.
   */
  <S, T> Optional<List<Declared<S, T>>> list(ResourceKind<S, T> kind);

  /**
   * Writes nothing if the status is the same, or if the resource has changed or is gone. A failure
   * is only logged, so callers derive the status again in every pass.
   */
  <S, T> void report(ResourceKind<S, T> kind, Declared<S, T> resource, T status);

  /**
   * When this admission policy and its binding of the same name both came to exist. Empty if either
   * is missing, or if they deny nothing.
   *
   * @throws io.ashlar.controller.state.RefusedException if the orchestrator does not respond
   */
  Optional<Long> enforcedSinceMillis(String policy);
}
