package io.ashlar.controller.platform;

import io.ashlar.model.NodeId;
import java.util.HashSet;
import java.util.Set;

/**
 * The roles of the cordoned nodes. One that is in neither set has only just been cordoned.
 *
 * @param evacuating may be deleted next, so their replicas do not count
 * @param held kept by their drain guards until it is their turn, so their replicas count
 */
public record Drains(Set<NodeId> evacuating, Set<NodeId> held) {
  public static final Drains NONE = new Drains(Set.of(), Set.of());

  public Drains {
    evacuating = Set.copyOf(evacuating);
    held = Set.copyOf(held);
  }

  /** As if these nodes were evacuating too. */
  public Drains evacuate(Set<NodeId> nodes) {
    Set<NodeId> more = new HashSet<>(evacuating);
    more.addAll(nodes);
    Set<NodeId> fewer = new HashSet<>(held);
    fewer.removeAll(nodes);
    return new Drains(more, fewer);
  }
}
