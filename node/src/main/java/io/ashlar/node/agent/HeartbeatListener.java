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

  /** A controller has refused this node's certificate as revoked. */
  default void certificateRefused() {}

  default HeartbeatListener and(HeartbeatListener other) {
    HeartbeatListener first = this;
    return new HeartbeatListener() {
      @Override
      public Consumer<HeartbeatReply> sending(HeartbeatRequest.Builder request) {
        return first.sending(request).andThen(other.sending(request));
      }

      @Override
      public void certificateRefused() {
        first.certificateRefused();
        other.certificateRefused();
      }
    };
  }
}
