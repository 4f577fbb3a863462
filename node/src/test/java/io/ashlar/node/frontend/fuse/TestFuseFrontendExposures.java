package io.ashlar.node.frontend.fuse;

import io.ashlar.block.BlockDevice;
import io.ashlar.model.VolumeId;
import java.util.concurrent.Executor;

/** Creates a {@link FuseFrontend.Exposure} with defaults for what most tests do not vary. */
public final class TestFuseFrontendExposures {
  private TestFuseFrontendExposures() {}

  public static FuseFrontend.Exposure of(
      VolumeId volume,
      long generation,
      long sizeBytes,
      boolean readOnly,
      BlockDevice device,
      Executor loop) {
    return new FuseFrontend.Exposure(
        volume, generation, sizeBytes, readOnly, device, loop, LoopDevices.BLOCK_BYTES);
  }
}
