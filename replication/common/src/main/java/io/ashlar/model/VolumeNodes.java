package io.ashlar.model;

import java.util.Set;
import java.util.TreeSet;

/** The nodes that may read a volume's record and connect to its replicas. Pure. */
public final class VolumeNodes {

  private VolumeNodes() {}

  /** Those that store, use or coordinate it. Every job on a volume runs on one of these. */
  public static Set<NodeId> of(Membership membership) {
    Set<NodeId> nodes = new TreeSet<>();
    membership.members().forEach(it -> nodes.add(it.node()));
    membership.attachment().ifPresent(it -> nodes.add(it.node()));
    membership.multiAttachments().forEach(it -> nodes.add(it.node()));
    membership.coordinator().ifPresent(it -> nodes.add(it.node()));
    return nodes;
  }
}
