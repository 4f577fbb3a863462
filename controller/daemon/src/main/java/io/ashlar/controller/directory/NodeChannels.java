package io.ashlar.controller.directory;

import io.ashlar.model.NodeId;
import io.grpc.Channel;
import java.util.Optional;

/** Connections to the nodes' agent ports, for services other than {@link NodeAgents}. */
@FunctionalInterface
public interface NodeChannels {
  /** Empty if the node is unknown or unreachable. */
  Optional<Channel> to(NodeId node);
}
