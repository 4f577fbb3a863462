package io.ashlar.protocol;

import io.ashlar.wire.Message.Refused;

/**
 * A replica's last message on a connection when its daemon stops in order. It responds to no
 * request.
 */
public final class StopNotice {
  public static final Refused MESSAGE = new Refused(0, "the node stops");

  private StopNotice() {}
}
