package io.ashlar.protocol;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.ReplicaMeta.Incomplete;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.wire.Message.BeginAttempt;
import io.ashlar.wire.Message.Begun;
import io.ashlar.wire.Message.Digest;
import io.ashlar.wire.Message.Digests;
import io.ashlar.wire.Message.ExtentData;
import io.ashlar.wire.Message.Extents;
import io.ashlar.wire.Message.FinishJoin;
import io.ashlar.wire.Message.ListExtents;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.PrepareJoin;
import io.ashlar.wire.Message.Pull;
import io.ashlar.wire.Message.PullExtent;
import io.ashlar.wire.Message.RaiseExtents;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * A replica's part in a resync, as target (begin, pull, join) and as source (list, digest, serve).
 * The durable {@code incomplete} with its attempt id is what protects a half-copied replica from
 * ever being taken for a whole one. Loop thread only.
 */
final class ReplicaResync {
  private static final int EXTENTS_PER_ANSWER = 4096;

  private final ReplicaMachine machine;
  private final ReplicaStore store;
  private final MetaWriter metaWriter;
  private final ReplicaOrders orders;
  private final ReplicaEffects effects;
  private final ResyncBudget.Ticket ticket;

  private Optional<ResyncMachine> running = Optional.empty();

  ReplicaResync(
      ReplicaMachine machine,
      ReplicaStore store,
      MetaWriter metaWriter,
      ReplicaOrders orders,
      ReplicaEffects effects,
      ResyncBudget.Ticket ticket) {
    this.machine = machine;
    this.store = store;
    this.metaWriter = metaWriter;
    this.orders = orders;
    this.effects = effects;
    this.ticket = ticket;
  }

  /** Stops pulling; what the attempt has done stays covered by {@code incomplete}. */
  void abort(String reason) {
    ticket.release();
    running.ifPresent(pull -> pull.abort(reason));
    running = Optional.empty();
  }

  // ---- target

  void begin(ReplicaSession session, BeginAttempt begin) {
    Optional<Incomplete> before = metaWriter.latest().incomplete();
    if (before.isPresent() && before.get().attempt() > begin.attempt()) {
      session.done(begin.request(), Outcome.REFUSED, 0);
      return;
    }
    ticket.attemptBegins();
    abort("attempt " + begin.attempt() + " begins");
    // What it still lacked of its source it gets from the others, who may have it all by now.
    boolean anew = begin.empty() || metaWriter.latest().source().isPresent();
    long fresh = anew ? Version.NONE : Math.min(begin.lastInSync(), orders.durableVersion());
    long base = before.map(old -> Math.min(old.base(), fresh)).orElse(fresh);
    orders.afterApplied(() -> store(begin, base, () -> begun(session, begin, base)));
  }

  private void store(BeginAttempt begin, long base, Runnable then) {
    metaWriter.change(
        old ->
            old.withIncomplete(Optional.of(new Incomplete(begin.attempt(), base)))
                .withSource(Optional.empty()),
        then);
  }

