package io.ashlar.sim;

import io.ashlar.model.Membership;
import io.ashlar.model.MultiAttachRules;
import io.ashlar.model.MultiAttachment;
import io.ashlar.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The controller and the orchestrator of a volume that two or three nodes use at once. Nodes come
 * and go in order, are fenced alone, and compete for the coordinator's role.
 */
final class SimMultiAttach {
  private static final long SECOND = SimCluster.SECOND;

  private final SimCluster cluster;
  private final SimOperator operator;
  private final SimRng rng;
  private final int wanted;

  /** The attachments as last seen, including revoked ones. */
  private List<MultiAttachment> known = List.of();

  /** When the record dropped each attachment. */
  private final Map<String, Long> fencedAt = new HashMap<>();

  /** Nodes that have closed their device, and await the detach. */
  private final Set<NodeId> unstaged = new TreeSet<>();

  private long unservedSince = -1;

  /**
   * The node whose coordinator was the last to begin serving, and whether the record has dropped it
   * since.
   */
  private Optional<NodeId> lastServing = Optional.empty();

  private boolean lastServingDropped;

  SimMultiAttach(SimCluster cluster, SimOperator operator, SimRng rng) {
    this.cluster = cluster;
    this.operator = operator;
    this.rng = rng;
    this.wanted = Math.min(cluster.options().nodes(), rng.oneIn(3) ? 3 : 2);
  }

  void start() {
    look();
    cluster.events().after(SECOND, this::disturb);
  }

  private Membership membership() {
    return cluster.records().view().membership();
  }

  private void look() {
    cluster.events().after(SECOND / 2, this::look);
    if (cluster.records().isFencing()) {
      operator.move();
    } else if (membership().attachment().isEmpty()) {
      cluster.records().change(old -> MultiAttachRules.removed(old, _ -> true));
    } else {
      supervise(cluster.node(membership().attachment().get().node()));
    }
    for (SimNode node : cluster.nodes()) {
      if (unstaged.contains(node.id()) && node.route().isEmpty()) {
        detach(node);
      }
    }
    List<SimNode> free =
        cluster.nodes().stream()
            .filter(it -> it.up() && membership().multiAttachment(it.id()).isEmpty())
            .toList();
    if (membership().attachedNodes().size() < wanted && !free.isEmpty()) {
      SimNode node = free.get(rng.nextInt(free.size()));
      cluster.records().change(old -> MultiAttachRules.added(old, node.id(), node.bootId(), false));
    }
    for (NodeId node : membership().attachedNodes()) {
      if (!unstaged.contains(node)) {
        cluster.node(node).openRoute(membership().generationOf(node));
      }
    }
  }

  private void supervise(SimNode node) {
    long now = cluster.events().now();
    if (node.up() && !node.paused() && !node.cutFromStore() && node.coordinator().isPresent()) {
      unservedSince = -1;
      if (membership().multiAttachments().stream().anyMatch(MultiAttachment::leaving)) {
        node.runOnVolumeLoop(node.life(), node.coordinator().get()::recordMayHaveChanged);
      }
    } else if (unservedSince < 0) {
      unservedSince = now;
    } else if (now - unservedSince > 3 * SECOND) {
      unservedSince = -1;
      operator.move();
    }
  }

  private void disturb() {
    List<NodeId> attached = membership().attachedNodes();
    if (!cluster.injectsFaults()) {
      return;
    }
    cluster.events().after(rng.between(SECOND / 2, 6 * SECOND), this::disturb);
    if (attached.isEmpty()) {
      return;
    }
    SimNode node = cluster.node(attached.get(rng.nextInt(attached.size())));
    if (rng.oneIn(2)) {
      cluster.summary().fencedAlone++;
      detach(node);
    } else if (node.route().isPresent() && !node.paused() && unstaged.add(node.id())) {
      cluster.note("unstage at " + node.id());
      cluster.summary().handovers += node.coordinator().isPresent() ? 1 : 0;
      node.closeRoute();
    }
  }

  private void detach(SimNode node) {
    boolean coordinates =
        membership().attachment().filter(it -> it.node().equals(node.id())).isPresent();
    if (cluster.records().isOut()
        || membership().generationOf(node.id()) == Membership.NOT_ATTACHED) {
      unstaged.removeIf(it -> membership().generationOf(it) == Membership.NOT_ATTACHED);
      return;
    }
    cluster.note("detach from " + node.id());
    unstaged.remove(node.id());
    cluster.records().change(old -> MultiAttachRules.revoked(old, node.id()));
    if (coordinates) {
      operator.move();
    }
  }

  /** I27: from the moment that the record drops a node, none of its writes succeeds. */
  void recordChanged() {
    long now = cluster.events().now();
    for (MultiAttachment each : known) {
      if (membership().multiAttachment(each.node()).isEmpty()) {
        fencedAt.put(each.node() + "/" + each.generation(), now);
        if (lastServing.equals(Optional.of(each.node()))
            && cluster.node(each.node()).coordinator().isPresent()) {
          lastServingDropped = true;
        } else {
          cluster.history().fenced(each.node(), now);
        }
      }
    }
    known = membership().multiAttachments();
  }

  /** A fenced coordinator can write to a replica that has not promised yet (I12). */
  boolean awaitsTakeover(NodeId node) {
    return lastServingDropped && lastServing.equals(Optional.of(node));
  }

  /** The takeover has adopted or discarded the predecessor's writes, before any other request. */
  void coordinatorServes(NodeId node) {
    if (lastServingDropped) {
      cluster.history().fenced(lastServing.orElseThrow(), cluster.events().now());
    }
    lastServingDropped = false;
    lastServing = Optional.of(node);
  }

  boolean isFenced(NodeId node, long generation) {
    return fencedAt.containsKey(node + "/" + generation);
  }

  /** Whether every attached node is served. */
  boolean isSettled() {
    Membership now = membership();
    return unstaged.isEmpty()
        && now.multiAttachments().size() == wanted
        && now.attachedNodes().size() == wanted
        && now.attachedNodes().stream()
            .allMatch(it -> cluster.node(it).isServed(now.generationOf(it)));
  }

  /** I11: when all replicas lose power, the device of a node that goes on must fail. */
  void powerLossOfAllReplicas() {
    cluster.nodes().forEach(node -> node.client().ifPresent(SimClient::begin));
    cluster.loadFor(rng.between(0, 2 * SECOND));
    Membership before = membership();
    List<SimNode> dark =
        cluster.nodes().stream().filter(it -> before.memberOn(it.id()).isPresent()).toList();
    List<NodeId> survivors =
        before.attachedNodes().stream().filter(it -> before.memberOn(it).isEmpty()).toList();
    cluster.note("power loss of all replicas; " + survivors + " go on");
    cluster.summary().darkInUse++;
    dark.forEach(SimNode::powerLoss);
    dark.forEach(SimNode::start);
    cluster.events().runUntil(cluster.events().now() + 3 * SECOND);
    cluster.await(
        "served after a power loss",
        () -> cluster.options().tight() ? cluster.serving().isPresent() : cluster.allWell());
    for (NodeId node : survivors) {
      if (membership().generationOf(node) == before.generationOf(node)) {
        throw new SimFailure(
            "I11: the device of " + node + " outlived a power loss of all replicas");
      }
    }
    cluster.checks().membersAreEqual("after a power loss in use");
    cluster.checks().flushedIsThere();
  }
}
