package io.ashlar.controller.internal.status;

import io.ashlar.controller.internal.health.Connectivity;
import io.ashlar.controller.internal.status.Finding.Severity;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Attachment;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Faults of the network that carries replication, between nodes that send heartbeats. */
final class NetworkFindings {
  private static final int NAMED_MAX = 5;

  /** What such a fault does to a volume. */
  enum Impact {
    NONE,
    /** A replica cannot resync. */
    DEGRADED,
    /** A node that uses the volume reaches no in-sync replica, or not its NFS server. */
    STALLED
  }

  private final Connectivity network;
  private final List<NodeStatus> nodes;
  private final Predicate<NodeId> usesVolumes;

  NetworkFindings(Connectivity network, List<NodeStatus> nodes, Predicate<NodeId> usesVolumes) {
    this.network = network;
    this.nodes = nodes;
    this.usesVolumes = usesVolumes;
  }

  List<Finding> all() {
    // A witness often has no link to the storage network, and needs none.
    Map<Boolean, List<NodeStatus>> byNeed =
        nodes.stream()
            .filter(
                it ->
                    network.brokenLinks().containsKey(it.id())
                        || network.isCutOff(it.id())
                        || network.missingNetwork(it.id()).isPresent())
            .collect(
                Collectors.partitioningBy(it -> !it.computeOnly() || usesVolumes.test(it.id())));
    List<NodeStatus> affected = byNeed.get(true);
    return Stream.of(
            cutOff(affected),
            brokenLinks(affected),
            missingAddresses(affected),
            idle(byNeed.get(false)))
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<Finding> cutOff(List<NodeStatus> affected) {
    List<NodeStatus> cutOff = affected.stream().filter(it -> network.isCutOff(it.id())).toList();
    return cutOff.stream()
        .findFirst()
        .map(
            first ->
                new Finding(
                    Severity.WARNING,
                    FindingCode.STORAGE_NETWORK_DOWN,
                    "Cut off from the storage network, but sending heartbeats: %s."
                        .formatted(list(cutOff.stream().map(NetworkFindings::withAddress))),
                    "Check the link, routes and firewall of that address. Meanwhile the node gets"
                        + " no new replicas, and its outdated ones are rebuilt on spare nodes after"
                        + " the grace period.",
                    "ashlar node get " + first.id()));
  }

  /** Those that no cut-off node explains. */
  private Optional<Finding> brokenLinks(List<NodeStatus> affected) {
    SortedMap<NodeId, SortedSet<NodeId>> broken = network.brokenLinks();
    Map<NodeId, NodeStatus> byId =
        nodes.stream().collect(Collectors.toMap(NodeStatus::id, it -> it));
    List<String> links =
        affected.stream()
            .map(NodeStatus::id)
            .filter(from -> !network.isCutOff(from))
            .flatMap(
                from ->
                    broken.getOrDefault(from, Collections.emptySortedSet()).stream()
                        .filter(to -> !network.isCutOff(to) && byId.containsKey(to))
                        .map(to -> from + " to " + withAddress(byId.get(to))))
            .toList();
    return links.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Finding(
                Severity.WARNING,
                FindingCode.STORAGE_NETWORK_DOWN,
                "The storage network fails between nodes that send heartbeats: %s."
                    .formatted(list(links.stream())),
                "Check the switch, routes and firewall, or set node.storageNetwork"
                    + " (--storage-network) to a network that works. Replicas resync by themselves"
                    + " afterwards.",
                "ashlar node list"));
  }

  private Optional<Finding> missingAddresses(List<NodeStatus> affected) {
    List<NodeStatus> missing =
        affected.stream().filter(it -> network.missingNetwork(it.id()).isPresent()).toList();
    return missing.stream()
        .findFirst()
        .map(
            first ->
                new Finding(
                    Severity.WARNING,
                    FindingCode.STORAGE_ADDRESS_MISSING,
                    "No address matches the storage network '%s' on %s."
                        .formatted(
                            network.missingNetwork(first.id()).orElse(""),
                            list(missing.stream().map(NetworkFindings::withAddress))),
                    "The address in parentheses is in use instead. Configure the interface, which"
                        + " the node notices by itself, or correct node.storageNetwork"
                        + " (--storage-network).",
                    "ashlar node get " + first.id()));
  }

  private Optional<Finding> idle(List<NodeStatus> affected) {
    List<NodeId> unable =
        affected.stream()
            .map(NodeStatus::id)
            .filter(
                it ->
                    network.brokenLinks().getOrDefault(it, Collections.emptySortedSet()).stream()
                        .anyMatch(to -> !network.isCutOff(to)))
            .toList();
    return unable.stream()
        .findFirst()
        .map(
            first ->
                new Finding(
                    Severity.INFO,
                    FindingCode.COMPUTE_NODE_CUT_OFF,
                    "Compute-only nodes cannot reach the storage network: %s."
                        .formatted(list(unable.stream().map(NodeId::value))),
                    "No action is needed unless pods there are to use volumes.",
                    "ashlar node get " + first));
  }

  Impact on(VolumeRecord volume) {
    if (network.brokenLinks().isEmpty()) {
      return Impact.NONE;
    }
    List<Member> members = volume.membership().members();
    List<NodeId> inSync = members.stream().filter(Member::inSync).map(Member::node).toList();
    Optional<NodeId> attached = volume.membership().attachment().map(Attachment::node);
    if (attached.filter(node -> stalls(volume, node, inSync)).isPresent()) {
      return Impact.STALLED;
    }
    List<NodeId> sources = Stream.concat(inSync.stream(), attached.stream()).toList();
    return members.stream()
            .filter(it -> !it.inSync() && !it.leaving())
            .map(Member::node)
            .anyMatch(
                target ->
                    sources.stream()
                        .anyMatch(
                            source ->
                                network.isBroken(source, target)
                                    || network.isBroken(target, source)))
        ? Impact.DEGRADED
        : Impact.NONE;
  }

  private boolean stalls(VolumeRecord volume, NodeId attached, List<NodeId> inSync) {
    List<NodeId> alive =
        nodes.stream()
            .filter(NodeStatus::reachable)
            .map(NodeStatus::id)
            .filter(inSync::contains)
            .toList();
    return (!alive.isEmpty()
            && alive.stream().allMatch(replica -> network.isBroken(attached, replica)))
        || Share.of(volume).clients().stream()
            .anyMatch(client -> network.isBroken(client.node(), attached));
  }

  private static String withAddress(NodeStatus node) {
    return "%s (%s)".formatted(node.id(), node.record().replicationAddress());
  }

  private static String list(Stream<String> items) {
    List<String> all = items.toList();
    return String.join(", ", all.subList(0, Math.min(all.size(), NAMED_MAX)))
        + (all.size() > NAMED_MAX ? " and %d more".formatted(all.size() - NAMED_MAX) : "");
  }
}
