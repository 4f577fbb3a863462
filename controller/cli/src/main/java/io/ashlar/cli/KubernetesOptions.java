package io.ashlar.cli;

import io.ashlar.cli.Failures.Failure;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** Options of {@code kubectl ashlar}. */
final class KubernetesOptions {
  @Option(
      names = "--kubeconfig",
      order = Server.HELP_ORDER,
      paramLabel = "FILE",
      description = "As for kubectl.")
  private String kubeconfig = "";

  @Option(
      names = "--context",
      order = Server.HELP_ORDER,
      paramLabel = "NAME",
      description = "As for kubectl.")
  private String context = "";

  @Option(
      names = "--as",
      order = Server.HELP_ORDER,
      paramLabel = "USER",
      description = "As for kubectl.")
  private String user = "";

  @Option(
      names = "--ashlar-namespace",
      order = Server.HELP_ORDER,
      paramLabel = "NAME",
      description = "Where Ashlar is installed. Default: detected, else ashlar.")
  private String namespace = "";

  boolean isAnySet() {
    return !flags().isEmpty() || !namespace.isEmpty();
  }

  private List<String> flags() {
    return Map.of("--kubeconfig", kubeconfig, "--context", context, "--as", user)
        .entrySet()
        .stream()
        .filter(it -> !it.getValue().isEmpty())
        .map(it -> it.getKey() + "=" + it.getValue())
        .toList();
  }

  Connection connect() throws Failure, InterruptedException {
    return KubernetesConnection.open(new Kubernetes(flags(), namespace));
  }
}
