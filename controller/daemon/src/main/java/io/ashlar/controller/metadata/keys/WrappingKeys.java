package io.ashlar.controller.metadata.keys;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.keys.KeyException;
import io.ashlar.keys.KeySources;
import io.ashlar.keys.Keyring;
import io.ashlar.keys.WrappedKey;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses what wraps a new volume's data key: the user's key if there is one, else the cluster's.
 */
public record WrappingKeys(KeySources supplied, Optional<ClusterKey> cluster) {
  public WrappedKey newKey(Map<String, String> secrets) {
    return cluster.isEmpty() || supplied.suppliesKey(secrets)
        ? usersKeyring(secrets).newKey()
        : cluster.get().newKey();
  }

  /** For keys that are unwrapped only on the controllers. */
  public Keyring keyring(Map<String, String> secrets) {
    return cluster.isEmpty() || supplied.suppliesKey(secrets)
        ? supplied.keyring(secrets)
        : cluster.get().keyring();
  }

  /**
   * For a clone, which shares its source's data key and so must be able to unwrap it. A user's
   * wrapping key is never exchanged for the cluster key.
   */
  public WrappedKey inherit(WrappedKey source, Map<String, String> secrets) {
    if (!source.needsClusterKey()) {
      supplied.keyring(secrets).unwrap(source);
      return source;
    }
    if (cluster.isEmpty()) {
      return withSavedClusterKey(source, secrets);
    }
    ClusterKey.Unwrapped unwrapped;
    try {
      unwrapped = cluster.get().unwrap(source);
    } catch (RefusedException notThisClusters) {
      if (!supplied.suppliesKey(secrets)) {
        throw notThisClusters;
      }
      try {
        return withSavedClusterKey(source, secrets);
      } catch (KeyException neither) {
        throw new RefusedException(
            Kind.NO_KEY, "%s. Also, %s", neither.getMessage(), notThisClusters.getMessage());
      }
    }
    return supplied.suppliesKey(secrets)
        ? usersKeyring(secrets).wrap(unwrapped.key())
        : unwrapped.rewrapped().orElse(source);
  }

  /**
   * For a backup of another cluster, whose key the user supplies. The data key is wrapped again as
   * a user's key, since nodes would otherwise ask the controller for it.
   */
  private WrappedKey withSavedClusterKey(WrappedKey source, Map<String, String> secrets) {
    if (!supplied.suppliesKey(secrets)) {
      throw new RefusedException(
          Kind.NO_KEY,
          "the data key is wrapped by %s, the cluster key of a Kubernetes installation: add the"
              + " saved key to the --encryption-key-file of the controllers and nodes",
          source.wrappedBy());
    }
    Keyring keyring = usersKeyring(secrets);
    return keyring.wrap(keyring.unwrap(source));
  }

  /** A user's key is sent to the nodes that use the volume, which the cluster key must never be. */
  private Keyring usersKeyring(Map<String, String> secrets) {
    String keys = secrets.get(KeyEntries.LOCAL);
    if (keys != null && cluster.filter(it -> it.isAmong(keys)).isPresent()) {
      throw new RefusedException(
          Kind.INVALID,
          "the Secret holds the cluster key, which must stay on the controllers: name no Secret to"
              + " use the cluster key, or one with a key of your own");
    }
    return supplied.keyring(secrets);
  }
}
