package io.ashlar.controller.cluster;

import io.ashlar.controller.platform.orchestrator.DrainGuards;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.platform.orchestrator.Machine;
import io.ashlar.controller.platform.orchestrator.Machines;
import io.ashlar.controller.platform.orchestrator.Workload;
import io.ashlar.controller.platform.orchestrator.Workloads;
import io.ashlar.controller.replica.CopyBench;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Kubernetes in memory. Nodes are ready and uncordoned until a test says otherwise. */
public final class FakeOrchestrator implements Machines, Workloads, DrainGuards, Events.Sink {
  public final Set<NodeId> notReady = new HashSet<>();
  public final Set<NodeId> cordoned = new HashSet<>();
  public final Set<NodeId> deleted = new HashSet<>();
  public final Set<NodeId> unprotected = new HashSet<>();
  public final Set<NodeId> quarantined = new HashSet<>();
  public final Set<NodeId> staleLeases = new HashSet<>();
  public final Set<NodeId> guards = new HashSet<>();
  public final Set<NodeId> pendingGuards = new HashSet<>();
  public final Set<VolumeId> attached = new HashSet<>();
  public final List<Workload> pods = new ArrayList<>();
  public final List<String> actions = new ArrayList<>();
  public final List<Events.Notice> notices = new ArrayList<>();
  public final Map<NodeId, Map<String, String>> labels = new HashMap<>();
  public final Set<NodeId> lateGuards = new HashSet<>();
  public Optional<Set<NodeId>> evictions = Optional.empty();
  public boolean apiDown;
  private int renewals;

  public Events events() {
    return new Events(Optional.of(this));
  }

  public List<String> reasons() {
    return notices.stream().map(Events.Notice::reason).toList();
  }

  @Override
  public Optional<Machine> cached(NodeId node) {
    return deleted.contains(node)
        ? Optional.empty()
        : Optional.of(
            new Machine(
                !notReady.contains(node),
                cordoned.contains(node),
                !unprotected.contains(node),
                quarantined.contains(node),
                labels.getOrDefault(node, Map.of()),
                ""));
  }

  @Override
  public Optional<Machine> read(NodeId node) {
    return cached(node);
  }

  @Override
  public Optional<Machines.NodeLease> lease(NodeId node) {
    if (apiDown) {
      throw new IllegalStateException("the API is down");
    }
    return Optional.of(
        new Machines.NodeLease(
            staleLeases.contains(node) ? "" : "r" + renewals++, Duration.ofSeconds(40)));
  }

  @Override
  public void quarantine(NodeId node, boolean wanted) {
    if (wanted ? quarantined.add(node) : quarantined.remove(node)) {
      actions.add((wanted ? "taint " : "untaint ") + node);
    }
  }

  @Override
  public List<Workload> on(NodeId node) {
    return node.equals(CopyBench.node(1)) ? List.copyOf(pods) : List.of();
  }

  @Override
  public void restart(Workload pod) {
    actions.add("restart " + pod.name());
  }

  @Override
  public void forceDelete(Workload pod) {
    pods.remove(pod);
    actions.add("delete " + pod.name());
  }

  @Override
  public Set<VolumeId> attachedTo(NodeId node) {
    return node.equals(CopyBench.node(1)) ? attached : Set.of();
  }

  @Override
  public void forceDetach(NodeId node, Set<VolumeId> volumes) {
    attached.removeAll(volumes);
    actions.add("detach " + node);
  }

  @Override
  public Set<NodeId> nodes() {
    return Set.copyOf(guards);
  }

  @Override
  public boolean isRunning(NodeId node) {
    return guards.contains(node) && !pendingGuards.contains(node);
  }

  @Override
  public void ensure(NodeId node, boolean mayReplace) {
    if (guards.add(node) && cordoned.contains(node)) {
      lateGuards.add(node);
    }
  }

  @Override
  public boolean predatesCordon(NodeId node) {
    return guards.contains(node) && !lateGuards.contains(node);
  }

  @Override
  public Optional<Set<NodeId>> evictions() {
    return evictions;
  }

  @Override
  public void remove(NodeId node) {
    guards.remove(node);
  }

  @Override
  public void volume(VolumeId volume, Events.Notice notice) {
    notices.add(notice);
  }

  @Override
  public void node(NodeId node, Events.Notice notice) {
    notices.add(notice);
  }
}
