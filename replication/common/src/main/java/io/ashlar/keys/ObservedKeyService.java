package io.ashlar.keys;

import io.ashlar.progress.Dependencies;
import io.ashlar.progress.DependencyProblem;
import java.net.URI;
import java.util.Optional;
import java.util.function.Supplier;

/** Reports the calls to a key service, including the login that opens it. */
final class ObservedKeyService implements WrappingKey {
  private final Dependencies dependencies;
  private final String address;
  private final WrappingKey service;

  /**
   * @param keyName keeps one key's successes from hiding another's refusals
   */
  ObservedKeyService(
      Dependencies dependencies, URI root, String keyName, Supplier<WrappingKey> login) {
    this.dependencies = dependencies;
    this.address =
        "%s%s (key %s)"
            .formatted(root.getHost(), root.getPort() < 0 ? "" : ":" + root.getPort(), keyName);
    this.service = observed("login", login);
  }

  @Override
  public String wrap(byte[] secret) {
    return observed("transit", () -> service.wrap(secret));
  }

  @Override
  public byte[] unwrap(String text) {
    return observed("transit", () -> service.unwrap(text));
  }

  @Override
  public Optional<String> renewed(String text) {
    return observed("transit", () -> service.renewed(text));
  }

  private <T> T observed(String operation, Supplier<T> work) {
    try (Dependencies.Call call =
        dependencies.begin(DependencyProblem.Kind.KEY_SERVICE, address, operation)) {
      try {
        return work.get();
      } catch (KeyException failed) {
        if (failed.kind() != KeyException.Kind.WRONG) { // a wrong key is the request's fault
          call.fail(failed.getMessage().replaceAll("://[^/ ]*@", "://"));
        }
        throw failed;
      }
    }
  }
}
