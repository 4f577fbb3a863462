package io.ashlar.node.agent;

import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import java.util.function.Consumer;

/** Takes part in every heartbeat. Called concurrently, on one thread for each controller. */
public interface HeartbeatListener {
  HeartbeatListener NONE = request -> reply -> {};

  /**
   * May add to a heartbeat that is about to be sent.
   *
   * @return receives the reply to this heartbeat, unless the controller does not know the node
   */
  Consumer<HeartbeatReply> sending(HeartbeatRequest.Builder request);

  default HeartbeatListener and(HeartbeatListener other) {
    return request -> sending(request).andThen(other.sending(request));
  }
}
