package io.ashlar.cli.command;

import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.Kubeconfig;
import io.ashlar.cli.support.Failure;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** Options of {@code kubectl ashlar}. */
final class KubernetesOptions {
  @Option(
      names = "--kubeconfig",
      order = ConnectionOptions.HELP_ORDER,
      paramLabel = "FILE",
      description = "As for kubectl.")
  private String kubeconfig = "";

  @Option(
      names = "--context",
      order = ConnectionOptions.HELP_ORDER,
      paramLabel = "NAME",
      description = "As for kubectl.")
  private String context = "";

  @Option(
      names = "--as",
      order = ConnectionOptions.HELP_ORDER,
      paramLabel = "USER",
      description = "As for kubectl.")
  private String user = "";

  @Option(
      names = "--ashlar-namespace",
      order = ConnectionOptions.HELP_ORDER,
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

  String contextNamespace() throws Failure, InterruptedException {
    return Kubeconfig.namespace(flags());
  }

  Connection connect() throws Failure, InterruptedException {
    return Connection.throughKubernetes(flags(), namespace);
  }
}
