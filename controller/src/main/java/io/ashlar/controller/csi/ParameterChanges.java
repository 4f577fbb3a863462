package io.ashlar.controller.csi;

import io.ashlar.controller.internal.parameter.ParameterUpdate;
import io.ashlar.model.Compression;
import io.ashlar.model.FailureMode;
import java.util.Map;
import java.util.Optional;

/**
 * @deprecated use {@link ParameterUpdate}
 */
@Deprecated
public record ParameterChanges(
    Optional<Integer> replicas,
    Optional<FailureMode> failureMode,
    Optional<Compression> compression,
    Map<String, String> others) {
  public ParameterChanges(
      Optional<Integer> replicas,
      Optional<FailureMode> failureMode,
      Optional<Compression> compression) {
    this(replicas, failureMode, compression, Map.of());
  }
}
