package io.ashlar.controller.placement.space;

import io.ashlar.controller.placement.Candidate;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Whether the replicas of each node and zone could be rebuilt if it were lost. Immutable.
 *
 * @param nodes those that hold replicas
 * @param zones empty unless there are several
 */
public record Forecast(List<Loss> nodes, List<Loss> zones) {
  /**
   * @param missingBytes the free space that the other nodes lack
   * @param withoutSpace volumes that would not fit
   * @param withoutNode volumes that would have no eligible node, whatever the free space
   */
  public record Loss(String name, long missingBytes, long withoutSpace, long withoutNode) {}

  public static Forecast of(Ledger ledger) {
    Map<NodeId, List<VolumeRecord>> hosted = new HashMap<>();
    for (VolumeRecord volume : ledger.volumes()) {
      volume
          .replicas()
          .forEach(it -> hosted.computeIfAbsent(it.node(), _ -> new ArrayList<>()).add(volume));
    }
    List<Loss> nodes = new ArrayList<>();
    SortedMap<String, Set<NodeId>> domains = new TreeMap<>();
    for (Account account : ledger.accounts()) {
      Candidate node = account.node();
      if (node.node().reachable()) {
        boolean firstPool =
            domains.computeIfAbsent(node.zone(), _ -> new TreeSet<>()).add(node.id());
        if (firstPool && hosted.containsKey(node.id())) {
          nodes.add(loss(ledger, node.id().value(), Set.of(node.id()), hosted));
        }
      }
    }
    List<Loss> zones =
        domains.entrySet().stream()
            .filter(zone -> domains.size() > 1 && !zone.getKey().isEmpty())
            .map(zone -> loss(ledger, zone.getKey(), zone.getValue(), hosted))
            .toList();
    return new Forecast(List.copyOf(nodes), zones);
  }

  /**
   * Plans only the volumes that the loss touches, so all losses together visit each replica twice.
   */
  private static Loss loss(
      Ledger ledger, String name, Set<NodeId> lost, Map<NodeId, List<VolumeRecord>> hosted) {
    Map<VolumeId, VolumeRecord> touched = new LinkedHashMap<>();
    lost.forEach(
        node -> hosted.getOrDefault(node, List.of()).forEach(it -> touched.put(it.id(), it)));
    RebuildPlan plan = new RebuildPlan(ledger, touched.values(), lost);
    return new Loss(
        name,
        plan.missingBytes(),
        plan.count(RebuildPlan.Outcome.NO_SPACE),
        plan.count(RebuildPlan.Outcome.NO_NODE));
  }
}
