package io.ashlar.labels;

import io.ashlar.model.ParameterType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Recognises the Kubernetes nodes that can be deleted together, whatever their drain guards say.
 */
public final class EphemeralNodes {
  public static final String COMPUTE_ONLY = "ashlar.io/computeonly";

  private static final List<String> CHOICES =
      List.of(COMPUTE_ONLY, "ashlar.io/compute-only", "storageos.com/computeonly");

  /** Labels that count with any value. */
  private static final List<String> MARKS =
      List.of(
          "karpenter.sh/nodepool",
          "machine.openshift.io/interruptible-instance",
          "cluster.x-k8s.io/interruptible");

  private static final Map<String, String> SPOT =
      Map.of(
          "eks.amazonaws.com/capacityType", "spot",
          "karpenter.sh/capacity-type", "spot",
          "cloud.google.com/gke-spot", "true",
          "cloud.google.com/gke-preemptible", "true",
          "kubernetes.azure.com/scalesetpriority", "spot",
          "kubernetes.azure.com/priority", "spot",
          "node.kubernetes.io/lifecycle", "spot");

  private EphemeralNodes() {}

  /** Whether the node is ephemeral, and no label says whether it should hold replicas. */
  public static boolean lacksChoice(Function<String, Optional<String>> label) {
    return isEphemeral(label)
        && CHOICES.stream()
            .noneMatch(key -> label.apply(key).flatMap(ParameterType::flag).isPresent());
  }

  /** Without streams, because every look at a node's status comes here. */
  private static boolean isEphemeral(Function<String, Optional<String>> label) {
    for (String key : MARKS) {
      if (label.apply(key).isPresent()) {
        return true;
      }
    }
    for (Map.Entry<String, String> spot : SPOT.entrySet()) {
      if (spot.getValue().equalsIgnoreCase(label.apply(spot.getKey()).orElse(""))) {
        return true;
      }
    }
    return false;
  }
}
