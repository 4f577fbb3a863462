package io.ashlar.controller.keys;

import io.ashlar.keys.KeySources;
import io.ashlar.keys.WrappedKey;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses what wraps a new volume's data key: the user's key if there is one, else the cluster's.
 */
public record WrappingKeys(KeySources supplied, Optional<ClusterKey> cluster) {
  public WrappedKey newKey(Map<String, String> secrets) {
    return cluster.isEmpty() || supplied.suppliesKey(secrets)
        ? supplied.keyring(secrets).newKey()
        : cluster.get().newKey();
  }

  /**
   * For a clone, which shares its source's data key and so must be able to unwrap it. A user's
   * wrapping key is never exchanged for the cluster key.
   */
  public WrappedKey inherit(WrappedKey source, Map<String, String> secrets) {
    if (cluster.isEmpty() || !source.needsClusterKey()) {
      supplied.keyring(secrets).unwrap(source);
      return source;
    }
    ClusterKey.Unwrapped unwrapped = cluster.get().unwrap(source);
    return supplied.suppliesKey(secrets)
        ? supplied.keyring(secrets).wrap(unwrapped.key())
        : unwrapped.rewrapped().orElse(source);
  }
}
