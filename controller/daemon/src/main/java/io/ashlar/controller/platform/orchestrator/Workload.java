package io.ashlar.controller.platform.orchestrator;

import io.ashlar.model.VolumeId;
import java.util.Optional;
import java.util.Set;

/**
 * A pod that uses Ashlar volumes and has not terminated.
 *
 * @param replaceable a controller recreates it, on any node
 * @param foreignStorage it also has persistent storage that Ashlar cannot fence
 */
public record Workload(
    String namespace,
    String name,
    String uid,
    Set<VolumeId> volumes,
    boolean replaceable,
    boolean foreignStorage,
    Fencing fencing,
    boolean terminating) {
  /** The value of the pod's {@code fenced} label. */
  public enum Fencing {
    DEFAULT,
    FAST,
    NEVER
  }

  /** Why Ashlar must leave this pod alone; empty if it may delete it. */
  public Optional<String> exemption() {
    if (fencing == Fencing.NEVER) {
      return Optional.of("its label ashlar.io/fenced opts out");
    }
    if (!replaceable) {
      return Optional.of("no controller would recreate it on another node");
    }
    return foreignStorage
        ? Optional.of("it also uses persistent storage of another driver")
        : Optional.empty();
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
