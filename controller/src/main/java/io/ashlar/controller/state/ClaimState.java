package io.ashlar.controller.state;

import io.ashlar.model.StoredAs;
import io.ashlar.model.VolumeParameter;
import java.util.Map;
import java.util.TreeMap;

/**
 * A PersistentVolumeClaim and those of its labels that are volume parameters, as the user wrote
 * them.
 */
public record ClaimState(
    @StoredAs("namespace") String namespace,
    @StoredAs("name") String name,
    @StoredAs("labels") Map<String, String> labels) {
  public ClaimState {
    labels = new TreeMap<>(labels);
    labels.keySet().removeIf(key -> !VolumeParameter.hasPrefix(key));
  }

  /** {@code namespace/name}. */
  public String qualifiedName() {
    return namespace + "/" + name;
  }

  public boolean isSameClaim(ClaimState other) {
    return namespace.equals(other.namespace) && name.equals(other.name);
  }
}
