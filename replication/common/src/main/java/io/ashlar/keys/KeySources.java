package io.ashlar.keys;

import io.ashlar.progress.Dependencies;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A daemon's access to the wrapping keys that users supply: Secrets, a file, Vault. Thread-safe.
 */
public final class KeySources implements AutoCloseable {
  private final Optional<Path> keyFile;
  private final Optional<Path> vaultLoginDir;
  private final Dependencies dependencies;
  private final VaultRenewal renewal = new VaultRenewal();

  public KeySources(
      Optional<Path> keyFile, Optional<Path> vaultLoginDir, Dependencies dependencies) {
    this.dependencies = dependencies;
    this.keyFile = keyFile;
    this.vaultLoginDir = vaultLoginDir;
  }

  public Optional<Path> keyFile() {
    return keyFile;
  }

  /**
   * Whether the user means to supply a key. Misspelt and incomplete entries count, so that they
   * fail instead of silently selecting the cluster key.
   */
  public boolean suppliesKey(Map<String, String> secrets) {
    return keyFile.isPresent()
        || secrets.keySet().stream().anyMatch(name -> name.matches("(?i)(vault|encrypt).*|key"));
  }

  /** As {@link Keyring#of(Map, Optional)}, with Vault login and token renewal. */
  public Keyring keyring(Map<String, String> secrets) {
    Keyring keyring = Keyring.of(secrets, keyFile, vaultLoginDir, dependencies);
    keepAlive(secrets);
    return keyring;
  }

  /**
   * Renews the Vault token in these secrets from now on, if there is one. Does not block.
   *
   * @throws KeyException if the Vault entries are malformed
   */
  public void keepAlive(Map<String, String> secrets) {
    if (secrets.containsKey(VaultTransit.ADDRESS) && secrets.containsKey(VaultTransit.TOKEN)) {
      renewal.track(VaultTransit.client(secrets), VaultTransit.token(secrets));
    }
  }

  @Override
  public void close() {
    renewal.close();
  }
}
