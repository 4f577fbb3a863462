package io.ashlar.model;

import java.util.Map;

/**
 * Which replicas a volume's reads and resyncs prefer. Only speed and cost depend on it.
 *
 * @param zones of the volume's nodes; those without one form a zone together
 */
public record ReadRouting(Policy policy, Map<NodeId, String> zones) {

  public static final String ZONE_LABEL = "topology.kubernetes.io/zone";

  /** While the zones are unknown, spreading reads could cross them. */
  public static final ReadRouting UNKNOWN = new ReadRouting(Policy.NEAREST, Map.of());

  /** Where reads go once the nearest replica is saturated. */
  public enum Policy {
    NEAREST,
    ZONE,
    ANY;

    /** NEAREST for a name that this release does not know. */
    public static Policy of(String name) {
      return switch (name) {
        case "zone" -> ZONE;
        case "any" -> ANY;
        default -> NEAREST;
      };
    }
  }

  public ReadRouting {
    zones = Map.copyOf(zones);
  }

  public boolean inSameZone(NodeId one, NodeId other) {
    return zones.getOrDefault(one, "").equals(zones.getOrDefault(other, ""));
  }
}
