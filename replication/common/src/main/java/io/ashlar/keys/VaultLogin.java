package io.ashlar.keys;

import io.ashlar.keys.KeyException.Kind;
import io.ashlar.text.TextFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Vault's Kubernetes auth method. A tenant may control the Secret of a call, so everything that
 * decides who sees the service account token comes from the operator's directory: the files {@code
 * address} and {@code token}, and optionally {@code auth-mount}, {@code namespace} and {@code
 * ca.crt}. They are read for each login, because the kubelet rotates the token.
 */
final class VaultLogin {
  private final Path dir;
  private final VaultClient vault;

  private VaultLogin(Path dir) {
    this.dir = dir;
    this.vault = VaultClient.of(required("address"), read("namespace"), read("ca.crt"));
  }

  /**
   * @throws KeyException unless the operator has enabled login at this address
   */
  static VaultLogin at(URI root, Optional<Path> dir) {
    return dir.map(VaultLogin::new)
        .filter(login -> login.vault.root().equals(root))
        .orElseThrow(() ->
            new KeyException(
                Kind.DENIED,
                "Kubernetes login is not enabled for this vault-address: it must equal the"
                    + " chart value vault.address (--vault-login-dir)"));
  }

  /** For requests with the token from a login; by default in the namespace of the login. */
  VaultClient client(Optional<String> namespace) {
    return new VaultClient(vault.root(), namespace.or(vault::namespace), vault.authorities());
  }

  String token(String role) {
    String mount = read("auth-mount").orElse("kubernetes");
    if (!VaultClient.isPath(mount)) {
      throw new KeyException(Kind.WRONG, "%s/auth-mount is not a Vault mount path", dir);
    }
    Map<String, String> login = Map.of("role", role, "jwt", required("token"));
    return vault
        .post("auth/" + mount + "/login", Optional.empty(), login, "/auth/client_token")
        .asText();
  }

  private String required(String name) {
    return read(name)
        .orElseThrow(
            () -> new KeyException(Kind.WRONG, "Vault login needs the file %s/%s", dir, name));
  }

  private Optional<String> read(String name) {
    try {
      return Optional.of(TextFiles.read(dir.resolve(name)).strip()).filter(it -> !it.isEmpty());
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    } catch (IOException failed) {
      throw new KeyException(Kind.WRONG, "Vault login cannot read %s/%s: %s", dir, name, failed);
    }
  }
}
