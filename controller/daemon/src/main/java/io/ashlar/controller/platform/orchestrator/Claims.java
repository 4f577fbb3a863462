package io.ashlar.controller.platform.orchestrator;

import io.ashlar.controller.platform.ClaimSize;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The claims that volumes are bound to. */
public interface Claims {
  /** From a cache; does not block. */
  Map<VolumeId, ClaimState> bound();

  /**
   * A claim that was deleted, and is still bound because pods use it.
   *
   * @param retained whether its volume will outlive it
   */
  record Deleted(VolumeId volume, String qualifiedName, boolean retained) {}

  /** From a cache, by name. */
  default List<Deleted> deleted() {
    return List.of();
  }

  /** Whether Ashlar has been asked for this NAMESPACE/NAME's volume, and not bound it yet. */
  default boolean isProvisioning(String claim) {
    return false;
  }

  /** Those whose namespace's UID is known, with it. Blocks while it reads some more. */
  default Map<VolumeId, ClaimState> boundWithNamespaceUid() {
    return Map.of();
  }

  /** A consistent read. Empty if the claim is no longer bound to the volume. */
  Optional<ClaimState> reread(VolumeId volume, ClaimState claim);

  /** A consistent read. Empty if the claim is being deleted, or no longer bound to the volume. */
  default Optional<ClaimSize> sizeOf(VolumeId volume, ClaimState claim) {
    return Optional.empty();
  }

  /**
   * Changes the claim's request. Blocks.
   *
   * @throws RefusedException STALE if the claim has changed, SIZE if a quota or limit allows only
   *     less, WRONG_STATE if it cannot be expanded, or UNREACHABLE
   */
  default void request(ClaimSize claim, long bytes) {
    throw new RefusedException(RefusedException.Kind.WRONG_STATE, "claims cannot be expanded");
  }

  /** The contents of the volume's node-stage Secret; empty if there is no readable one. Blocks. */
  default Map<String, String> stageSecrets(VolumeId volume) {
    return Map.of();
  }
}
