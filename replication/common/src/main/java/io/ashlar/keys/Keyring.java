package io.ashlar.keys;

import io.ashlar.codec.DataKey;
import io.ashlar.keys.KeyException.Kind;
import io.ashlar.progress.Dependencies;
import io.ashlar.text.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;

/**
 * Makes data keys and unwraps them, with what a call's secrets or this machine's key file say.
 * Lives as long as the call. Every method may wait for a service, and throws {@link KeyException}.
 */
public final class Keyring {
  /** In the secrets of a CSI call: keys of our own. {@link LocalKeys} has the form. */
  static final String KEY = "encryption-key";

  private static final long FILE_BYTES_MAX = 64 << 10;

  private final WrappingKey wrapping;

  Keyring(WrappingKey wrapping) {
    this.wrapping = wrapping;
  }

  /**
   * @param secrets of the call, the Kubernetes Secret that its class names; they win
   * @param file of this machine's own keys, if it has one
   */
  public static Keyring of(Map<String, String> secrets, Optional<Path> file) {
    return of(secrets, file, Optional.empty(), new Dependencies(System::nanoTime));
  }

  static Keyring of(
      Map<String, String> secrets,
      Optional<Path> file,
      Optional<Path> vaultLoginDir,
      Dependencies dependencies) {
    boolean vault = secrets.containsKey(VaultTransit.ADDRESS);
    String key = secrets.get(KEY);
    if (vault && key != null) {
      throw new KeyException(
          Kind.WRONG, "the secrets have %s and %s: want one", KEY, VaultTransit.ADDRESS);
    }
    if (vault) {
      return new Keyring(
          new ObservedKeyService(
              dependencies,
              VaultTransit.client(secrets).root(),
              secrets.getOrDefault(VaultTransit.KEY, "").strip(),
              () -> VaultTransit.of(secrets, vaultLoginDir)));
    }
    if (key != null) {
      return new Keyring(new LocalKeys(TextFiles.normalize(key), "secret " + KEY));
    }
    return new Keyring(new LocalKeys(read(file.orElseThrow(Keyring::nothingGiven)), "key file"));
  }

  /**
   * @param keys in the form of a key file
   * @param source where they are from, for messages
   */
  public static Keyring ofCluster(String keys, String source) {
    return new Keyring(new LocalKeys(WrappedKey.CLUSTER_PREFIX, TextFiles.normalize(keys), source));
  }

  private static KeyException nothingGiven() {
    return new KeyException(
        Kind.WRONG,
        "an encrypted volume needs a key: the call has no secret %s or %s (a StorageClass names it"
            + " by csi.storage.k8s.io/provisioner-secret-name and node-stage-secret-name), and"
            + " there is no --encryption-key-file",
        KEY,
        VaultTransit.ADDRESS);
  }

  private static String read(Path file) {
    try {
      if (Files.size(file) > FILE_BYTES_MAX) {
        throw new KeyException(Kind.WRONG, "key file %s is too large for keys", file);
      }
      return TextFiles.read(file);
    } catch (IOException e) {
      throw new KeyException(Kind.WRONG, "key file %s cannot be read: %s", file, e);
    }
  }

  /** A new data key, wrapped; the key itself is forgotten, and unwrapped where it is used. */
  public WrappedKey newKey() {
    byte[] secret = new byte[DataKey.BYTES];
    new SecureRandom().nextBytes(secret);
    return wrap(new DataKey(secret));
  }

  public WrappedKey wrap(DataKey key) {
    return new WrappedKey(wrapping.wrap(key.secret()), key.check());
  }

  public DataKey unwrap(WrappedKey key) {
    return verified(wrapping.unwrap(key.text()), key);
  }

  /** The unwrapped bytes as a data key, if they match the check value. */
  public static DataKey verified(byte[] secret, WrappedKey key) {
    if (secret.length == DataKey.BYTES) {
      DataKey unwrapped = new DataKey(secret);
      if (unwrapped.check().equals(key.check())) {
        return unwrapped;
      }
    }
    throw new KeyException(
        Kind.WRONG, "what is wrapped by %s is another key than the volume's", key.wrappedBy());
  }

  /**
   * The same data key under the wrapping key that is in use now; empty if it is already. It was
   * unwrapped again, so that it can take the place of the old one.
   */
  public Optional<WrappedKey> renewed(WrappedKey key) {
    Optional<WrappedKey> renewed =
        wrapping.renewed(key.text()).map(text -> new WrappedKey(text, key.check()));
    renewed.ifPresent(this::unwrap);
    return renewed;
  }
}
