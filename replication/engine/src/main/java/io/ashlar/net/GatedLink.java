package io.ashlar.net;

import io.ashlar.env.Link;
import io.ashlar.model.VolumeId;
import io.ashlar.wire.Message;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Holds an incoming link's first message back until the gate has admitted its peer. A refused link
 * is closed like a broken one, because the message Refused would mean that the replica is lost.
 * Loop thread only.
 */
final class GatedLink implements Link.Handler<Message> {

  /** The connection beneath the link. */
  interface Connection {
    /** Empty without TLS. */
    Optional<String> peer();

    /** Closes it, and tells the handler. */
    void refuse(String reason);
  }

  private final Link.Handler<Message> handler;
  private final ReplicaGate gate;
  private final Executor loop;
  private final Connection connection;

  private Link<Message> link;
  private Optional<ReplicaGate.Visit> visit = Optional.empty();
  private boolean admitted;

  /** Null unless it waits for the gate. It has no payload. */
  private Message held;

  GatedLink(Link.Handler<Message> handler, ReplicaGate gate, Executor loop, Connection connection) {
    this.handler = handler;
    this.gate = gate;
    this.loop = loop;
    this.connection = connection;
  }

  @Override
  public void opened(Link<Message> opened) {
    link = opened;
    handler.opened(opened);
  }

  @Override
  public void received(Link<Message> from, Message message) {
    if (admitted) {
      handler.received(from, message);
    } else if (visit.isPresent()) {
      message.discard();
      held = null;
      connection.refuse("it does not wait for the response to its first message");
    } else {
      held = message;
      visit =
          replicaOf(message)
              .flatMap(volume -> connection.peer().map(peer -> new Visit(volume, peer)));
      if (visit.map(gate::enter).orElse(true)) {
        deliverHeld();
      }
    }
  }

  /** A coordinator checks forwarding nodes itself, and any other first message is refused. */
  private static Optional<VolumeId> replicaOf(Message first) {
    return switch (first) {
      case Message.Hello hello -> Optional.of(hello.volume());
      case Message.PullHello hello -> Optional.of(hello.volume());
      default -> Optional.empty();
    };
  }

  private void deliverHeld() {
    if (held != null) {
      Message first = held;
      held = null;
      admitted = true;
      handler.received(link, first);
    }
  }

  @Override
  public void closed(Link<Message> from, String reason) {
    held = null;
    handler.closed(from, reason);
  }

  /** Also after the handler has closed the link, of which {@link #closed} does not tell. */
  void disconnected() {
    held = null;
    visit.ifPresent(gate::leave);
  }

  private final class Visit implements ReplicaGate.Visit {
    private final VolumeId volume;
    private final String peer;

    Visit(VolumeId volume, String peer) {
      this.volume = volume;
      this.peer = peer;
    }

    @Override
    public VolumeId volume() {
      return volume;
    }

    @Override
    public String peer() {
      return peer;
    }

    @Override
    public void admit() {
      loop.execute(GatedLink.this::deliverHeld);
    }

    @Override
    public void expel() {
      loop.execute(() -> connection.refuse("the node neither stores nor uses the volume"));
    }
  }
}
