package io.ashlar.node.gateway;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.List;

/**
 * The wait before a server stops on purpose. The next server has no reply cache, so it would
 * execute a call again whose reply the client has not received.
 */
final class Drain {
  /** A stalled volume never responds. */
  static final Duration LIMIT = Duration.ofSeconds(5);

  /** Closing a socket with unread input discards the replies that are still on their way. */
  static final Duration LINGER = Duration.ofMillis(500);

  private final long startNanos;
  private long busyNanos;

  Drain(long nowNanos) {
    startNanos = nowNanos;
    busyNanos = nowNanos;
  }

  /** Stops the calls on these connections to the server. Returns whether the server may stop. */
  boolean isComplete(List<Channel> connections, long nowNanos) {
    for (Channel connection : connections) {
      if (!quiesce(connection)) {
        busyNanos = nowNanos;
      }
    }
    return connections.isEmpty()
        || nowNanos - busyNanos >= LINGER.toNanos()
        || nowNanos - startNanos >= LIMIT.toNanos();
  }

  private static boolean quiesce(Channel connection) {
    ReplyGate gate = connection.pipeline().get(ReplyGate.class);
    return gate == null
        || connection.eventLoop().submit(gate::quiesce).syncUninterruptibly().getNow();
  }
}
