package io.ashlar.env;

import io.ashlar.model.NodeId;

/** Opens links to the replication servers of nodes. Loop thread only. */
public interface Connector<M> {
  /** The reason in {@code closed} if the node's kernel has refused the connection. */
  String REFUSED = "connection refused";

  /** The handler hears {@code opened} or {@code closed} later, never inside this call. */
  void connect(NodeId node, Link.Handler<M> handler);

  /**
   * Continues a link that {@link Link#detach} has returned. The handler hears {@code opened} or
   * {@code closed}.
   */
  default void adopt(Link<M> detached, Link.Handler<M> handler) {
    throw new UnsupportedOperationException("This connector adopts no links");
  }
}
