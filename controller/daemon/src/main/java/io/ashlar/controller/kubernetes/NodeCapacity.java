package io.ashlar.controller.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Whether a pod's requests fit on a node, so that the scheduler need not evict others for it. Where
 * it differs from the scheduler's sum, it errs towards a full node. Pure.
 */
final class NodeCapacity {
  private NodeCapacity() {}

  /**
   * @param others all pods that are bound to the node
   */
  static boolean fits(Pod pod, Node node, List<Pod> others) {
    Map<String, BigDecimal> wanted = requests(pod);
    Map<String, BigDecimal> total = new HashMap<>(wanted);
    for (Pod other : others) {
      if (!Pods.hasTerminated(other)) {
        add(total, requests(other));
      }
    }
    Map<String, BigDecimal> allocatable = amounts(node.getStatus().getAllocatable());
    return wanted.keySet().stream()
        .allMatch(
            it -> total.get(it).compareTo(allocatable.getOrDefault(it, BigDecimal.ZERO)) <= 0);
  }

  private static Map<String, BigDecimal> requests(Pod pod) {
    Map<String, BigDecimal> sum = new HashMap<>(Map.of("pods", BigDecimal.ONE));
    Map<String, BigDecimal> largestInit = new HashMap<>();
    Map<String, BigDecimal> sidecars = new HashMap<>();
    for (Container container : pod.getSpec().getContainers()) {
      add(sum, requests(container, pod.getStatus().getContainerStatuses()));
    }
    for (Container container : pod.getSpec().getInitContainers()) {
      Map<String, BigDecimal> own = requests(container, pod.getStatus().getInitContainerStatuses());
      if ("Always".equals(container.getRestartPolicy())) {
        add(sidecars, own);
      } else {
        raise(largestInit, own);
      }
    }
    raise(sum, largestInit);
    add(sum, sidecars);
    raise(sum, requests(pod.getSpec().getResources()));
    add(sum, amounts(pod.getSpec().getOverhead()));
    return sum;
  }

  /** A container that is being resized counts with the larger of its two sizes. */
  private static Map<String, BigDecimal> requests(
      Container container, List<ContainerStatus> statuses) {
    Map<String, BigDecimal> requests = requests(container.getResources());
    for (ContainerStatus status : statuses) {
      if (status.getName().equals(container.getName())) {
        raise(requests, requests(status.getResources()));
        raise(requests, amounts(status.getAllocatedResources()));
      }
    }
    return requests;
  }

  private static Map<String, BigDecimal> requests(ResourceRequirements resourcesOrNull) {
    return amounts(resourcesOrNull == null ? Map.of() : resourcesOrNull.getRequests());
  }

  private static Map<String, BigDecimal> amounts(Map<String, Quantity> quantities) {
    Map<String, BigDecimal> amounts = new HashMap<>();
    quantities.forEach((name, quantity) -> amounts.put(name, quantity.getNumericalAmount()));
    return amounts;
  }

  private static void add(Map<String, BigDecimal> to, Map<String, BigDecimal> amounts) {
    amounts.forEach((name, amount) -> to.merge(name, amount, BigDecimal::add));
  }

  private static void raise(Map<String, BigDecimal> to, Map<String, BigDecimal> amounts) {
    amounts.forEach((name, amount) -> to.merge(name, amount, BigDecimal::max));
  }
}
