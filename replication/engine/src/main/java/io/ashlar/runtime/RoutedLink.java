package io.ashlar.runtime;

import io.ashlar.env.Link;
import io.ashlar.wire.Message;
import java.util.function.Function;

/** Hands a link to the handler that its first message selects. The link's loop only. */
final class RoutedLink implements Link.Handler<Message> {
  private final Function<Message, Link.Handler<Message>> route;

  /** Null before the first message. */
  private Link.Handler<Message> handler;

  RoutedLink(Function<Message, Link.Handler<Message>> route) {
    this.route = route;
  }

  @Override
  public void opened(Link<Message> link) {}

  @Override
  public void received(Link<Message> link, Message message) {
    if (handler == null) {
      handler = route.apply(message);
      handler.opened(link);
    }
    handler.received(link, message);
  }

  @Override
  public void closed(Link<Message> link, String reason) {
    if (handler != null) {
      handler.closed(link, reason);
    }
  }
}
