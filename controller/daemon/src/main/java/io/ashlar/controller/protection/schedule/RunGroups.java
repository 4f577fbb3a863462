package io.ashlar.controller.protection.schedule;

import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import io.ashlar.controller.platform.orchestrator.BackupEnvironment;
import io.ashlar.controller.platform.orchestrator.StandaloneEnvironment;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.Publication;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the volumes that one application may write to in order, which a run must therefore take at
 * one instant: the claims that pods link, or else the volumes that are attached to one node.
 * Blocks.
 */
public record RunGroups(BackupEnvironment environment) {
  /** The groups of two or more, each in the order of its ids. */
  List<List<VolumeId>> of(List<VolumeRecord> volumes) {
    Map<String, List<VolumeRecord>> byNamespace = new TreeMap<>();
    for (VolumeRecord volume : volumes) {
      byNamespace
          .computeIfAbsent(
              volume.spec().claim().map(ClaimState::namespace).orElse(""), _ -> new ArrayList<>())
          .add(volume);
    }
    List<Set<VolumeId>> links = new ArrayList<>();
    byNamespace.forEach((namespace, own) -> {
      if (own.size() > 1) {
        links.addAll(links(namespace, own));
      }
    });
    return merged(links);
  }

  private Collection<Set<VolumeId>> links(String namespace, List<VolumeRecord> volumes) {
    if (namespace.isEmpty() || environment instanceof StandaloneEnvironment) {
      return byNode(volumes);
    }
    // A retained volume still records its claim's name, so one name may have several.
    Map<String, Set<VolumeId>> byClaim = new HashMap<>();
    for (VolumeRecord volume : volumes) {
      byClaim
          .computeIfAbsent(volume.spec().claim().orElseThrow().name(), _ -> new HashSet<>())
          .add(volume.id());
    }
    try {
      return environment.claimsByPod(namespace).stream()
          .map(claims ->
              claims.stream()
                  .flatMap(it -> byClaim.getOrDefault(it, Set.of()).stream())
                  .collect(Collectors.toSet()))
          .toList();
    } catch (RefusedException unreachable) {
      return byNode(volumes); // a pod's volumes are among them
    }
  }

  private static Collection<Set<VolumeId>> byNode(List<VolumeRecord> volumes) {
    Map<NodeId, Set<VolumeId>> byNode = new TreeMap<>();
    for (VolumeRecord volume : volumes) {
      for (NodeId node : volume.membership().attachedNodes()) {
        byNode.computeIfAbsent(node, _ -> new HashSet<>()).add(volume.id());
      }
      for (Publication client : Share.of(volume).clients()) {
        byNode.computeIfAbsent(client.node(), _ -> new HashSet<>()).add(volume.id());
      }
    }
    return byNode.values();
  }

  /** Sets that share a volume become one, since a run takes each volume once. */
  private static List<List<VolumeId>> merged(List<Set<VolumeId>> links) {
    MutableGraph<VolumeId> graph = GraphBuilder.undirected().build();
    for (Set<VolumeId> link : links) {
      link.stream().skip(1).forEach(it -> graph.putEdge(link.iterator().next(), it));
    }
    List<List<VolumeId>> groups = new ArrayList<>();
    NavigableSet<VolumeId> rest = new TreeSet<>(graph.nodes());
    while (!rest.isEmpty()) {
      List<VolumeId> group = Graphs.reachableNodes(graph, rest.first()).stream().sorted().toList();
      group.forEach(rest::remove);
      groups.add(group);
    }
    return groups;
  }
}
