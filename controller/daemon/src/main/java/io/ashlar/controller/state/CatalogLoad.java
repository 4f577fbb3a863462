package io.ashlar.controller.state;

import io.ashlar.model.NodeId;
import java.util.List;

/** How much of a node's recovery catalog its replicas take. Pure. */
public record CatalogLoad(int replicas, int encrypted) {
  /** What a catalog holds. An encrypted replica takes the space of one and a half. */
  private static final int REPLICAS_MAX = 1500;

  public static CatalogLoad of(NodeId node, List<VolumeRecord> volumes) {
    List<VolumeRecord> held =
        volumes.stream().filter(it -> it.membership().memberOn(node).isPresent()).toList();
    return new CatalogLoad(
        held.size(), (int) held.stream().filter(it -> it.key().isPresent()).count());
  }

  public CatalogLoad without(VolumeRecord volume) {
    return new CatalogLoad(replicas - 1, encrypted - (volume.key().isPresent() ? 1 : 0));
  }

  public boolean isNearlyFull() {
    return weight() * 10 >= REPLICAS_MAX * 8L;
  }

  /** How many replicas of this mix the catalog holds. */
  public long capacity() {
    return REPLICAS_MAX * (long) replicas / weight();
  }

  private long weight() {
    return (long) replicas + encrypted / 2;
  }
}
