package io.ashlar.controller.platform.orchestrator;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What backups need from the orchestrator, or from this machine without one. Blocks. */
public interface BackupEnvironment {
  /**
   * @throws RefusedException if it cannot be read
   */
  Map<String, String> secret(String name);

  /** The volumes of the claims that match; an empty namespace means all. */
  List<VolumeId> claimedVolumes(String namespace, String selector);

  /** For each pod of the namespace that has not ended, the names of its claims. */
  default List<List<String>> claimsByPod(String namespace) {
    return List.of();
  }

  /** Describes a claim as its class would provision it. Creates nothing. */
  default ClaimClass claimClass(ClaimClass.Request request) {
    throw new RefusedException(
        RefusedException.Kind.INVALID,
        "there are no claims without Kubernetes: name a volume instead");
  }

  /** Empty without pods. */
  default Optional<HookPods> hookPods() {
    return Optional.empty();
  }
}
