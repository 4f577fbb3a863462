package io.ashlar.cli.command;

import io.ashlar.cli.client.generated.Claim;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that narrow a list to the claims of one namespace. */
public class NamespaceFilter {
  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "Only those of claims in this namespace.")
  private String namespace = "";

  @Option(
      names = {"-A", "--all-namespaces"},
      description = "Those of all namespaces, which is the default. Overrides -n.")
  private boolean all;

  /** Empty for all. */
  public final String namespace() {
    return all ? "" : namespace;
  }

  public final boolean inNamespace(Optional<Claim> claim) {
    return namespace().isEmpty()
        || claim.filter(it -> it.namespace().equals(namespace)).isPresent();
  }
}
