package io.ashlar.protocol.replica;

import io.ashlar.env.Link;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.protocol.Allowance;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.store.ReplicaStore;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Hello;
import io.ashlar.wire.Message.PullHello;
import io.ashlar.wire.Message.Refused;
import io.ashlar.wire.Message.Welcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A replica's connections. The handshake checks cluster, replica and incarnation (I15). A
 * coordinator has at most one session, so requests delayed on an old connection are never executed.
 * Loop thread only.
 */
public final class SessionTable {

  private final ReplicaStatus status;
  private final ReplicaStore store;
  private final List<ReplicaSession> sessions = new ArrayList<>();
  private final Allowance allowance = new Allowance();

  public SessionTable(ReplicaStatus status, ReplicaStore store) {
    this.status = status;
    this.store = store;
  }

  /** Empty if the connection was refused and closed. */
  public Optional<ReplicaSession> accept(Link<Message> link, Message first) {
    Optional<String> refusal =
        switch (first) {
          case Hello hello -> mismatch(hello.cluster(), hello.replica(), hello.incarnation());
          case PullHello hello -> mismatch(hello.cluster(), hello.replica(), hello.incarnation());
          default ->
              Optional.of(
                  "expected HELLO as the first message, got " + first.getClass().getSimpleName());
        };
    if (refusal.isEmpty() && !status.ready()) {
      refusal = Optional.of("replica is starting");
    }
    if (refusal.isPresent()) {
      first.discard();
      link.send(new Refused(first.request(), refusal.get()));
      link.close();
      return Optional.empty();
    }
    CoordinatorRef from = first instanceof Hello hello ? hello.from() : null;
    if (from != null) {
      endSessions(older -> older.isOf(from.instance()));
    }
    ReplicaSession session = new ReplicaSession(link, store, from, allowance);
    sessions.add(session);
    session.send(
        new Welcome(
            first.request(),
            status.promise(),
            status.startId(),
            status.clean(),
            status.complete(),
            status.attempt(),
            store.highestVersion(),
            Welcome.DURABLE_WRITES));
    return Optional.of(session);
  }

  private Optional<String> mismatch(long cluster, long replica, long incarnation) {
    ReplicaMeta meta = store.meta();
    if (cluster != status.cluster()) {
      return Optional.of("cluster " + Long.toHexString(cluster) + " is not served here");
    }
    if (replica != meta.replica() || incarnation != meta.incarnation()) {
      return Optional.of(
          String.format(
              "replica %x incarnation %x not found; this node has %x incarnation %x",
              replica, incarnation, meta.replica(), meta.incarnation()));
    }
    return Optional.empty();
  }

  void endSessions(Predicate<ReplicaSession> which) {
    sessions.stream().filter(which).forEach(ReplicaSession::endAndClose);
    sessions.removeIf(ReplicaSession::ended);
  }

  public void sendToCoordinators(Message message) {
    sessions.stream().filter(it -> it.from() != null).forEach(it -> it.send(message));
  }

  public void endAll() {
    sessions.forEach(ReplicaSession::endAndClose);
    sessions.clear();
  }

  public void closed(ReplicaSession session) {
    session.end();
    sessions.remove(session);
  }
}
