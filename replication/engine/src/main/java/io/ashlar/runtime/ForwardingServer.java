package io.ashlar.runtime;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.BlockRequest.Status;
import io.ashlar.block.Payload;
import io.ashlar.codec.ForwardCipher;
import io.ashlar.codec.VolumeKey;
import io.ashlar.env.Link;
import io.ashlar.env.RecordStore;
import io.ashlar.env.Timers;
import io.ashlar.model.Membership;
import io.ashlar.model.MultiAttachRules;
import io.ashlar.model.MultiAttachment;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeView;
import io.ashlar.wire.Forwarded;
import io.ashlar.wire.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Serves the requests that other nodes forward to one coordinator. Each connection is a session of
 * the device, and a node's new connection ends its old one. The device drains that session first,
 * so a resent write cannot be overtaken by its earlier copy (I25). Loop thread only.
 */
public final class ForwardingServer {
  private final NodePorts ports;
  private final VolumeCoordinator coordinator;
  private final Optional<VolumeKey> key;
  private final Map<NodeId, Connection> connections = new TreeMap<>();

  /** Requests in flight by node, including those of ended connections. */
  private final Map<NodeId, Integer> inFlight = new TreeMap<>();

  /** Null until the coordinator serves. */
  private BlockDevice device;

  private long sizeBytes;
  private boolean draining;
  private boolean closed;
  private boolean removing;

  ForwardingServer(NodePorts ports, VolumeCoordinator coordinator, Optional<VolumeKey> key) {
    this.ports = ports;
    this.coordinator = coordinator;
    this.key = key;
  }

  /** Any thread. */
  public Timers loop() {
    return ports.timers();
  }

  /** Any thread. The handler belongs to {@link #loop}. */
  public Link.Handler<Message> accept() {
    return new Connection();
  }

  void serve(BlockDevice served, long bytes) {
    device = served;
    sizeBytes = bytes;
    recordChanged();
  }

  /** The in-sync replicas have this size now, so the other nodes' devices may grow. */
  void resized(long bytes) {
    sizeBytes = Math.max(sizeBytes, bytes);
    connections.values().stream().filter(Connection::isAccepted).forEach(Connection::announce);
  }

  void recordChanged() {
    List.copyOf(connections.values()).forEach(Connection::authorize);
    removeRevoked();
  }

  /** Completes the requests in flight and starts no more. The nodes resend those. */
  void drain() {
    draining = true;
  }

  void close() {
    closed = true;
    List.copyOf(connections.values()).forEach(it -> it.end("the coordinator has ended"));
  }

  private VolumeView view() {
    return coordinator.machine().view().orElseThrow();
  }

  /** The controller waits for this to confirm that a node is fenced (I27). */
  private void removeRevoked() {
    VolumeView view = view();
    Membership now = view.membership();
    if (closed || removing || !now.names(coordinator.self().instance())) {
      return;
    }
    Membership next =
        MultiAttachRules.removed(
            now, node -> !inFlight.containsKey(node) && !node.equals(ports.node()));
    if (!next.equals(now)) {
      removing = true;
      ports
          .records()
          .compareAndSet(view.volume(), coordinator.self(), view.revision(), next, new Removal());
    }
  }

  /** Whatever the outcome, the coordinator reads the record again, which repeats the removal. */
  private final class Removal implements RecordStore.Callback {
    @Override
    public void done(VolumeView view) {
      reloadAfter(0);
    }

    @Override
    public void refused(VolumeView view) {
      reloadAfter(ports.timing().tick());
    }

    @Override
    public void unknown(String reason) {
      reloadAfter(ports.timing().storeRetry());
    }

    @Override
    public void gone() {
      reloadAfter(ports.timing().storeRetry());
    }

    private void reloadAfter(long nanos) {
      ports
          .timers()
          .after(
              nanos,
              () -> {
                removing = false;
                coordinator.recordMayHaveChanged();
              });
    }
  }

  private final class Connection implements Link.Handler<Message> {
    private Link<Message> link;
    private Forwarded.Open open;

    /** Null until the connection is accepted. */
    private ForwardCipher cipher;

    private long salt;
    private long session;
    private boolean readOnly;
    private long lastRequest;
    private long inFlightBytes;
    private boolean ended;

    boolean isAccepted() {
      return cipher != null;
    }

    @Override
    public void opened(Link<Message> opened) {
      link = opened;
    }

