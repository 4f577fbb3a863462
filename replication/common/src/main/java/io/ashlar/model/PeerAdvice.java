package io.ashlar.model;

import java.util.Set;

/**
 * What the controller knows about a volume's nodes, and their coordinator cannot observe. It comes
 * with each read of the record and is not stored. Only availability depends on it.
 *
 * @param faulty nodes that are down, or at fault for failing links
 * @param unreliable nodes whose link to the coordinator is down, lossy or flapping
 * @param operationWaits an expansion or a parameter change waits for an in-sync replica
 */
public record PeerAdvice(Set<NodeId> faulty, Set<NodeId> unreliable, boolean operationWaits) {
  public static final PeerAdvice NONE = new PeerAdvice(Set.of(), Set.of(), false);

  public PeerAdvice {
    faulty = Set.copyOf(faulty);
    unreliable = Set.copyOf(unreliable);
  }
}
