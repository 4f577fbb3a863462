package io.ashlar.cli.preflight;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Compares the chart's {@code node.kubeletDir} with the directory that a distribution's kubelet
 * uses.
 */
public final class KubeletDirCheck {
  public static final String USUAL = "/var/lib/kubelet";

  private KubeletDirCheck() {}

  /** Only advice, because a distribution's default can be changed. */
  public static Check of(List<JsonNode> nodes, Path configured) {
    Optional<String> other =
        nodes.stream()
            .flatMap(it -> unusualDirectory(it).stream())
            .filter(it -> !Path.of(it).equals(configured))
            .findFirst();
    return Check.advised(
        ClusterChecks.CLUSTER,
        "kubelet-dir",
        other.isEmpty(),
        other
            .map(it -> "this distribution uses %s, not %s".formatted(it, configured))
            .orElse("assuming " + configured),
        "Install with --set node.kubeletDir=%s, or no volume will mount."
            .formatted(other.orElse(USUAL)));
  }

  private static Optional<String> unusualDirectory(JsonNode node) {
    if (node.at("/status/nodeInfo/kubeletVersion").asText().contains("+k0s")) {
      return Optional.of("/var/lib/k0s/kubelet");
    }
    return node.at("/metadata/labels").has("microk8s.io/cluster")
        ? Optional.of("/var/snap/microk8s/common/var/lib/kubelet")
        : Optional.empty();
  }
}
