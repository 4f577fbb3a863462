package io.ashlar.controller.volume;

import io.ashlar.controller.cluster.parameter.ParameterUpdate;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSpec;
import java.util.Optional;

/**
 * A change of an existing volume.
 *
 * @param size empty to keep it
 */
public record VolumeUpdate(Optional<SizeRange> size, ParameterUpdate parameters) {
  public static VolumeUpdate ofSize(SizeRange size) {
    return new VolumeUpdate(Optional.of(size), ParameterUpdate.NONE);
  }

  boolean isAppliedTo(VolumeSpec spec) {
    return size.map(range -> range.contains(spec.sizeBytes())).orElse(true)
        && parameters.isAppliedTo(spec);
  }

  public VolumeRecord applied(VolumeRecord record) {
    VolumeSpec next = applied(record.spec());
    if (next.sizeBytes() != record.spec().sizeBytes()) {
      next = next.withSize(next.sizeBytes(), size.orElseThrow().requiredBytes());
    }
    return record.withSpec(next);
  }

  public VolumeSpec applied(VolumeSpec spec) {
    long sizeBytes =
        size.map(range -> Sizes.forExpansion(range, spec.sizeBytes())).orElse(spec.sizeBytes());
    return parameters.applied(spec.withSizeBytes(sizeBytes));
  }
}
