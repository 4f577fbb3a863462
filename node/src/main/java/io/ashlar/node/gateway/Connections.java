package io.ashlar.node.gateway;

import io.netty.channel.Channel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** Channels that stay open only while a condition holds. Thread-safe. */
final class Connections {
  private final Map<Channel, BooleanSupplier> open = new ConcurrentHashMap<>();

  /** Call it on the channel's loop, before relaying: a sweep may just have missed the channel. */
  void keepWhile(Channel channel, BooleanSupplier allowed) {
    open.put(channel, allowed);
    channel.closeFuture().addListener(_ -> open.remove(channel));
    if (!allowed.getAsBoolean()) {
      Sockets.close(channel);
    }
  }

  List<Channel> channels() {
    return List.copyOf(open.keySet());
  }

  /** Returns once the channels whose condition has ended are closed. */
  void sweep() {
    open.forEach((channel, allowed) -> {
      if (!allowed.getAsBoolean()) {
        channel.close().awaitUninterruptibly();
      }
    });
  }
}
