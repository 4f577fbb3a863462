package io.ashlar.controller.metadata.keys;

import io.ashlar.codec.DataKey;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.keys.KeyException;
import io.ashlar.keys.Keyring;
import io.ashlar.keys.WrappedKey;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The wrapping key of encrypted volumes for which the user supplies none. It is read for every use:
 * a cached copy would wrap new volumes with a key that is no longer stored. Thread-safe.
 */
public final class ClusterKey {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final String REMEDY =
      "Restore it with 'ashlar cluster recovery-kit --restore FILE': see 'Restore the cluster key'"
          + " in docs/guides/encryption.md";

  private final ClusterKeyStore store;
  private final Records<VolumeRecord> volumes;
  private final Supplier<Optional<String>> otherDependent;

  /**
   * @param otherDependent says what besides volumes needs the key, by a consistent read
   */
  public ClusterKey(
      ClusterKeyStore store,
      Records<VolumeRecord> volumes,
      Supplier<Optional<String>> otherDependent) {
    this.otherDependent = otherDependent;
    this.store = store;
    this.volumes = volumes;
  }

  /**
   * Generates the key if there is none, so that it can be backed up before its first use.
   *
   * @throws RefusedException if it is missing and a volume, target or backup may need it
   */
  public void ensureExists() {
    use(store.read().orElseGet(this::generate), keyring -> keyring);
  }

  WrappedKey newKey() {
    return use(store.read().orElseGet(this::generate), Keyring::newKey);
  }

  /**
   * @param rewrapped the same key under the newest cluster key, if that has been rotated
   */
  public record Unwrapped(DataKey key, Optional<WrappedKey> rewrapped) {}

  public Unwrapped unwrap(WrappedKey key) {
    String keys = store.read().orElseThrow(() -> missing("the volume needs " + key.wrappedBy()));
    return use(keys, keyring -> new Unwrapped(keyring.unwrap(key), keyring.renewed(key)));
  }

  Keyring keyring() {
    return use(store.read().orElseGet(this::generate), keyring -> keyring);
  }

  /** Whether any line of these keys is one of the cluster's. */
  boolean isAmong(String keys) {
    List<String> own = store.read().orElse("").lines().map(String::strip).toList();
    return keys.lines().map(String::strip).anyMatch(it -> !it.isEmpty() && own.contains(it));
  }

  private <T> T use(String keys, Function<Keyring, T> operation) {
    try {
      return operation.apply(Keyring.ofCluster(keys, store.name()));
    } catch (KeyException wrong) {
      throw new RefusedException(
          Kind.NO_KEY, "the cluster key is wrong: %s. %s", wrong.getMessage(), REMEDY);
    }
  }

  private String generate() {
    Optional<String> dependent = dependent();
    if (dependent.isPresent()) {
      // Another controller may have generated and used the key since it was read.
      return store.read().orElseThrow(() -> missing(dependent.get()));
    }
    byte[] key = new byte[DataKey.BYTES];
    RANDOM.nextBytes(key);
    return store.putIfAbsent(Base64.getEncoder().encodeToString(key) + "\n");
  }

  /** By a consistent read. Includes deleted volumes whose snapshots remain. */
  private Optional<String> dependent() {
    return KeyDependents.first(
            volumes, VolumeRecord::key, it -> "volume " + it.value().spec().name())
        .or(otherDependent);
  }

  private RefusedException missing(String dependent) {
    return new RefusedException(
        Kind.NO_KEY,
        "the cluster key (%s) is missing and is not regenerated, because %s. %s",
        store.name(),
        dependent,
        REMEDY);
  }
}
