package io.ashlar.model;

import java.util.Optional;

/** Creates a {@link VolumeView} with defaults for what most tests do not vary. */
public final class TestVolumeViews {
  private TestVolumeViews() {}

  public static VolumeView of(
      VolumeId volume,
      long revision,
      long sizeBytes,
      int replicas,
      FailureMode failureMode,
      Compression compression,
      Membership membership) {
    return new VolumeView(
        volume,
        revision,
        sizeBytes,
        replicas,
        failureMode,
        compression,
        membership,
        IoLimits.NONE,
        ReadRouting.UNKNOWN,
        WriteThrough.AUTO,
        Optional.empty());
  }
}
