package io.ashlar.controller.orchestrator;

import io.ashlar.controller.state.ClaimState;
import io.ashlar.model.VolumeId;
import java.util.Map;
import java.util.Optional;

/** The claims that volumes are bound to. */
public interface Claims {
  /** From a cache; does not block. */
  Map<VolumeId, ClaimState> bound();

  /** A consistent read. Empty if the claim is no longer bound to the volume. */
  Optional<ClaimState> reread(VolumeId volume, ClaimState claim);

  /** The contents of the volume's node-stage Secret; empty if there is no readable one. Blocks. */
  default Map<String, String> stageSecrets(VolumeId volume) {
    return Map.of();
  }
}
