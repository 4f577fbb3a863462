package io.ashlar.controller.cluster.parameter;

import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.model.Compression;
import io.ashlar.model.FailureMode;
import io.ashlar.model.VolumeParameter;
import java.util.Map;
import java.util.Optional;

/**
 * New parameter values for an existing volume. Empty ones are left unchanged.
 *
 * @param compression applies to blocks written afterwards
 * @param others the remaining parameters, normalised, among them {@code replicas=auto}
 */
public record ParameterUpdate(
    Optional<Integer> replicas,
    Optional<FailureMode> failureMode,
    Optional<Compression> compression,
    Map<String, String> others) {
  public static final ParameterUpdate NONE =
      new ParameterUpdate(Optional.empty(), Optional.empty(), Optional.empty(), Map.of());

  /**
   * @param parameters with the keys of a StorageClass; immutable ones are refused
   */
  public static ParameterUpdate parse(Map<String, String> parameters) {
    return Parameters.changes(parameters);
  }

  /** Whether the controller has yet to choose the count. Until then, the volume keeps its own. */
  public boolean asksForAuto() {
    return others.containsKey(VolumeParameter.REPLICAS.key());
  }

  public ParameterUpdate withReplicas(int count) {
    return new ParameterUpdate(
        Optional.of(count), failureMode, compression, Parameters.storable(others));
  }

  public boolean isAppliedTo(VolumeSpec spec) {
    return applied(spec).equals(spec);
  }

  public VolumeSpec applied(VolumeSpec spec) {
    Map<String, String> values = Parameters.storable(others);
    replicas.ifPresent(it -> values.put(VolumeParameter.REPLICAS.key(), it.toString()));
    failureMode.ifPresent(it -> values.put(VolumeParameter.FAILURE_MODE.key(), it.text()));
    compression.ifPresent(it -> values.put(VolumeParameter.COMPRESSION.key(), it.text()));
    Parameters next = Parameters.of(Parameters.ofSpec(spec), values);
    return spec.withCopies(next.replicas(), next.failureMode())
        .withCompression(next.compression())
        .withSettings(next.settings());
  }
}
