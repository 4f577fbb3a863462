package io.ashlar.protocol;

import io.ashlar.env.Clock;
import io.ashlar.model.Blocks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Admission control for the resyncs into one node: a number of slots, and one token bucket for the
 * rate. It is enforced at the target, because the coordinators are spread over the cluster.
 *
 * <p>Scheduling is preemptive at the boundaries of parts (one PULL: 32 MiB, or what takes half a
 * second). The slots belong to the resyncs that rank first at that moment; a preempted one stays in
 * the live stream and keeps its progress. Sources serve without a slot and a waiting resync holds
 * nothing on another node, so nodes cannot deadlock. Loop thread only.
 */
public final class ResyncBudget {
  /** The coordinator's timeout for one part. */
  public static final long PULL_NANOS_MAX = 30_000_000_000L;

  private static final long SECOND = 1_000_000_000L;

  /** A part that has waited this long is deferred, well before the coordinator's timeout. */
  private static final long WAIT_NANOS_MAX = 10 * SECOND;

  /** A resync keeps its slot for this long between parts; covers the coordinator's own pacing. */
  private static final long IDLE_NANOS_MAX = 2 * SECOND;

  /** Depth of the token bucket; more than the interval of {@link #tick}. */
  private static final long BURST_NANOS = SECOND / 2;

  /** Tokens that are reserved for a higher-ranked resync while it is between parts. */
  private static final long RESERVE_NANOS = BURST_NANOS / 2;

  private static final long BACKOFF_NANOS_MIN = 30 * SECOND;
  private static final long BACKOFF_NANOS_MAX = 32 * BACKOFF_NANOS_MIN;

  /**
   * A request to transfer one part.
   *
   * @param inSync number of the volume's in-sync replicas
   */
  public record Demand(ResyncHint hint, int inSync, int extents) {}

  /** A waiting part. It is started or deferred at most once. */
  public interface Part {
    /** Whether it may no longer start as it was requested. */
    boolean isStale();

    void start();

    /** Tells the coordinator to request it again. */
    void defer();
  }

  private enum State {
    WAITING,
    TRANSFERRING,
    IDLE
  }

  private final int slots;
  private final long extentsPerSecond;
  private final Clock clock;
  private final List<Ticket> queue = new ArrayList<>();
  private long arrivals;

  /** When the parts started so far are paid for. */
  private long paidUntil = Long.MIN_VALUE;

  public ResyncBudget(Timing timing, Clock clock) {
    this.slots = timing.resyncConcurrency() == 0 ? Integer.MAX_VALUE : timing.resyncConcurrency();
    this.extentsPerSecond = timing.resyncExtentsPerSecond();
    this.clock = clock;
  }

  public static ResyncBudget unlimited() {
    return new ResyncBudget(Timing.DEFAULT.withResyncConcurrency(0), () -> 0);
  }

  /** Resyncs that hold a slot. */
  public int active() {
    return Math.min(slots, queue.size());
  }

  /** Resyncs that wait for a slot. */
  public int queued() {
    return queue.size() - active();
  }

  /** Applies the timeouts and starts what is due; to be called several times a second. */
  public void tick() {
    long now = clock.nanos();
    List.copyOf(queue).forEach(ticket -> ticket.expire(now));
    schedule();
  }

  public Ticket newTicket() {
    return new Ticket();
  }

  /** False sorts first. */
  private static Comparator<Ticket> ranking(long now) {
    return Comparator.comparing((Ticket ticket) -> ticket.backsOff(now))
        .thenComparing(ticket -> !ticket.writesBlocked())
        .thenComparing(ticket -> !ticket.demand.hint.isCatchUp())
        .thenComparingInt(ticket -> ticket.demand.inSync)
        .thenComparingInt(ticket -> ticket.demand.hint.sizeClass())
        .thenComparingLong(ticket -> ticket.arrival);
  }

  /** Reentrant: a part may end while it is being started. */
  private void schedule() {
    long now = clock.nanos();
    for (Optional<Ticket> next = next(now); next.isPresent(); next = next(now)) {
      next.get().start(now);
    }
  }

