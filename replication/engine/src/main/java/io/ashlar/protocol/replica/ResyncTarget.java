package io.ashlar.protocol.replica;

import io.ashlar.model.Blocks;
import io.ashlar.model.ReplicaMeta.Incomplete;
import io.ashlar.protocol.ReplicaEffects;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.protocol.ResyncBudget;
import io.ashlar.protocol.ResyncHint;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.FinishJoin;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.PrepareJoin;
import io.ashlar.wire.Sweep;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * The target's side of a resync: begin, sweep, join. The durable {@code incomplete} marker is set
 * before the first copy and cleared only after the join is recorded, so a partial replica is never
 * trusted (I6). Loop thread only.
 */
public final class ResyncTarget {

  private final ReplicaStatus status;
  private final ReplicaStore store;
  private final MetaWriter metaWriter;
  private final BlockIo blockIo;
  private final ReplicaEffects effects;
  private final ResyncBudget.Ticket ticket;

  /** Null between attempts. */
  private SweepTarget sweep;

  public ResyncTarget(
      ReplicaStatus status,
      ReplicaStore store,
      MetaWriter metaWriter,
      BlockIo blockIo,
      ReplicaEffects effects,
      ResyncBudget.Ticket ticket) {
    this.status = status;
    this.store = store;
    this.metaWriter = metaWriter;
    this.blockIo = blockIo;
    this.effects = effects;
    this.ticket = ticket;
  }

  /** Stops copying. The {@code incomplete} marker stays. */
  public void abort() {
    ticket.release();
    if (sweep != null) {
      sweep.close();
      sweep = null;
    }
  }

  public void tick() {
    if (sweep != null) {
      sweep.tick();
    }
  }

  /** A request of the live stream has arrived. */
  public void streamAdvanced() {
    if (sweep != null) {
      sweep.streamAdvanced();
    }
  }

  public void begin(ReplicaSession session, Sweep.Begin begin) {
    // A duplicate would drop the snapshots that were taken since.
    if (!attemptIs(begin.attempt()) && (sweep == null || sweep.attempt() != begin.attempt())) {
      if (effects.sharesOtherSnapshots(status.meta().volume(), begin.snapshots())) {
        // The volume has lost that snapshot, so this may be the last copy of the clone's data.
        session.done(begin.request(), Outcome.REFUSED, 0);
        return;
      }
      open(session, begin, begin.attempt(), begin.lastInSync())
          .ifPresent(base -> {
            sweep =
                new SweepTarget(
                    new SweepContext(
                        status, store, blockIo, effects, ticket.clock(), begin.attempt()),
                    metaWriter,
                    ticket,
                    session);
            sweep.begin(begin, base, this::freshExtents);
          });
    }
  }

  /** Ends the previous attempt and returns the new one's base version; empty if it is refused. */
  private OptionalLong open(ReplicaSession session, Message begin, long attempt, long lastInSync) {
    Optional<Incomplete> before = metaWriter.latest().incomplete();
    if (before.isPresent() && before.get().attempt() > attempt) {
      session.done(begin.request(), Outcome.REFUSED, 0);
      return OptionalLong.empty();
    }
    ticket.attemptBegins();
    abort();
    long fresh = Math.min(lastInSync, blockIo.durableVersion());
    long base = before.map(old -> Math.min(old.base(), fresh)).orElse(fresh);
    return OptionalLong.of(base);
  }

  public void advance(ReplicaSession session, Sweep.Advance advance) {
    SweepTarget current = sweep;
    Optional<ResyncHint> hint = ResyncHint.ofRequestId(advance.request());
    if (current == null || !current.accepts(advance) || hint.isEmpty()) {
      session.done(advance.request(), Outcome.REFUSED, 0);
    } else {
      int inSync = metaWriter.latest().promise().view().inSync().size();
      ticket.request(
          new ResyncBudget.Demand(hint.get(), inSync, advance.extents()),
          new WaitingPart(
              session,
              advance.request(),
              advance.epoch(),
              advance.attempt(),
              () -> current.startPart(advance)));
    }
  }

  private long[] freshExtents() {
    long extents = Blocks.extentsIn(metaWriter.latest().sizeBytes());
    return store.fresh().stream()
        .filter(range -> Blocks.extentOf(range[0]) < extents)
        .flatMapToLong(range ->
            LongStream.of(
                Blocks.extentOf(range[0]), Math.min(Blocks.extentOf(range[1] - 1), extents - 1)))
        .toArray();
  }

  private final class WaitingPart implements ResyncBudget.Part {
    private final ReplicaSession session;
    private final long request;
    private final int epoch;
    private final long attempt;
    private final Runnable start;

    WaitingPart(ReplicaSession session, long request, int epoch, long attempt, Runnable start) {
      this.session = session;
      this.request = request;
      this.epoch = epoch;
      this.attempt = attempt;
      this.start = start;
    }

    /** Under a new epoch both its sources and its rank may be out of date. */
    @Override
    public boolean isStale() {
      return session.ended() || epoch != status.promise() || !attemptIs(attempt);
    }

    @Override
    public void start() {
      start.run();
    }

    /** The coordinator retries a part whose refusal names a replica. */
    @Override
    public void defer() {
      session.done(request, Outcome.REFUSED, status.meta().replica());
    }
  }

  /**
   * All earlier live writes have arrived, but some may still be in flight in the store: the
   * coordinator did not wait for the target. They must be applied first, or the sync would not
   * cover them.
   */
  public void prepareJoin(ReplicaSession session, PrepareJoin prepare) {
    if (!attemptIs(prepare.attempt())) {
      session.done(prepare.request(), Outcome.REFUSED, 0);
      return;
    }
    blockIo.afterApplied(() ->
        store.sync(result -> {
          if (result == Result.OK && attemptIs(prepare.attempt())) {
            persistPrepared(session, prepare);
          } else {
            session.done(prepare.request(), Outcome.FAILED, 0);
          }
        }));
  }

  private void persistPrepared(ReplicaSession session, PrepareJoin prepare) {
    metaWriter.change(
        old ->
            old.withUnclean(false)
                .withProgress(prepare.drained(), prepare.drained())
                .running(status.host()),
        () -> {
          status.setClean(true);
          blockIo.noteWatermark(prepare.drained());
          blockIo.noteDurable(prepare.drained());
          session.done(prepare.request(), Outcome.OK, 0);
          ticket.completed();
        });
  }

  public void finishJoin(ReplicaSession session, FinishJoin finish) {
    if (!attemptIs(finish.attempt())) {
      session.done(finish.request(), Outcome.OK, 0);
      return;
    }
    metaWriter.change(
        old -> old.withIncomplete(Optional.empty()),
        () -> session.done(finish.request(), Outcome.OK, 0));
  }

  private boolean attemptIs(long attempt) {
    Optional<Incomplete> now = metaWriter.latest().incomplete();
    return now.isPresent() && now.get().attempt() == attempt;
  }
}
