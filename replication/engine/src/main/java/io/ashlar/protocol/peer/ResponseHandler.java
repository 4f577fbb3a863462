package io.ashlar.protocol.peer;

import io.ashlar.wire.Message;

/** Receives the outcome of one request to a member, on the loop thread. */
public interface ResponseHandler {
  /** Takes ownership of the message. */
  void onResponse(Message response, long now);

  /** The connection closed first; the request may or may not have been executed. */
  void onDisconnect();
}
