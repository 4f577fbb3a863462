package io.ashlar.protocol.snapshot;

import io.ashlar.block.BlockRequest.Status;
import io.ashlar.model.Membership;
import io.ashlar.model.Snapshot;
import io.ashlar.protocol.io.FlushPath;
import io.ashlar.protocol.io.WritePipeline;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.ResponseHandler;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.protocol.state.RecordClient;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Done;
import io.ashlar.wire.Message.KeepSnapshots;
import io.ashlar.wire.Message.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Takes snapshots, one at a time, without pausing writes. A snapshot is a cut at the highest issued
 * version, announced in each member's write stream before any newer write (I16).
 *
 * <pre>
 * ANNOUNCING  until every required member has the cut and all writes up to it
 * FLUSHING    until those are durable
 * RECORDING   until the snapshot is committed to the record
 * </pre>
 *
 * Members keep an uncommitted snapshot until a later coordinator has them drop it. Loop thread
 * only.
 */
public final class SnapshotPath {
  /**
   * Called once. Empty if the coordinator has ended or started a newer snapshot; only the record
   * then shows whether this one exists.
   */
  public interface Callback {
    void done(Optional<Snapshot> taken);
  }

  private enum State {
    IDLE,
    ANNOUNCING,
    FLUSHING,
    RECORDING
  }

  private record SnapshotRequest(int number, Callback done) {}

  /** A revision of the snapshot list, as sent or confirmed on one connection. */
  private record Announcement(long connection, long list) {
    static final Announcement NOTHING = new Announcement(-1, -1);
  }

  private final CoordinatorContext context;
  private final RecordClient record;
  private final WritePipeline writes;
  private final FlushPath flushes;
  private final Deque<SnapshotRequest> waiting = new ArrayDeque<>();
  private final Announcement[] announced = new Announcement[64];
  private final Announcement[] confirmed = new Announcement[64];
  private List<Snapshot> list = List.of();
  private long listNumber;

  /** Cache key of {@link #list}. */
  private Membership listOf;

  private Snapshot listWith;

  private State state = State.IDLE;
  private Snapshot taking;
  private int newest;
  private boolean ended;

  public SnapshotPath(CoordinatorContext context, WritePipeline writes, FlushPath flushes) {
    this.context = context;
    this.record = context.record();
    this.writes = writes;
    this.flushes = flushes;
    Arrays.fill(announced, Announcement.NOTHING);
    Arrays.fill(confirmed, Announcement.NOTHING);
  }

  /**
   * @param number higher than any number requested from any coordinator before, unless this is a
   *     retry
   */
  public void take(int number, Callback done) {
    Optional<Snapshot> committed = record.current() == null ? Optional.empty() : recorded(number);
    if (ended || committed.isPresent()) {
      done.done(committed);
    } else {
      waiting.add(new SnapshotRequest(number, done));
    }
  }

  private Optional<Snapshot> recorded(int number) {
    return record.membership().snapshot(number);
  }

  /** Whether a snapshot was requested and is not committed yet. */
  public boolean isWaiting() {
    return !waiting.isEmpty();
  }

  /** Whether a new snapshot has yet to reach all in-sync members, so that it cannot be copied. */
  public boolean isAnnouncing() {
    return state == State.ANNOUNCING;
  }

  /**
   * The snapshots that every in-sync member has, oldest first. This includes an uncommitted one,
   * whose commit may be waiting for a resync.
   */
  public List<Snapshot> replicated() {
    List<Snapshot> all = new ArrayList<>(record.membership().snapshots());
    if (taking != null && state != State.ANNOUNCING) {
      all.add(taking);
    }
    return all;
  }

  /** The snapshots that members are told to keep, oldest first, committed or not. */
  public List<Snapshot> announced() {
    refreshList();
    return list;
  }

  /** Whether the member has confirmed a list on its current connection. */
  public boolean isConfirmedBy(MemberLink member) {
    return confirmed[member.slot()].connection() == member.connection();
  }

