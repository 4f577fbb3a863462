package io.ashlar.protocol.machine;

import static io.ashlar.model.Invariants.check;

import io.ashlar.block.BlockRun;
import io.ashlar.env.Link;
import io.ashlar.model.CloneLink;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.protocol.QueueTimer;
import io.ashlar.protocol.ReplicaEffects;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.protocol.ResyncBudget;
import io.ashlar.protocol.StopNotice;
import io.ashlar.protocol.Timing;
import io.ashlar.protocol.replica.BlockIo;
import io.ashlar.protocol.replica.EpochGuard;
import io.ashlar.protocol.replica.LeaseGrantor;
import io.ashlar.protocol.replica.MetaWriter;
import io.ashlar.protocol.replica.ReplicaStatus;
import io.ashlar.protocol.replica.ResyncSource;
import io.ashlar.protocol.replica.ResyncTarget;
import io.ashlar.protocol.replica.RunMarker;
import io.ashlar.protocol.replica.SessionTable;
import io.ashlar.store.ReplicaStore;
import io.ashlar.wire.Comparison;
import io.ashlar.wire.FlushNotice;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Ordered;
import io.ashlar.wire.Message.Refused;
import io.ashlar.wire.Message.Release;
import io.ashlar.wire.Message.Renew;
import io.ashlar.wire.Message.Seal;
import io.ashlar.wire.Probe;
import io.ashlar.wire.Reserve;
import io.ashlar.wire.Sweep;
import io.ashlar.wire.SyncProbe;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One replica of a volume: the backup in primary-backup replication. This class wires the
 * components and dispatches requests. No request reaches the store unless {@link EpochGuard} admits
 * its epoch (I2). Loop thread only.
 */
public final class ReplicaMachine {
  private final ReplicaEffects effects;
  private final MetaWriter metaWriter;
  private final ReplicaStatus status;
  private final BlockIo blockIo;
  private final RunMarker marker;
  private final SessionTable sessions;
  private final LeaseGrantor lease;
  private final ResyncTarget resync;
  private final ResyncSource source;
  private final EpochGuard epochs;

  /**
   * @param startId random per process start, so that coordinators detect a restart
   * @param host identifies this boot of the host; if unchanged, there was no power loss
   * @param budget shared by all replicas of the node
   */
  public ReplicaMachine(
      long cluster,
      ReplicaStore store,
      ReplicaEffects effects,
      Timing timing,
      long startId,
      String host,
      ResyncBudget budget) {
    ResyncBudget.Ticket ticket = budget.newTicket();
    this.effects = effects;
    this.metaWriter = new MetaWriter(store);
    this.status = new ReplicaStatus(cluster, startId, host, store, metaWriter);
    this.blockIo = new BlockIo(store, metaWriter, timing, new QueueTimer(store, effects::nanos));
    this.marker = new RunMarker(status, store, metaWriter, blockIo, effects);
    this.sessions = new SessionTable(status, store);
    this.lease = new LeaseGrantor(status, store, blockIo);
    this.resync = new ResyncTarget(status, store, metaWriter, blockIo, effects, ticket);
    this.source = new ResyncSource(status, store, blockIo);
    this.epochs =
        new EpochGuard(status, store, metaWriter, blockIo, lease, sessions, resync, effects);
  }

  /**
   * Must be called first. Detects a power loss, and starts waiting out any lease that the previous
   * process may have granted.
   */
  public void start(long now) {
    lease.assumeGranted(now);
    marker.recover();
  }

  public ReplicaMeta meta() {
    return status.meta();
  }

  /** Whether no coordinator holds a lease on this replica. */
  public boolean leaseExpired(long now) {
    return !lease.blocks(Optional.empty(), now);
  }

  public boolean clean() {
    return status.clean();
  }

  public boolean whole() {
    return status.complete();
  }

  public int promise() {
    return status.promise();
  }

  /** The version up to which this replica has synced every write. */
  public long durableVersion() {
    return blockIo.durableVersion();
  }

  /** The highest version that this replica was told to be applied at all in-sync members. */
  public long watermark() {
    return blockIo.watermark();
  }

  /** The highest version that this replica was told to be synced at all in-sync members. */
  public long flushedVersion() {
    return blockIo.flushedVersion();
  }

  /** Runs the periodic sync when it is due. */
  public void tick(long now) {
    blockIo.syncIfStale(now);
    resync.tick();
  }

  /** Persists a larger volume size; a smaller one is ignored. */
  public void resize(long sizeBytes, ReplicaStore.Callback done) {
    metaWriter.resize(sizeBytes, done);
  }

  /**
   * Applies blocks from a clone's source unless newer ones exist. Takes ownership of the run.
   *
   * @param done receives GONE if the clone is already independent of its source
   */
  public void fill(BlockRun run, ReplicaStore.Callback done) {
    blockIo.fill(run, done);
  }

  /** Records that a linked clone copies its source from now on. */
  public void flatten() {
    metaWriter.change(
        old -> old.withSource(old.source().map(it -> it.withLink(CloneLink.FLATTENING))), () -> {});
  }

