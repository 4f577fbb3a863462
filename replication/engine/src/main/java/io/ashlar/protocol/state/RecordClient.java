package io.ashlar.protocol.state;

import static io.ashlar.model.Invariants.check;

import io.ashlar.env.RecordStore;
import io.ashlar.model.Membership;
import io.ashlar.model.PeerAdvice;
import io.ashlar.model.VolumeView;
import io.ashlar.protocol.CoordinatorEffects;
import io.ashlar.protocol.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/**
 * A coordinator's cached volume record, and its compare-and-sets with an unknown outcome. Until one
 * is resolved, its in-sync set counts for acknowledgements too (the union rule, I3). At most one
 * operation is in flight.
 *
 * <p>Only one compare-and-set can succeed per revision, so any response with a later revision
 * resolves all that expected an earlier one. Loop thread only.
 */
public final class RecordClient {
  /** The controller prompts a reload every five seconds while its advice matters. */
  private static final long ADVICE_LIFETIME = Duration.ofSeconds(15).toNanos();

  private record Unresolved(long expectedRevision, SortedSet<Long> inSync) {}

  private final CoordinatorEffects effects;
  private final Timing timing;
  private final Runnable changed;

  /** Volatile, because other loops read the volume's size. */
  private volatile VolumeView current;

  private final List<Unresolved> unresolved = new ArrayList<>();
  private boolean busy;

  /** Whether the operation in flight has an entry in {@link #unresolved}. */
  private boolean tracked;

  private boolean uncertain = true;
  private boolean gone;
  private boolean withheld;
  private long retryAt;
  private long uncertainOutcomes;
  private long requestedAt = Long.MIN_VALUE;
  private long respondedAt = Long.MIN_VALUE;
  private long failedAt = Long.MIN_VALUE;

  /**
   * @param changed called after each operation ends
   */
  public RecordClient(CoordinatorEffects effects, Timing timing, Runnable changed) {
    this.effects = effects;
    this.timing = timing;
    this.changed = changed;
  }

  /** The record as last seen; null before the first read. */
  public VolumeView current() {
    return current;
  }

  public Membership membership() {
    return current.membership();
  }

  /** When the operation that returned the cached record began. */
  public long requestedAt() {
    return requestedAt;
  }

  /** When it ended. */
  public long respondedAt() {
    return respondedAt;
  }

  /** When an operation last ended without a response. */
  public long failedAt() {
    return failedAt;
  }

  /** The controller's advice, unless it has expired. */
  public PeerAdvice advice(long now) {
    return requestedAt > now - ADVICE_LIFETIME
        ? current.advice().orElse(PeerAdvice.NONE)
        : PeerAdvice.NONE;
  }

  public boolean busy() {
    return busy;
  }

  /** Whether the cached record may be stale and must be read again. */
  public boolean uncertain() {
    return uncertain;
  }

  /** Whether the metadata store last reported that the volume does not exist. */
  public boolean isGone() {
    return gone;
  }

  /** Whether the record has been withheld, which proves that it does not name this coordinator. */
  public boolean isWithheld() {
    return withheld;
  }

  public boolean hasUnresolved() {
    return !unresolved.isEmpty();
  }

  /** The in-sync sets of compare-and-sets that may have succeeded. */
  public List<SortedSet<Long>> unresolvedSets() {
    return unresolved.isEmpty() ? List.of() : unresolved.stream().map(Unresolved::inSync).toList();
  }

  /** Marks the cached record as possibly stale. */
  public void invalidate() {
    uncertain = true;
  }

  /** Reads the record if that is due. */
  public void readIfUncertain(long now) {
    if (uncertain && !busy && now >= retryAt) {
      busy = true;
      tracked = false;
      effects.readRecord(new Outcome(now));
    }
  }

  /**
   * A change that keeps the in-sync set, epoch and coordinator cannot affect acknowledgements, so
   * it is not tracked as unresolved.
   */
  public void compareAndSet(Membership next, long now) {
    check(!busy && !uncertain, "record is stale or an operation is in flight");
    busy = true;
    boolean matters =
        next.epoch() != membership().epoch()
            || !next.inSync().equals(membership().inSync())
            || !next.coordinator().equals(membership().coordinator());
    tracked = matters;
    if (matters) {
      unresolved.add(new Unresolved(current.revision(), next.inSync()));
    }
    effects.compareAndSet(current.revision(), next, new Outcome(now));
  }

  private final class Outcome implements RecordStore.Callback {
    private final long startedAt;

    Outcome(long startedAt) {
      this.startedAt = startedAt;
    }

    @Override
    public void done(VolumeView view) {
      adopt(view, startedAt, false);
    }

    /** A refusal at the expected revision is a rule violation, not a lost race: back off. */
    @Override
    public void refused(VolumeView view) {
      boolean byRule = current != null && view.revision() == current.revision();
      if (byRule && tracked && !unresolved.isEmpty()) {
        unresolved.removeLast();
      }
      adopt(view, startedAt, byRule);
    }

    @Override
    public void unknown(String reason) {
      busy = false;
      uncertain = true;
      uncertainOutcomes++;
      failedAt = effects.now();
      retryAt = startedAt + timing.storeRetry();
      changed.run();
    }

    @Override
    public void gone() {
      gone = true;
      unknown("volume not found");
    }

    @Override
    public void withheld() {
      withheld = true;
      unknown("the record is withheld");
    }
  }

  /**
   * @param again whether to back off and read the record before the next change
   */
  private void adopt(VolumeView view, long startedAt, boolean again) {
    gone = false;
    busy = false;
    boolean regressed = current != null && isRegressed(view);
    uncertain = again || regressed;
    if (uncertain) {
      retryAt = startedAt + timing.storeRetry();
    }
    if (!regressed) {
      current = view;
      requestedAt = startedAt;
      respondedAt = effects.now();
      unresolved.removeIf(earlier -> earlier.expectedRevision < view.revision());
    }
    changed.run();
  }

  /** Revisions and epochs never decrease, so such a record comes from a restored metadata store. */
  private boolean isRegressed(VolumeView view) {
    return view.revision() < current.revision() || view.membership().epoch() < membership().epoch();
  }

  public long uncertainOutcomes() {
    return uncertainOutcomes;
  }
}