  /**
   * Advances the current snapshot, or starts the next.
   *
   * @param prepareResync takes any resync target out of the stream; false if the snapshot must wait
   * @param serving whether the record may be changed now
   */
  public void pump(BooleanSupplier prepareResync, boolean serving) {
    completeRecorded();
    if (state == State.IDLE && serving && !waiting.isEmpty() && prepareResync.getAsBoolean()) {
      taking = new Snapshot(waiting.peek().number, writes.lastVersion());
      newest = taking.number();
      state = State.ANNOUNCING;
    }
    announceToAll();
    if (state == State.ANNOUNCING && isReplicated()) {
      state = State.FLUSHING;
      flushes.flush(this::flushed);
    }
    if (state == State.RECORDING && serving && !record.busy() && !record.uncertain()) {
      record.compareAndSet(record.membership().withSnapshot(taking), context.now());
    }
  }

  /** Completes the requests that are committed or superseded. */
  private void completeRecorded() {
    if (taking != null && recorded(taking.number()).isPresent()) {
      taking = null;
      state = State.IDLE;
    }
    for (SnapshotRequest wanted : List.copyOf(waiting)) {
      Optional<Snapshot> committed = recorded(wanted.number);
      if (committed.isPresent() || isSuperseded(wanted.number)) {
        waiting.remove(wanted);
        wanted.done.done(committed);
      }
    }
  }

  /**
   * Members identify snapshots by number. A delayed request, perhaps for a snapshot deleted since,
   * must not give an old number new content.
   */
  private boolean isSuperseded(int number) {
    boolean inProgress = taking != null && taking.number() == number;
    List<Snapshot> recorded = record.membership().snapshots();
    int last = recorded.isEmpty() ? newest : Math.max(newest, recorded.getLast().number());
    return !inProgress && number <= last;
  }

  private boolean isReplicated() {
    long required = context.sets().requiredMask();
    for (MemberLink member : context.members().all()) {
      boolean knows =
          confirmed[member.slot()].equals(new Announcement(member.connection(), listNumber));
      if ((required & member.bit()) != 0 && !knows) {
        return false;
      }
    }
    return writes.appliedBy(required, taking.version() + 1);
  }

  private void flushed(Status status) {
    if (status == Status.OK && state == State.FLUSHING) {
      state = State.RECORDING;
    }
  }

  // ---- announcements

  private void announceToAll() {
    for (MemberLink member : context.members().all()) {
      if (writes.isStreaming(member)) {
        announce(member);
      }
    }
  }

  /**
   * Derives the list from the record. It is cached by identity, because this runs for every request
   * and there may be a thousand snapshots.
   */
  @SuppressWarnings("ReferenceEquality")
  private void refreshList() {
    if (record.membership() == listOf && taking == listWith) {
      return;
    }
    listOf = record.membership();
    listWith = taking;
    List<Snapshot> wanted = new ArrayList<>(record.membership().snapshots());
    if (taking != null) {
      wanted.add(taking);
    }
    if (!wanted.equals(list)) {
      list = List.copyOf(wanted);
      listNumber++;
    }
  }

  /** Sends the snapshot list. On a new stream this must precede the first write. */
  public void announce(MemberLink member) {
    refreshList();
    Announcement now = new Announcement(member.connection(), listNumber);
    if (announced[member.slot()].equals(now)) {
      return;
    }
    announced[member.slot()] = now;
    member.send(
        new KeepSnapshots(
            context.members().nextRequest(), context.epoch(), writes.watermark(), list),
        new ResponseHandler() {
          @Override
          public void onResponse(Message response, long at) {
            if (response instanceof Done done && done.outcome() == Outcome.OK) {
              confirmed[member.slot()] = now;
            } else if (response instanceof Done done && done.outcome() == Outcome.REFUSED) {
              member.health().markIncomplete();
            } else if (response instanceof Done) {
              context.monitor().memberFailed(member);
            } else {
              announced[member.slot()] = Announcement.NOTHING;
              context.members().handleRefusal(member, response, at);
            }
          }

          @Override
          public void onDisconnect() {}
        },
        context.now());
  }

  public void failAll() {
    ended = true;
    while (!waiting.isEmpty()) {
      waiting.remove().done.done(Optional.empty());
    }
  }
}
