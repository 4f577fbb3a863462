package io.ashlar.controller.platform.orchestrator;

import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The raw block claims of another driver that serve as the nodes' disks. A label on a Node assigns
 * a claim to it, and a holder pod then keeps the claim attached there. Reads come from caches.
 */
public interface PoolClaims {
  /** On a Node, a claim and its holder pod; the value is the claim's name. */
  String LABEL = "ashlar.io/pool-claim";

  /**
   * @param volume the name of its PersistentVolume; empty until it is bound
   * @param deleting it disappears with its holder pod
   * @param portable another node of its zone can attach it
   * @param provisionedEmpty its volume was created for this very claim, from no data source
   * @param suits whether a node with this name and these labels can attach it
   */
  record Claim(
      String namespace,
      String name,
      String volume,
      boolean deleting,
      boolean portable,
      boolean provisionedEmpty,
      BiPredicate<NodeId, Map<String, String>> suits) {
    public boolean isBound() {
      return !volume.isEmpty();
    }
  }

  /** The configured claims that exist. */
  List<Claim> all();

  /** The claim names in the Nodes' labels. */
  Map<NodeId, String> assignments();

  /** Changes a Node's label, unless it differs from {@code expected}. Blocks. */
  void assign(NodeId node, Optional<String> expected, Optional<String> claim);

  /** Whether a taint reserves the node for a purpose, such as the control plane or GPUs. */
  boolean isReserved(NodeId node);

  /**
   * Tells Kubernetes that the node does not use the claim's volume. Its holder pod still keeps it
   * attached until the Node is deleted, and a live kubelet takes the statement back. Blocks, unless
   * there is nothing to change.
   */
  void release(NodeId node, Claim claim);

  /**
   * Keeps one pod for each of these claims, and for no other, that fits only a node which could
   * take the claim. An autoscaler adds a node for it. Blocks, unless there is nothing to change.
   */
  void requestNodes(Set<String> claims);
}
