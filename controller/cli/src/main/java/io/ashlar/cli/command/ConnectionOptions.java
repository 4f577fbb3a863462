package io.ashlar.cli.command;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Connection;
import io.ashlar.cli.support.Failure;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that select the controller and the credentials. */
public final class ConnectionOptions {
  /** Lists these after the options of the command itself. */
  static final int HELP_ORDER = 100;

  private static final String UNIX = "unix://";

  @Option(
      names = "--server",
      order = HELP_ORDER,
      paramLabel = "URL",
      defaultValue = "${env:ASHLAR_API:-unix:///var/lib/ashlar/controller/api.sock}",
      description = {
        "unix:///PATH, https://HOST:PORT or kubernetes.",
        "Default: $$ASHLAR_API, or else",
        "unix:///var/lib/ashlar/controller/api.sock."
      })
  private String address;

  @Option(
      names = "--token-file",
      order = HELP_ORDER,
      paramLabel = "FILE",
      defaultValue = "${env:ASHLAR_TOKEN_FILE:-}",
      description = "The token, for HTTPS. Default: $$ASHLAR_TOKEN_FILE.")
  private String tokenFile;

  @Option(
      names = "--ca-file",
      order = HELP_ORDER,
      paramLabel = "FILE",
      defaultValue = "${env:ASHLAR_CA_FILE:-}",
      description =
          "CA certificates for HTTPS, in PEM. Default:"
              + " $$ASHLAR_CA_FILE, else Java's trust store.")
  private String authorityFile;

  @Mixin private KubernetesOptions kubernetes;

  public String address() {
    return address;
  }

  boolean usesKubernetes() {
    return address.equals("kubernetes");
  }

  Optional<String> contextNamespace() throws Failure, InterruptedException {
    return usesKubernetes() ? Optional.of(kubernetes.contextNamespace()) : Optional.empty();
  }

  public Connection connect() throws Failure, InterruptedException {
    if (usesKubernetes()) {
      return kubernetes.connect();
    }
    require(
        !kubernetes.isAnySet(), "Kubernetes options need 'kubectl ashlar' or --server kubernetes");
    if (address.startsWith(UNIX)) {
      return Connection.unix(address, Path.of(address.substring(UNIX.length())));
    }
    require(
        address.startsWith("https://"),
        "invalid --server '%s': expected unix:///PATH, https://HOST:PORT or kubernetes",
        address);
    return Connection.https(address, tokenFile, authorityFile);
  }
}
