package io.ashlar.controller.volume;

import io.ashlar.controller.state.ClaimState;
import java.util.Map;

/** Reads the claim that a volume is created for. Its labels override the class's parameters. */
@FunctionalInterface
public interface ClaimSource {
  /** For clusters without an orchestrator. */
  ClaimSource NONE = (namespace, name) -> Map.of();

  /**
   * All labels of a PersistentVolumeClaim; blocks.
   *
   * @throws io.ashlar.controller.state.RefusedException UNREACHABLE if they cannot be read now,
   *     WRONG_STATE if there is no such claim
   */
  Map<String, String> of(String namespace, String name);

  /** Like {@link #of}, with the claim's metadata. */
  default ClaimState stateOf(String namespace, String name) {
    return new ClaimState(namespace, name, of(namespace, name));
  }

  /**
   * False if the claim's class is known to have no allowedTopologies. The provisioner then lists
   * all current nodes as requisite, which must not exclude future nodes. Blocks.
   */
  default boolean restrictsTopology(String namespace, String name) {
    return true;
  }
}
