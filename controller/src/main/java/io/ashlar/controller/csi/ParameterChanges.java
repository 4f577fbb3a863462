package io.ashlar.controller.csi;

import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.model.Compression;
import io.ashlar.model.FailureMode;
import io.ashlar.model.VolumeParameter;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Parameters of a volume that is there; what is empty stays as it is.
 *
 * @param compression of blocks that are written from then on
 * @param others the remaining parameters, normalised
 */
public record ParameterChanges(
    Optional<Integer> replicas,
    Optional<FailureMode> failureMode,
    Optional<Compression> compression,
    Map<String, String> others) {
  static final ParameterChanges NONE =
      new ParameterChanges(Optional.empty(), Optional.empty(), Optional.empty());

  public ParameterChanges(
      Optional<Integer> replicas,
      Optional<FailureMode> failureMode,
      Optional<Compression> compression) {
    this(replicas, failureMode, compression, Map.of());
  }

  boolean isIn(VolumeSpec spec) {
    return applied(spec).equals(spec);
  }

  VolumeSpec applied(VolumeSpec spec) {
    Map<String, String> values = new TreeMap<>(others);
    replicas.ifPresent(it -> values.put(VolumeParameter.REPLICAS.key(), it.toString()));
    failureMode.ifPresent(it -> values.put(VolumeParameter.FAILURE_MODE.key(), it.text()));
    compression.ifPresent(it -> values.put(VolumeParameter.COMPRESSION.key(), it.text()));
    Parameters next = Parameters.of(Parameters.ofSpec(spec), values);
    return spec.withCopies(next.replicas(), next.failureMode())
        .withCompression(next.compression())
        .withSettings(next.settings());
  }
}
