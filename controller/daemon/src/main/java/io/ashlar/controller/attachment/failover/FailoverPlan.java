package io.ashlar.controller.attachment.failover;

import io.ashlar.controller.platform.orchestrator.Workload;
import io.ashlar.model.VolumeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Which pods of a lost node move. Pure.
 *
 * @param staying the other pods, each with the reason
 */
record FailoverPlan(List<Workload> moving, Map<Workload, String> staying) {
  /**
   * @param survives whether a volume has an in-sync replica on another live node
   */
  static FailoverPlan of(List<Workload> pods, NodeLoss loss, Predicate<VolumeId> survives) {
    Map<Workload, String> staying = new LinkedHashMap<>();
    pods.forEach(pod -> obstacle(pod, loss, survives).ifPresent(why -> staying.put(pod, why)));
    // Fencing a volume cuts off every pod that uses it.
    Deque<Workload> pinned = new ArrayDeque<>(staying.keySet());
    while (!pinned.isEmpty()) {
      Workload other = pinned.remove();
      for (Workload pod : pods) {
        if (!staying.containsKey(pod) && !Collections.disjoint(pod.volumes(), other.volumes())) {
          staying.put(pod, "it shares a volume with pod " + other + ", which stays");
          pinned.add(pod);
        }
      }
    }
    return new FailoverPlan(
        pods.stream().filter(pod -> !staying.containsKey(pod)).toList(), staying);
  }

  /** The affected pods that can move, and those that lose a volume with them. */
  List<Workload> movingWith(Predicate<Workload> affected) {
    List<Workload> chosen = new ArrayList<>(moving.stream().filter(affected).toList());
    for (int i = 0; i < chosen.size(); i++) {
      for (Workload pod : moving) {
        if (!Collections.disjoint(pod.volumes(), chosen.get(i).volumes())
            && !chosen.contains(pod)) {
          chosen.add(pod);
        }
      }
    }
    return chosen;
  }

  private static Optional<String> obstacle(
      Workload pod, NodeLoss loss, Predicate<VolumeId> survives) {
    if (loss == NodeLoss.LEASE_STALE && pod.fencing() != Workload.Fencing.FAST) {
      return Optional.of("the node is still ready");
    }
    return pod.exemption()
        .or(() ->
            pod.volumes().stream()
                .filter(survives.negate())
                .findFirst()
                .map(
                    volume -> "volume " + volume + " has no in-sync replica on another live node"));
  }
}
