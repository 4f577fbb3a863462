package io.ashlar.runtime;

import io.ashlar.env.Link;
import io.ashlar.env.Timers;
import io.ashlar.wire.Forwarded;
import io.ashlar.wire.Message;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Relays a link on one loop (near) to a handler on another (far). To the protocol this is only more
 * network delay: messages and the close stay in order in each direction.
 */
final class CrossLoopLink implements Link.Handler<Message> {
  private final Mailbox toFar;
  private final Mailbox toNear;
  private final FarEnd far;

  /** Near loop only; null unless open. */
  private Link<Message> near;

  CrossLoopLink(Timers nearLoop, Timers farLoop, Link.Handler<Message> farHandler) {
    this.toFar = new Mailbox(nearLoop, farLoop);
    this.toNear = new Mailbox(farLoop, nearLoop);
    this.far = new FarEnd(farHandler);
  }

  @Override
  public void opened(Link<Message> link) {
    near = link;
    toFar.post(() -> far.handler.opened(far));
  }

  @Override
  public void received(Link<Message> link, Message message) {
    Message lent = lend(message, toNear);
    toFar.post(() -> far.deliver(lent));
  }

  @Override
  public void closed(Link<Message> link, String reason) {
    near = null;
    toFar.post(() -> far.closedByPeer(reason));
  }

  private void sendNear(Message message) {
    if (near == null) {
      message.discard();
    } else {
      near.send(message);
    }
  }

  private void closeNear() {
    if (near != null) {
      near.close();
      near = null;
    }
  }

  private void detachNear(Consumer<Optional<Link<Message>>> then) {
    if (near == null) {
      toFar.post(() -> then.accept(Optional.empty()));
    } else {
      near.detach(detached -> toFar.post(() -> then.accept(detached)));
    }
  }

  private static Message lend(Message message, Mailbox back) {
    return switch (message) {
      case Message.Write it ->
          new Message.Write(
              it.request(), it.epoch(), it.watermark(), it.mode(), Mailbox.lend(it.run(), back));
      case Message.Data it -> new Message.Data(it.request(), Mailbox.lend(it.run(), back));
      case Forwarded.Request it -> it.withPayload(Mailbox.lend(it.payload(), back));
      case Forwarded.Response it -> it.withPayload(Mailbox.lend(it.payload(), back));
      default -> message;
    };
  }

  /** Far loop only. */
  private final class FarEnd implements Link<Message> {
    private final Link.Handler<Message> handler;
    private boolean closed;

    FarEnd(Link.Handler<Message> handler) {
      this.handler = handler;
    }

    @Override
    public void send(Message message) {
      Message lent = lend(message, toFar);
      toNear.post(() -> sendNear(lent));
    }

    @Override
    public void close() {
      closed = true;
      toNear.post(CrossLoopLink.this::closeNear);
    }

    @Override
    public void detach(Consumer<Optional<Link<Message>>> then) {
      toNear.post(() -> detachNear(then));
    }

    void deliver(Message message) {
      if (closed) {
        message.discard();
      } else {
        handler.received(this, message);
      }
    }

    void closedByPeer(String reason) {
      if (!closed) {
        closed = true;
        handler.closed(this, reason);
      }
    }
  }
}
