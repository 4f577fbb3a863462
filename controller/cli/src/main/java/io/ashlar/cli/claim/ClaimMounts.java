package io.ashlar.cli.claim;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.support.Failure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Translates a path in a container to the path in the claim's volume. */
public final class ClaimMounts {
  private ClaimMounts() {}

  /** Empty unless the pods that mount the claim above the path agree on one translation. */
  public static Optional<String> inVolume(
      Kubernetes kubernetes, String namespace, String claim, String path)
      throws InterruptedException {
    try {
      return inVolume(kubernetes.get(Kubernetes.inNamespace(namespace, "/pods")), claim, path);
    } catch (Failure unlisted) {
      return Optional.empty(); // reading a backup does not take the right to list pods
    }
  }

  static Optional<String> inVolume(JsonNode pods, String claim, String path) {
    Set<String> translations = new HashSet<>();
    for (JsonNode pod : pods.path("items")) {
      for (JsonNode mount : mountsOf(pod.path("spec"), claim)) {
        String prefix = mount.path("mountPath").asText().replaceFirst("/+$", "");
        if ((path + "/").startsWith(prefix + "/") && !mount.has("subPathExpr")) {
          String inside = "/" + mount.path("subPath").asText("") + path.substring(prefix.length());
          translations.add(inside.replaceAll("/+", "/"));
        }
      }
    }
    return translations.size() == 1 ? translations.stream().findFirst() : Optional.empty();
  }

  private static List<JsonNode> mountsOf(JsonNode pod, String claim) {
    Set<String> volumes = new HashSet<>();
    for (JsonNode volume : pod.path("volumes")) {
      if (volume.at("/persistentVolumeClaim/claimName").asText().equals(claim)) {
        volumes.add(volume.path("name").asText());
      }
    }
    List<JsonNode> mounts = new ArrayList<>();
    for (JsonNode container : pod.path("containers")) {
      for (JsonNode mount : container.path("volumeMounts")) {
        if (volumes.contains(mount.path("name").asText())) {
          mounts.add(mount);
        }
      }
    }
    return mounts;
  }
}
