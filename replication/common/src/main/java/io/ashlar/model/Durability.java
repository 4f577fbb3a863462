package io.ashlar.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a volume's record knows of its replicas' past, so that a node that returns from an image is
 * not trusted (I40), and a replica that has more than the served one is not overwritten (I41).
 *
 * @param flushed every in-sync replica has durably reached this version
 * @param reportsFrom an operator has given up the writes of earlier epochs, so reports of them are
 *     void
 * @param departures of the replicas that left the in-sync set and were not examined since; oldest
 *     first
 */
public record Durability(
    @StoredAs("flushed") long flushed,
    @StoredAs("reportsFrom") int reportsFrom,
    @StoredAs("departures") List<Departure> departures) {

  public static final Durability NONE = new Durability(0, 0, List.of());

  /** A replica that is replaced may never return, so the oldest departures are dropped. */
  public static final int DEPARTURES_MAX = 16;

  /**
   * @param ceiling no write above this version was acknowledged while the replica was in sync
   * @param diverged such a write was flushed on it, and is kept until an operator chooses
   */
  public record Departure(
      @StoredAs(value = "incarnation", identity = true) long incarnation,
      @StoredAs("ceiling") long ceiling,
      @StoredAs("diverged") boolean diverged) {

    /**
     * Whether the replica proves that the others went back in time. Only an acknowledged flush
     * does, since a power loss may have cost them any later write. A replica that has had no flush
     * notice cannot tell, so everything that it has synced counts.
     */
    public boolean isExceededBy(ReplicaVersions replica) {
      if (replica.flushed() == ReplicaVersions.NOTHING_FLUSHED) {
        return false;
      }
      long proven = replica.flushed() == Version.NONE ? replica.durable() : replica.flushed();
      if (replica.highest() < proven) {
        return replica.highest() > ceiling;
      }
      return Version.sequence(proven) > 0 && proven > ceiling;
    }
  }

  public Durability {
    departures = List.copyOf(departures);
  }

  /** After an operator has chosen a replica at this epoch, with whatever it has. */
  public static Durability restartedAt(int epoch) {
    return new Durability(0, epoch, List.of());
  }

  /** Only grows. */
  public Durability withFlushed(long version) {
    boolean counts = version > flushed && Version.epoch(version) >= reportsFrom;
    return counts ? new Durability(version, reportsFrom, departures) : this;
  }

  public Optional<Departure> departure(long incarnation) {
    for (Departure each : departures) {
      if (each.incarnation() == incarnation) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  public boolean isDiverged(long incarnation) {
    return departure(incarnation).filter(Departure::diverged).isPresent();
  }

  public Durability withDeparture(long incarnation, long ceiling) {
    List<Departure> next = new ArrayList<>(withoutDeparture(incarnation).departures);
    if (next.size() >= DEPARTURES_MAX) {
      next.remove(next.stream().filter(it -> !it.diverged()).findFirst().orElse(next.getFirst()));
    }
    next.add(new Departure(incarnation, ceiling, false));
    return new Durability(flushed, reportsFrom, next);
  }

  public Durability withDiverged(long incarnation) {
    List<Departure> next = new ArrayList<>(departures);
    next.replaceAll(it ->
        it.incarnation() == incarnation ? new Departure(incarnation, it.ceiling(), true) : it);
    return new Durability(flushed, reportsFrom, next);
  }

  public Durability withoutDeparture(long incarnation) {
    return new Durability(
        flushed,
        reportsFrom,
        departures.stream().filter(it -> it.incarnation() != incarnation).toList());
  }

  /** For a restored record, whose replicas may have rejoined since it was written. */
  public Durability withOnlyDiverged() {
    return new Durability(
        flushed, reportsFrom, departures.stream().filter(Departure::diverged).toList());
  }
}