  /**
   * What a disk took with it of snapshots can only be made anew with the whole copy: the others
   * have to be given up in the order of their making.
   */
  private void begun(ReplicaSession session, BeginAttempt begin, long base) {
    if (!store.fresh().isEmpty() && !begin.snapshots().isEmpty() && base != Version.NONE) {
      store(begin, Version.NONE, () -> begun(session, begin, Version.NONE));
      return;
    }
    List<Snapshot> whole = new ArrayList<>();
    for (Snapshot snapshot : begin.snapshots()) {
      if (snapshot.version() > base || !store.snapshots().contains(snapshot)) {
        break;
      }
      whole.add(snapshot);
    }
    int newest = whole.isEmpty() ? 0 : whole.getLast().number();
    store.keepSnapshots(
        whole,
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

  void pull(ReplicaSession session, Pull pull) {
    if (!attemptIs(pull.attempt())) {
      session.done(pull.request(), Outcome.REFUSED, 0);
      return;
    }
    abort("the next part is asked for");
    if (pull.extents().length == 0) {
      transfer(session, pull); // it only cancels the previous part
    } else {
      ticket.request(demandOf(pull), new WaitingPart(session, pull));
    }
  }

  private ResyncBudget.Demand demandOf(Pull pull) {
    Optional<ResyncHint> hint = ResyncHint.ofRequestId(pull.request());
    int inSync = metaWriter.latest().promise().view().inSync().size();
    return new ResyncBudget.Demand(
        hint.orElseGet(this::estimatedHint), inSync, pull.extents().length, hint.isPresent());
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
    private final Pull pull;

    WaitingPart(ReplicaSession session, Pull pull) {
      this.session = session;
      this.pull = pull;
    }

    /** Under a new epoch both its sources and its rank may be out of date. */
    @Override
    public boolean isStale() {
      return session.ended() || pull.epoch() != machine.promise() || !attemptIs(pull.attempt());
    }

    @Override
    public void start() {
      transfer(session, pull);
    }

    /** Every release retries a part whose refusal names a replica. */
    @Override
    public void defer() {
      session.done(pull.request(), Outcome.REFUSED, machine.meta().replica());
    }
  }

  private void transfer(ReplicaSession session, Pull pull) {
    ResyncMachine next =
        new ResyncMachine(
            machine,
            store,
            orders,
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

  /** One by one, since what lies between them may have no place yet, and need none. */
  void raiseExtents(ReplicaSession session, RaiseExtents raise) {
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
    private final Runnable over = orders.applyStarted();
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
        session.done(raise.request(), ReplicaOrders.outcome(worst), 0);
        over.run();
      }
    }
  }

  /**
   * Every live frame sent before this order has arrived, but may still be on its way into the log:
   * the coordinator forgets a write that all members have, and the target was none of them yet. So
   * what is in hand is applied first, or the sync below would vouch for what it does not cover.
   */
  void prepareJoin(ReplicaSession session, PrepareJoin prepare) {
    if (!attemptIs(prepare.attempt())) {
      session.done(prepare.request(), Outcome.REFUSED, 0);
      return;
    }
    orders.afterApplied(
        () ->
            store.sync(
                result -> {
                  if (result == Result.OK && attemptIs(prepare.attempt())) {
                    vouchFor(session, prepare);
                  } else {
                    session.done(prepare.request(), Outcome.FAILED, 0);
                  }
                }));
  }

  private void vouchFor(ReplicaSession session, PrepareJoin prepare) {
    metaWriter.change(
        old ->
            old.withUnclean(false)
                .withProgress(prepare.drained(), prepare.drained())
                .running(machine.host()),
        () -> {
          machine.joined();
          orders.noteWatermark(prepare.drained());
          orders.noteDurable(prepare.drained());
          session.done(prepare.request(), Outcome.OK, 0);
          ticket.completed();
        });
  }

  void finishJoin(ReplicaSession session, FinishJoin finish) {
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

  // ---- source

  void listExtents(ReplicaSession session, ListExtents list) {
    store.extentsAbove(
        list.aboveVersion(),
        list.fromExtent(),
        EXTENTS_PER_ANSWER,
        (result, found) -> {
          if (result == Result.OK) {
            long[] extents = found.extents();
            long next = extents.length < EXTENTS_PER_ANSWER ? -1 : extents[extents.length - 1] + 1;
            session.send(new Extents(list.request(), extents, next));
          } else {
            session.done(list.request(), Outcome.FAILED, 0);
          }
        });
  }

  /**
   * Digests of what this replica holds once everything that came before the question is applied.
   */
  void digest(ReplicaSession session, Digest digest) {
    orders.afterEarlier(() -> digestFrom(session, digest, 0, new long[digest.extents().length]));
  }

  private void digestFrom(ReplicaSession session, Digest digest, int from, long[] digests) {
    int index = from;
    while (index < digests.length && blocksIn(digest.extents()[index] * EXTENT_BLOCKS) == 0) {
      index++;
    }
    if (index == digests.length) {
      ticket.keepAlive();
      session.send(new Digests(digest.request(), digests));
      return;
    }
    int next = index;
    long first = digest.extents()[index] * EXTENT_BLOCKS;
    store.peek(
        first,
        blocksIn(first),
        (result, run) -> {
          if (result == Result.OK) {
            digests[next] = digestOf(run);
            digestFrom(session, digest, next + 1, digests);
          } else {
            session.done(digest.request(), Outcome.FAILED, 0);
          }
        });
  }

  private static long digestOf(BlockRun run) {
    long hash = 0;
    for (int i = 0; i < run.count(); i++) {
      if (run.kinds()[i] == BlockKind.DATA) {
        hash = mix(hash + i + 1);
        hash = mix(hash ^ run.versions()[i]);
        hash = mix(hash ^ run.crcs()[i]);
      }
    }
    return hash;
  }

  /** Finaliser of SplitMix64: any bit of the input changes about half of the output. */
  private static long mix(long z) {
    long a = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    long b = (a ^ (a >>> 27)) * 0x94D049BB133111EBL;
    return b ^ (b >>> 31);
  }

  /** Serves one extent to a target; a replica that cannot vouch for its content answers no pull. */
  void serveExtent(ReplicaSession session, PullExtent pull, boolean trusted) {
    long first = pull.extent() * EXTENT_BLOCKS;
    int count = blocksIn(first);
    if (!trusted || count == 0 || !orders.hasSnapshot(first)) {
      session.done(pull.request(), Outcome.REFUSED, 0);
      return;
    }
    store.read(
        first,
        count,
        (result, run) -> {
          if (result == Result.OK) {
            sendExtent(session, pull, run);
          } else {
            session.done(pull.request(), Outcome.FAILED, 0);
          }
        });
  }

  /** The version is asked for after the blocks, so that it is at least theirs. */
  private void sendExtent(ReplicaSession session, PullExtent pull, BlockRun run) {
    long extent = Address.block(run.firstBlock()) / EXTENT_BLOCKS;
    store.extentsAbove(
        Version.NONE,
        extent,
        1,
        (result, found) -> {
          if (result != Result.OK) {
            run.release();
            session.done(pull.request(), Outcome.FAILED, 0);
            return;
          }
          boolean known = found.extents().length > 0 && found.extents()[0] == extent;
          long version = known ? found.versions()[0] : Version.NONE;
          session.send(
              new ExtentData(pull.request(), pull.attempt(), machine.startId(), version, run));
        });
  }

  private int blocksIn(long firstBlock) {
    ReplicaMeta meta = metaWriter.latest();
    long end = Blocks.blocksIn(meta.sizeBytes());
    return (int) Math.max(0, Math.min(EXTENT_BLOCKS, end - Address.block(firstBlock)));
  }
}
