package io.ashlar.protocol.replica;

import io.ashlar.model.Blocks;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.ReplicaMeta.Incomplete;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.protocol.ReplicaEffects;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.protocol.ResyncBudget;
import io.ashlar.protocol.ResyncHint;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.BeginAttempt;
import io.ashlar.wire.Message.Begun;
import io.ashlar.wire.Message.FinishJoin;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.PrepareJoin;
import io.ashlar.wire.Message.Pull;
import io.ashlar.wire.Message.RaiseExtents;
import io.ashlar.wire.internal.Sweep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * The target's side of a resync: begin, pull, join. The durable {@code incomplete} marker is set
 * before the first pull and cleared only after the join is recorded, so a partial replica is never
 * trusted (I6). Loop thread only.
 */
public final class ResyncTarget {

  private final ReplicaStatus status;
  private final ReplicaStore store;
  private final MetaWriter metaWriter;
  private final BlockIo blockIo;
  private final ReplicaEffects effects;
  private final ResyncBudget.Ticket ticket;

  private Optional<ExtentPuller> running = Optional.empty();

  /** Null unless the attempt is a sweep, as it is from feature level 4. */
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

  /** Stops pulling. The {@code incomplete} marker stays. */
  public void abort(String reason) {
    ticket.release();
    if (sweep != null) {
      sweep.close();
      sweep = null;
    }
    running.ifPresent(pull -> pull.abort(reason));
    running = Optional.empty();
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
          .ifPresent(
              base -> {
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

  public void begin(ReplicaSession session, BeginAttempt begin) {
    // An unfinished clone is rebuilt from its peers, which may have released the source.
    boolean rebuild = begin.empty() || metaWriter.latest().source().isPresent();
    open(session, begin, begin.attempt(), rebuild ? Version.NONE : begin.lastInSync())
        .ifPresent(
            base ->
                blockIo.afterApplied(() -> store(begin, base, () -> begun(session, begin, base))));
  }

  /** Ends the previous attempt and returns the new one's base version; empty if it is refused. */
  private OptionalLong open(ReplicaSession session, Message begin, long attempt, long lastInSync) {
    Optional<Incomplete> before = metaWriter.latest().incomplete();
    if (before.isPresent() && before.get().attempt() > attempt) {
      session.done(begin.request(), Outcome.REFUSED, 0);
      return OptionalLong.empty();
    }
    ticket.attemptBegins();
    abort("attempt " + attempt + " begins");
    long fresh = Math.min(lastInSync, blockIo.durableVersion());
    long base = before.map(old -> Math.min(old.base(), fresh)).orElse(fresh);
    return OptionalLong.of(base);
  }

  public void advance(ReplicaSession session, Sweep.Advance advance) {
    SweepTarget current = sweep;
    if (current == null || !current.accepts(advance)) {
      session.done(advance.request(), Outcome.REFUSED, 0);
    } else {
      ticket.request(
          demandOf(advance, advance.extents()),
          new WaitingPart(
              session,
              advance.request(),
              advance.epoch(),
              advance.attempt(),
              () -> current.startPart(advance)));
    }
  }

  private void store(BeginAttempt begin, long base, Runnable then) {
    metaWriter.change(
        old ->
            old.withIncomplete(Optional.of(new Incomplete(begin.attempt(), base)))
                .withSource(Optional.empty()),
        then);
  }

  /**
   * Snapshots can only be copied in order, so losing a shard that had any forces a full rebuild.
   */
  private void begun(ReplicaSession session, BeginAttempt begin, long base) {
    if (!store.fresh().isEmpty() && !begin.snapshots().isEmpty() && base != Version.NONE) {
      store(begin, Version.NONE, () -> begun(session, begin, Version.NONE));
      return;
    }
    List<Snapshot> intact = new ArrayList<>();
    for (Snapshot snapshot : begin.snapshots()) {
      if (snapshot.version() > base || !store.snapshots().contains(snapshot)) {
        break;
      }
      intact.add(snapshot);
    }
    int newest = intact.isEmpty() ? 0 : intact.getLast().number();
    store.keepSnapshots(
        intact,
        result -> {
          if (result == Result.OK) {
            session.send(new Begun(begin.request(), base, newest, freshExtents()));
          } else {
            session.done(begin.request(), Outcome.FAILED, 0);
          }
        });
  }

  private long[] freshExtents() {
    long extents = Blocks.extentsIn(metaWriter.latest().sizeBytes());
    return store.fresh().stream()
        .filter(range -> Blocks.extentOf(range[0]) < extents)
        .flatMapToLong(
            range ->
                LongStream.of(
                    Blocks.extentOf(range[0]),
                    Math.min(Blocks.extentOf(range[1] - 1), extents - 1)))
        .toArray();
  }

  public void pull(ReplicaSession session, Pull pull) {
    if (!attemptIs(pull.attempt())) {
      session.done(pull.request(), Outcome.REFUSED, 0);
      return;
    }
    abort("superseded by the next pull");
    if (pull.extents().length == 0) {
      transfer(session, pull); // it only cancels the previous part
    } else {
      ticket.request(
          demandOf(pull, pull.extents().length),
          new WaitingPart(
              session,
              pull.request(),
              pull.epoch(),
              pull.attempt(),
              () -> transfer(session, pull)));
    }
  }

  private ResyncBudget.Demand demandOf(Message part, int extents) {
    Optional<ResyncHint> hint = ResyncHint.ofRequestId(part.request());
    int inSync = metaWriter.latest().promise().view().inSync().size();
    return new ResyncBudget.Demand(
        hint.orElseGet(this::estimatedHint), inSync, extents, hint.isPresent());
  }

  /** Without the coordinator's hint, a replica that keeps its data counts as a catch-up. */
  private ResyncHint estimatedHint() {
    ReplicaMeta meta = metaWriter.latest();
    long extents = Blocks.extentsIn(meta.sizeBytes());
    boolean rebuild = meta.incomplete().orElseThrow().base() == Version.NONE;
    return ResyncHint.of(
        false, rebuild ? extents : Math.min(extents, ResyncHint.CATCH_UP_EXTENTS_MAX));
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

    /** Every release retries a part whose refusal names a replica. */
    @Override
    public void defer() {
      session.done(request, Outcome.REFUSED, status.meta().replica());
    }
  }

  private void transfer(ReplicaSession session, Pull pull) {
    ExtentPuller next =
        new ExtentPuller(
            status,
            store,
            blockIo,
            pull,
            effects,
            (outcome, detail) -> {
              running = Optional.empty();
              session.done(pull.request(), outcome, detail);
              ticket.partEnded();
            });
    running = Optional.of(next);
    next.start();
  }

  /** Raises extents one by one, since the shards between them may be unallocated. */
  public void raiseExtents(ReplicaSession session, RaiseExtents raise) {
    long extents = Blocks.extentsIn(metaWriter.latest().sizeBytes());
    boolean fits = LongStream.of(raise.extents()).allMatch(extent -> extent < extents);
    if (!fits || !attemptIs(raise.attempt())) {
      session.done(raise.request(), Outcome.REFUSED, 0);
      return;
    }
    Raises all = new Raises(session, raise);
    for (long extent : raise.extents()) {
      store.raiseExtents(new long[] {extent}, new long[] {raise.version()}, all::done);
    }
    all.done(Result.OK);
  }

  private final class Raises {
    private final ReplicaSession session;
    private final RaiseExtents raise;
    private final Runnable endApply = blockIo.applyStarted();
    private int left;
    private Result worst = Result.OK;

    Raises(ReplicaSession session, RaiseExtents raise) {
      this.session = session;
      this.raise = raise;
      this.left = raise.extents().length + 1;
    }

    void done(Result result) {
      worst = result == Result.OK ? worst : result;
      if (--left == 0) {
        session.done(raise.request(), BlockIo.outcome(worst), 0);
        endApply.run();
      }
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
    blockIo.afterApplied(
        () ->
            store.sync(
                result -> {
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
