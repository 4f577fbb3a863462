package io.ashlar.runtime;

import io.ashlar.env.Connector;
import io.ashlar.env.Link;
import io.ashlar.env.Timers;
import io.ashlar.wire.Message;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * An outgoing link that moves to another loop while its {@link LinkLoad} is heavy, so that a volume
 * encrypts for its peers in parallel. Invariant: the protocol sees one link, whose messages stay in
 * order across moves. Home loop only.
 */
final class MigratingLink implements Link<Message>, Link.Handler<Message> {
  /** A loop with its connector. */
  record Loop(Timers timers, Connector<Message> connector) {}

  private final Loop home;
  private final Deque<Loop> spareLoops;
  private final LinkLoad load;
  private final Link.Handler<Message> handler;
  private final List<Message> sentDuringMove = new ArrayList<>();

  /** Null until it is open. */
  private Link<Message> link;

  /** Null at home. */
  private Loop borrowed;

  private boolean moving;
  private boolean closed;

  /**
   * @param spareLoops shared by the home loop's links, of which each other loop so carries at most
   *     one. With many busy volumes, more would only add hops
   */
  MigratingLink(Loop home, Deque<Loop> spareLoops, LinkLoad load, Link.Handler<Message> handler) {
    this.home = home;
    this.spareLoops = spareLoops;
    this.load = load;
    this.handler = handler;
  }

  @Override
  public void send(Message message) {
    if (closed) {
      message.discard();
      return;
    }
    load.sent(message);
    if (moving) {
      sentDuringMove.add(message);
      return;
    }
    link.send(message);
    if (borrowed == null && load.isHeavy() && !spareLoops.isEmpty()) {
      Loop target = spareLoops.remove();
      borrowed = target;
      moving = true;
      link.detach(detached -> leave(detached, target));
    } else if (borrowed != null && load.isLight()) {
      moving = true;
      link.detach(this::returnHome);
    }
  }

  private void leave(Optional<Link<Message>> detached, Loop target) {
    if (detached.isEmpty()) {
      releaseLoop();
      stay();
      return;
    }
    CrossLoopLink relay = new CrossLoopLink(target.timers, home.timers, this);
    target.timers.after(0, () -> target.connector.adopt(detached.get(), relay));
  }

  private void returnHome(Optional<Link<Message>> detached) {
    if (detached.isEmpty()) {
      stay();
      return;
    }
    releaseLoop();
    home.connector.adopt(detached.get(), this);
  }

  private void stay() {
    load.postpone();
    resume();
  }

  private void resume() {
    moving = false;
    sentDuringMove.forEach(link::send);
    sentDuringMove.clear();
    if (closed) {
      link.close();
    }
  }

  private void releaseLoop() {
    if (borrowed != null) {
      spareLoops.addFirst(borrowed);
      borrowed = null;
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      releaseLoop();
      if (!moving) {
        link.close();
      }
    }
  }

  @Override
  public void opened(Link<Message> next) {
    link = next;
    if (moving) {
      resume();
    } else {
      handler.opened(this);
    }
  }

  @Override
  public void received(Link<Message> from, Message message) {
    if (closed) {
      message.discard();
    } else {
      load.received(message);
      handler.received(this, message);
    }
  }

  @Override
  public void closed(Link<Message> ended, String reason) {
    sentDuringMove.forEach(Message::discard);
    sentDuringMove.clear();
    releaseLoop();
    if (!closed) {
      closed = true;
      handler.closed(link == null ? null : this, reason);
    }
  }
}
