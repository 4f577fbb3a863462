package io.ashlar.protocol.replica;

import io.ashlar.env.Link;
import io.ashlar.protocol.DiskProgress;
import io.ashlar.wire.Message;
import io.ashlar.wire.Probe;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * One connection from a resync target to a source. It fails when it makes no progress. Loop thread
 * only.
 */
final class SourceLink implements Link.Handler<Message> {
  private static final long TIMEOUT_NANOS = 5_000_000_000L;
  private static final long RECONNECT_NANOS = 200_000_000;

  /** The request id of the handshake and of probes. */
  private static final long UNTRACKED = 0;

  private final SweepContext context;
  private final Message.Source source;
  private final Runnable onOpen;
  private final Map<Long, Consumer<Message>> inflight = new LinkedHashMap<>();
  private final DiskProgress disks = new DiskProgress();
  private Link<Message> link;
  private boolean welcomed;
  private boolean failed;
  private long requests;
  private long blockedSince;
  private long reconnectAt;

  SourceLink(SweepContext context, Message.Source source, Runnable onOpen) {
    this.context = context;
    this.source = source;
    this.onOpen = onOpen;
    this.blockedSince = now();
  }

  private long now() {
    return context.clock().nanos();
  }

  long replica() {
    return source.replica();
  }

  boolean isOpen() {
    return welcomed && !failed;
  }

  int load() {
    return inflight.size();
  }

  boolean mayReconnect() {
    return failed && now() >= reconnectAt;
  }

  /**
   * @param request builds the request from its id
   * @param then takes ownership of the response, which is a refusal if the link fails
   */
  void send(LongFunction<Message> request, Consumer<Message> then) {
    if (failed) {
      then.accept(new Message.Refused(UNTRACKED, "disconnected"));
      return;
    }
    blockedSince = inflight.isEmpty() ? now() : blockedSince;
    inflight.put(++requests, then);
    link.send(request.apply(requests));
  }

  void checkProgress() {
    if (failed || (welcomed && inflight.isEmpty())) {
      return;
    }
    if (now() - disks.stalledSince(blockedSince) >= TIMEOUT_NANOS) {
      fail("no progress");
      reconnectAt = now() + TIMEOUT_NANOS; // lets the other sources take its requests
    } else if (welcomed && disks.startProbe(blockedSince, now(), TIMEOUT_NANOS)) {
      link.send(new Probe(UNTRACKED));
    }
  }

  void fail(String reason) {
    if (failed) {
      return;
    }
    failed = true;
    reconnectAt = now() + RECONNECT_NANOS;
    if (link != null) {
      link.close();
    }
    List<Consumer<Message>> lost = List.copyOf(inflight.values());
    inflight.clear();
    lost.forEach(then -> then.accept(new Message.Refused(UNTRACKED, reason)));
  }

  @Override
  public void opened(Link<Message> opened) {
    if (failed) {
      opened.close();
      return;
    }
    link = opened;
    ReplicaStatus status = context.status();
    link.send(
        new Message.PullHello(
            UNTRACKED,
            status.cluster(),
            status.meta().volume(),
            source.replica(),
            source.incarnation(),
            status.promise(),
            context.attempt()));
  }

  @Override
  public void received(Link<Message> from, Message message) {
    Consumer<Message> then = inflight.remove(message.request());
    if (then != null) {
      blockedSince = now();
      then.accept(message);
    } else if (failed || message.request() != UNTRACKED) {
      message.discard();
    } else if (welcomed) {
      disks.reported(message, now());
    } else if (message instanceof Message.Welcome welcome
        && welcome.clean()
        && welcome.whole()
        && welcome.startId() == source.startId()) {
      welcomed = true;
      onOpen.run();
    } else {
      message.discard();
      fail("not trusted");
    }
  }

  @Override
  public void closed(Link<Message> closed, String reason) {
    fail(reason);
  }
}