    @Override
    public void received(Link<Message> from, Message message) {
      switch (message) {
        case Forwarded.Open first when open == null -> open(first);
        case Forwarded.Ping _ when isAccepted() -> announce();
        case Forwarded.Ping _ -> reloadIfBehind();
        case Forwarded.Request request
            when isAccepted() && !draining && request.request() > lastRequest ->
            submit(request);
        default -> message.discard();
      }
    }

    private void open(Forwarded.Open first) {
      open = first;
      if (closed
          || open.cluster() != ports.cluster()
          || open.instance() != coordinator.self().instance()) {
        end("that coordinator is not here");
      } else if (isRevoked()) {
        end("the attachment is revoked");
      } else {
        Connection earlier = connections.put(open.from(), this);
        if (earlier != null) {
          earlier.end("a newer connection replaces this one");
        }
        reloadIfBehind();
        authorize();
      }
    }

    /** Whether the attachment is newer than the coordinator's record. */
    private boolean isAhead() {
      return open.generation() > view().membership().generation();
    }

    private void reloadIfBehind() {
      if (isAhead()) {
        coordinator.recordMayHaveChanged();
      }
    }

    private boolean isRevoked() {
      return !isAhead() && view().membership().generationOf(open.from()) != open.generation();
    }

    void authorize() {
      if (isRevoked()) {
        end("the attachment is revoked");
      } else if (!isAccepted() && !isAhead() && device != null) {
        readOnly =
            view()
                .membership()
                .multiAttachment(open.from())
                .map(MultiAttachment::readOnly)
                .orElse(true);
        session = device.openSession();
        salt = ports.rng().nextLong();
        cipher = new ForwardCipher(key, open.salt(), salt, ports.pool());
        announce();
      }
    }

    void announce() {
      link.send(new Forwarded.Serving(0, sizeBytes, salt));
    }

    private void submit(Forwarded.Request request) {
      lastRequest = request.request();
      Kind kind = request.kind();
      inFlightBytes += ForwardingClient.cost(kind, request.lengthBytes());
      if (inFlightBytes > ForwardingClient.WINDOW_BYTES) {
        request.discard();
        end("too many requests are in flight");
      } else if (request.offsetBytes() > view().sizeBytes() - request.lengthBytes()) {
        // The node knows of an expansion first. It resends the request.
        request.discard();
        coordinator.recordMayHaveChanged();
        end("the coordinator has yet to learn the volume's size");
      } else if (readOnly && kind != Kind.READ && kind != Kind.FLUSH) {
        request.discard();
        respond(request, Status.INVALID, null);
      } else if (kind != Kind.WRITE) {
        start(request, null);
      } else {
        cipher
            .decrypt(lastRequest, request.offsetBytes(), request.lengthBytes(), request.payload())
            .ifPresentOrElse(
                data -> start(request, data), () -> end("the data of a write is not authentic"));
      }
    }

    private void start(Forwarded.Request request, Payload payload) {
      inFlight.merge(open.from(), 1, Integer::sum);
      device.submit(
          session,
          new BlockRequest(
              request.kind(),
              request.offsetBytes(),
              request.lengthBytes(),
              request.fua(),
              payload,
              (status, data) -> completed(request, status, data)));
    }

    private void completed(Forwarded.Request request, Status status, Payload data) {
      // SHUT_DOWN precedes the end of the connection, after which the node resends the request.
      if (!ended && status != Status.SHUT_DOWN) {
        respond(
            request,
            status,
            data == null ? null : cipher.encrypt(request.request(), request.offsetBytes(), data));
      } else if (data != null) {
        data.release();
      }
      if (inFlight.merge(open.from(), -1, Integer::sum) == 0) {
        inFlight.remove(open.from());
        if (ended) {
          removeRevoked();
        }
      }
    }

    private void respond(Forwarded.Request request, Status status, Payload data) {
      inFlightBytes -= ForwardingClient.cost(request.kind(), request.lengthBytes());
      link.send(new Forwarded.Response(request.request(), status, data));
    }

    void end(String reason) {
      if (!ended) {
        link.send(new Forwarded.Ended(0, reason));
        link.close();
        closed(link, reason);
      }
    }

    @Override
    public void closed(Link<Message> from, String reason) {
      ended = true;
      if (open != null) {
        connections.remove(open.from(), this);
      }
      if (isAccepted()) {
        device.endSession(session);
      }
    }
  }
}
