package io.ashlar.controller.attachment;

import io.ashlar.control.v1.CoordinatorWait;
import io.ashlar.control.v1.NodeStatsReply;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A volume's wait for missing replicas, after all its reachable ones lost power.
 *
 * @param missing the nodes of the missing in-sync replicas
 * @param left empty until a coordinator opens the volume, which starts the wait
 * @param inUse a device outlived the power loss, and fails when the wait ends
 * @param node where the coordinator runs, or would run
 */
public record VolumeWait(
    VolumeRecord volume,
    List<String> missing,
    Optional<Duration> left,
    boolean inUse,
    NodeId node) {

  /** Finds waits in the nodes' reports. Pure. */
  static final class Detector {
    private final Map<NodeId, NodeStatsReply> stats;
    private final Predicate<NodeId> reachable;
    private final Map<NodeId, Set<String>> unclean = new HashMap<>();

    Detector(Map<NodeId, NodeStatsReply> stats, Predicate<NodeId> reachable) {
      this.stats = stats;
      this.reachable = reachable;
      stats.forEach(
          (node, it) -> unclean.put(node, Set.copyOf(it.getPowerLoss().getUncleanList())));
    }

    Optional<VolumeWait> of(VolumeRecord volume) {
      return volume.exists() ? running(volume).or(() -> ahead(volume)) : Optional.empty();
    }

    /** A coordinator that the record no longer names can recover nothing. */
    private Optional<VolumeWait> running(VolumeRecord volume) {
      Optional<NodeId> node = coordinatorNode(volume).filter(stats::containsKey);
      Optional<CoordinatorWait> wait =
          node.map(it -> stats.get(it).getPowerLoss().getWaitsMap().get(volume.id().value()));
      return wait.map(it ->
          new VolumeWait(
              volume,
              List.copyOf(it.getMissingList()),
              Optional.of(Duration.ofMillis(it.getMillisLeft())),
              it.getInUse(),
              node.orElseThrow()));
    }

    private Optional<VolumeWait> ahead(VolumeRecord volume) {
      String id = volume.id().value();
      List<NodeId> lostPower = new ArrayList<>();
      List<String> missing = new ArrayList<>();
      for (Member member : volume.membership().members()) {
        NodeId node = member.node();
        if (!member.inSync()) {
          continue;
        }
        if (!reachable.test(node)
            || (stats.containsKey(node) && !stats.get(node).containsReplicas(id))) {
          missing.add(node.value());
        } else if (unclean.getOrDefault(node, Set.of()).contains(id)) {
          lostPower.add(node);
        } else {
          return Optional.empty();
        }
      }
      if (lostPower.isEmpty() || missing.isEmpty()) {
        return Optional.empty();
      }
      NodeId node =
          volume
              .membership()
              .attachment()
              .map(it -> it.node())
              .or(() -> coordinatorNode(volume).filter(reachable))
              .orElse(lostPower.getFirst());
      return Optional.of(new VolumeWait(volume, missing, Optional.empty(), false, node));
    }

    private static Optional<NodeId> coordinatorNode(VolumeRecord volume) {
      return volume.membership().coordinator().map(it -> it.node());
    }
  }
}
