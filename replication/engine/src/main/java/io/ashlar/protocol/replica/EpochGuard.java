package io.ashlar.protocol.replica;

import static io.ashlar.model.Invariants.check;

import io.ashlar.block.TailEntry;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.ReplicaMeta.Promise;
import io.ashlar.protocol.ReplicaEffects;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.store.ReplicaStore;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Fenced;
import io.ashlar.wire.Message.Ordered;
import io.ashlar.wire.Message.Pending;
import io.ashlar.wire.Message.Refused;
import io.ashlar.wire.Message.Seal;
import io.ashlar.wire.Message.Sealed;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Epoch fencing, which prevents split brain; comparable to a Paxos acceptor (I2). Loop thread only.
 *
 * <ul>
 *   <li>Only SEAL raises the promise, which is durable before the response.
 *   <li>A request of any other epoch changes nothing and gets FENCED.
 *   <li>Once a higher epoch is requested, the old coordinator can neither write nor renew.
 *   <li>SEALED follows all previously accepted writes, so its tail is complete.
 *   <li>Another coordinator gets no promise during the current lease.
 * </ul>
 */
public final class EpochGuard {

  private final ReplicaStatus status;
  private final ReplicaStore store;
  private final MetaWriter metaWriter;
  private final BlockIo blockIo;
  private final LeaseGrantor lease;
  private final SessionTable sessions;
  private final ResyncTarget resync;
  private final ReplicaEffects effects;

  /** The highest epoch that was requested but is not promised yet; 0 if none. */
  private int pendingEpoch;

  public EpochGuard(
      ReplicaStatus status,
      ReplicaStore store,
      MetaWriter metaWriter,
      BlockIo blockIo,
      LeaseGrantor lease,
      SessionTable sessions,
      ResyncTarget resync,
      ReplicaEffects effects) {
    this.status = status;
    this.store = store;
    this.metaWriter = metaWriter;
    this.blockIo = blockIo;
    this.lease = lease;
    this.sessions = sessions;
    this.resync = resync;
    this.effects = effects;
  }

  /** Responds with FENCED if the request is not admitted. */
  public boolean admit(ReplicaSession session, Ordered request) {
    return admit(session, request, request.epoch());
  }

  public boolean admit(ReplicaSession session, Message request, int epoch) {
    if (epoch == status.promise() && pendingEpoch == 0) {
      return true;
    }
    session.send(new Fenced(request.request(), Math.max(status.promise(), pendingEpoch)));
    return false;
  }

  public void seal(Seal seal, long now, Consumer<Message> respond) {
    Promise promise = store.meta().promise();
    if (seal.view().lineage() != promise.view().lineage()) {
      respond.accept(new Refused(seal.request(), "record lineage does not match the replica's"));
    } else if (seal.epoch() < Math.max(promise.epoch(), pendingEpoch)) {
      respond.accept(new Fenced(seal.request(), Math.max(promise.epoch(), pendingEpoch)));
    } else if (seal.epoch() == promise.epoch()) {
      sealAgain(seal, promise, respond);
    } else if (lease.blocks(seal.holder(), now)) {
      pendingEpoch = seal.epoch();
      respond.accept(new Pending(seal.request(), seal.epoch(), lease.remainingNanos(now)));
    } else {
      persistPromise(seal, respond);
    }
  }

  private void sealAgain(Seal seal, Promise promise, Consumer<Message> respond) {
    if (!instanceOf(seal.holder()).equals(instanceOf(promise.holder()))) {
      respond.accept(new Fenced(seal.request(), promise.epoch()));
    } else {
      blockIo.afterApplied(() -> respondSealed(seal, respond));
    }
  }

  private static Optional<Long> instanceOf(Optional<CoordinatorRef> holder) {
    return holder.map(CoordinatorRef::instance);
  }

  private void persistPromise(Seal seal, Consumer<Message> respond) {
    pendingEpoch = seal.epoch();
    boolean otherInstance =
        !instanceOf(seal.holder()).equals(instanceOf(store.meta().promise().holder()));
    if (otherInstance) {
      resync.abort();
    }
    blockIo.afterApplied(() ->
        metaWriter.change(
            old -> promised(old, seal),
            () -> {
              promiseStored(seal, otherInstance);
              respondSealed(seal, respond);
            }));
  }

  /**
   * Writes may follow if there is a holder, so the running marker is persisted with the promise.
   */
  private ReplicaMeta promised(ReplicaMeta old, Seal seal) {
    if (seal.epoch() < old.promise().epoch()) {
      return old;
    }
    ReplicaMeta next = old.withPromise(new Promise(seal.epoch(), seal.view(), seal.holder()));
    return seal.holder().isPresent() ? next.running(status.host()) : next;
  }

  private void promiseStored(Seal seal, boolean otherInstance) {
    check(
        store.meta().promise().epoch() >= seal.epoch(),
        "epoch %s is promised before it is durable",
        seal.epoch());
    if (pendingEpoch == seal.epoch()) {
      pendingEpoch = 0;
    }
    if (otherInstance) {
      // A dead host never closes its connection, which would keep its space reserved.
      Optional<Long> holder = instanceOf(seal.holder());
      sessions.endSessions(older -> older.hasCredit() && holder.filter(older::isOf).isEmpty());
      lease.clear();
    }
    effects.log(
        status.meta().volume(),
        String.format(
            "event=promised replica=%x epoch=%s in_sync=%s",
            status.meta().replica(), seal.epoch(), seal.view().inSync()));
  }

  /** Requires that all requests accepted under the previous promise are applied. */
  private void respondSealed(Seal seal, Consumer<Message> respond) {
    long watermark = blockIo.watermark();
    if (!seal.wantTail()) {
      respond.accept(sealed(seal, watermark, List.of()));
      return;
    }
    store.above(
        watermark,
        (result, tail) -> {
          if (result == ReplicaStore.Result.OK) {
            respond.accept(sealed(seal, watermark, tail));
          } else {
            respond.accept(new Refused(seal.request(), "the disk of this replica has failed"));
          }
        });
  }

  private Message sealed(Seal seal, long watermark, List<TailEntry> tail) {
    if (status.promise() != seal.epoch()) {
      return new Fenced(seal.request(), status.promise());
    }
    return new Sealed(
        seal.request(),
        seal.epoch(),
        status.startId(),
        status.clean(),
        status.complete(),
        status.attempt(),
        watermark,
        blockIo.durableVersion(),
        store.mappedBlocks(),
        tail);
  }
}