  private Optional<Ticket> next(long now) {
    queue.sort(ranking(now));
    long reserve = 0;
    for (Ticket ticket : queue.subList(0, active())) {
      if (ticket.state == State.WAITING && !ticket.part.isStale()) {
        boolean due = paidUntil <= now - reserve && transfersAheadOf(ticket) < slots;
        return due ? Optional.of(ticket) : Optional.empty();
      }
      reserve = RESERVE_NANOS;
    }
    return Optional.empty();
  }

  /** Blocked writes do not even wait for the last part of a preempted resync, which may hang. */
  private long transfersAheadOf(Ticket ticket) {
    return queue.stream()
        .filter(other -> other.state == State.TRANSFERRING)
        .filter(other -> other.writesBlocked() || !ticket.writesBlocked())
        .count();
  }

  /** Parts that start out of turn must not build up a debt that stalls all others. */
  private long charge(int extents, long now) {
    if (extentsPerSecond == 0 || paidUntil >= now + WAIT_NANOS_MAX) {
      return 0;
    }
    long nanos = extents * SECOND / extentsPerSecond;
    paidUntil = Math.max(paidUntil, now - BURST_NANOS) + nanos;
    return nanos;
  }

  /** One replica's claim on the budget, over all its resync attempts. */
  public final class Ticket {
    private State state = State.IDLE;
    private long since;
    private long arrival;
    private Demand demand;
    private Part part;

    /** The current attempt has started a part and is not complete. */
    private boolean begun;

    private boolean failedBefore;
    private long failedAt;
    private long backoffNanos;
    private long chargedNanos;

    /** A resync that fails repeatedly ranks last for a while, or it would starve the others. */
    public void attemptBegins() {
      long now = clock.nanos();
      if (begun && !backsOff(now)) {
        backoffNanos =
            failedBefore ? Math.clamp(2 * backoffNanos, BACKOFF_NANOS_MIN, BACKOFF_NANOS_MAX) : 0;
        failedBefore = true;
        failedAt = now;
      }
      begun = false;
      arrival = ++arrivals;
    }

    /** Replaces the previous request. Starts the part within this call if the budget allows. */
    public void request(Demand nextDemand, Part nextPart) {
      release();
      demand = nextDemand;
      part = nextPart;
      transitionTo(State.WAITING, clock.nanos());
      queue.add(this);
      schedule();
    }

    public void partEnded() {
      transitionTo(State.IDLE, clock.nanos());
      schedule();
    }

    /** Ends a part and corrects its charge to the bytes that it really transferred. */
    public void partEnded(long bytes) {
      if (state == State.TRANSFERRING && chargedNanos > 0) {
        paidUntil += bytes * SECOND / (extentsPerSecond * Blocks.EXTENT_BYTES) - chargedNanos;
      }
      partEnded();
    }

    public Clock clock() {
      return clock;
    }

    public void completed() {
      begun = false;
      failedBefore = false;
      backoffNanos = 0;
      release();
      schedule();
    }

    /** Leaves the queue; a waiting part is dropped without a response. */
    public void release() {
      queue.remove(this);
      state = State.IDLE;
      part = null;
    }

    private boolean writesBlocked() {
      return demand.hint.writesBlocked();
    }

    private boolean backsOff(long now) {
      return backoffNanos > 0
          && now - failedAt < (writesBlocked() ? BACKOFF_NANOS_MIN : backoffNanos);
    }

    private void transitionTo(State next, long now) {
      state = next;
      since = now;
    }

    private void start(long now) {
      chargedNanos = charge(demand.extents, now);
      begun = true;
      transitionTo(State.TRANSFERRING, now);
      part.start();
    }

    private void expire(long now) {
      long timeout =
          switch (state) {
            case WAITING -> part.isStale() ? 0 : WAIT_NANOS_MAX;
            case TRANSFERRING -> PULL_NANOS_MAX;
            case IDLE -> IDLE_NANOS_MAX;
          };
      if (now - since < timeout) {
        return;
      }
      if (state != State.WAITING) {
        release();

      } else {
        transitionTo(State.IDLE, now);
        part.defer();
      }
    }
  }
}
