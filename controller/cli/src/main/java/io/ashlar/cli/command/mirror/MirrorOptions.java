package io.ashlar.cli.command.mirror;

import io.ashlar.cli.client.generated.MirrorSpec;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The fields of a mirror as options, except its role. Each is null unless it is given. */
final class MirrorOptions {
  @Option(
      names = "--target",
      paramLabel = "NAME",
      description = "The backup target that the clusters share.")
  private String target;

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "Select the claims in this namespace.")
  private String namespace;

  @Option(
      names = {"-l", "--selector"},
      paramLabel = "LABELS",
      description = "Select among them by label.")
  private String selector;

  @Option(
      names = "--volume",
      paramLabel = "VOLUME",
      description = "Without claims, select a volume by name, or by a prefix and *. Repeatable.")
  private List<String> volumes;

  @Option(
      names = "--exclude",
      paramLabel = "NAME",
      description = "Leave this claim or volume out. Repeatable; replaces the list.")
  private List<String> exclude;

  @Option(
      names = "--storage-class",
      paramLabel = "NAME",
      description = "Of the standbys and their claims. Default: as for 'backup restore'.")
  private String storageClass;

  @Option(
      names = "--key-secret",
      paramLabel = "NAME",
      description =
          "Secret in Ashlar's namespace with the wrapping key. Default: the cluster key or key"
              + " file.")
  private String keySecret;

  @Option(
      names = "--follow",
      paramLabel = "CLUSTER",
      description = "The id of the cluster to follow, if the history has forked.")
  private String cluster;

  boolean haveTarget() {
    return target != null;
  }

  MirrorSpec applyTo(MirrorSpec.Builder spec) {
    Optional.ofNullable(target).ifPresent(spec::target);
    Optional.ofNullable(namespace).ifPresent(spec::namespace);
    Optional.ofNullable(selector).ifPresent(spec::selector);
    Optional.ofNullable(volumes).ifPresent(spec::volumes);
    Optional.ofNullable(exclude)
        .ifPresent(names -> spec.exclude(names.stream().filter(it -> !it.isEmpty()).toList()));
    Optional.ofNullable(storageClass).ifPresent(spec::storageClass);
    Optional.ofNullable(keySecret).ifPresent(spec::keySecret);
    Optional.ofNullable(cluster).ifPresent(spec::cluster);
    return spec.build();
  }
}