  /** Detaches a clone from its source, once all copied blocks are durable. */
  public void filled(Runnable done) {
    metaWriter.change(old -> old.withSource(Optional.empty()), done);
  }

  /** False until the outcome of {@link #start} is durable. */
  public boolean ready() {
    return status.ready();
  }

  // ---- connections

  /**
   * Handles a connection's handshake. Pass later messages to {@link #received} with the returned
   * session. Empty if the connection was refused and closed.
   */
  public Optional<ReplicaSession> accept(Link<Message> link, Message first) {
    return sessions.accept(link, first);
  }

  /** Precedes {@link #shutDown} in a graceful exit, so that no coordinator waits for a timeout. */
  public void announceStop() {
    sessions.sendToCoordinators(StopNotice.MESSAGE);
  }

  /** Closes all connections, because the process is exiting or the replica is being deleted. */
  public void shutDown(String reason) {
    effects.log(meta().volume(), "event=replica_closed reason=\"" + reason + "\"");
    sessions.endAll();
    resync.abort();
  }

  /**
   * Follows {@link #shutDown} in a graceful exit: syncs and records that, so the replica stays
   * clean across a reboot.
   *
   * @param done always runs, unless the disk hangs
   */
  public void park(Runnable done) {
    marker.park(done);
  }

  /**
   * A disk with a shard of this replica was lost. Peers learn of it when they reconnect; their
   * pending requests get no response.
   */
  public void partLost() {
    effects.log(meta().volume(), String.format("event=part_lost replica=%x", meta().replica()));
    sessions.endAll();
    resync.abort();
  }

  /** The connection has closed. */
  public void closed(ReplicaSession session) {
    sessions.closed(session);
  }

  /** Handles a message on an accepted connection, and takes ownership of it. */
  public void received(ReplicaSession session, Message message, long now) {
    if (session.ended()) {
      message.discard();
      return;
    }
    switch (message) {
      case Seal seal -> epochs.seal(seal, now, session::send);
      case Probe probe -> session.done(probe.request(), Message.Outcome.OK, status.stalledNanos());
      case SyncProbe probe -> blockIo.reportSyncCost(session, probe);
      case FlushNotice notice -> noticed(session, notice);
      case Sweep.Request request -> {
        if (epochs.admit(session, request, request.epoch())) {
          dispatch(session, request);
        }
      }
      case Reserve reserve -> {
        if (epochs.admit(session, reserve, reserve.epoch())) {
          session.grantFromReserve(reserve);
        }
      }
      case Comparison.Compare compare -> {
        if (epochs.admit(session, compare, compare.epoch())) {
          source.compare(session, compare);
        }
      }
      case Ordered request -> {
        if (epochs.admit(session, request)) {
          dispatch(session, request, now);
          resync.streamAdvanced();
        } else {
          message.discard();
        }
      }
      default -> {
        message.discard();
        session.send(new Refused(message.request(), "unexpected message type for a replica"));
        session.endAndClose();
        sessions.closed(session);
      }
    }
  }

  private void noticed(ReplicaSession session, FlushNotice notice) {
    if (notice.epoch() == status.promise()) {
      blockIo.noteFlushed(notice.version());
    }
    // A promise that follows is stored behind it, so no write finds the old size.
    metaWriter.resize(notice.sizeBytes(), _ -> {});
    session.done(notice.request(), Message.Outcome.OK, blockIo.flushedVersion());
  }

  private void dispatch(ReplicaSession session, Sweep.Request request) {
    switch (request) {
      case Sweep.Begin begin -> resync.begin(session, begin);
      case Sweep.Advance advance -> resync.advance(session, advance);
      case Sweep.ListChanges list -> source.listChanges(session, list);
      case Sweep.Describe describe -> source.describe(session, describe);

      case Sweep.Locate locate -> source.locate(session, locate);
    }
  }

  private void dispatch(ReplicaSession session, Ordered request, long now) {
    switch (request) {
      case Renew renew -> lease.renew(session, renew, now);
      case Release release -> {
        lease.clear();
        marker.release(session, release);
      }
      case Message.Write write -> blockIo.write(session, write, status.isTrusted());
      case Message.WriteRange range -> blockIo.writeRange(session, range);
      case Message.Read read -> blockIo.read(session, read);
      case Message.KeepSnapshots keep ->
          blockIo.keepSnapshots(
              session,
              new Message.KeepSnapshots(
                  keep.request(),
                  keep.epoch(),
                  keep.watermark(),
                  effects.snapshotsToKeep(meta().volume(), keep.snapshots())));
      case Message.Sync sync -> blockIo.sync(session, sync, status.isTrusted());
      case Message.PrepareJoin prepare -> resync.prepareJoin(session, prepare);
      case Message.FinishJoin finish -> resync.finishJoin(session, finish);
      case Message.MarkClean mark -> marker.markClean(session, mark);
    }
  }

  /**
   * Fences the current coordinator for the controller, by promising an epoch that has no holder.
   */
  public void fence(Seal seal, long now, Consumer<Message> respond) {
    check(seal.holder().isEmpty(), "a fence must not name a holder");
    epochs.seal(seal, now, respond);
  }
}
