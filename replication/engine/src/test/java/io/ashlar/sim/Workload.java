package io.ashlar.sim;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What a run exercises. Each workload owns a range of seeds, so a seed alone repeats a run. */
enum Workload {
  /** All faults, and then the disasters. */
  MIXED(0),
  /** Machines return from images; see {@link SimReversions}. */
  REVERSIONS(41_000_000),
  /** Disks move to new nodes; see {@link SimAdoptions}. */
  ADOPTIONS(45_000_000),
  /** One node has gray failures; see {@link Availability}. */
  AVAILABILITY(50_000_000),
  /** The volume is a clone with snapshots; odd seeds balance disks. */
  CLONES(100_000_000),
  /** The volume starts near the bounds of its counters; see {@link SimAge}. */
  AGED(150_000_000),
  /** A node gets the record only while that names it. */
  WITHHOLDING(200_000_000),
  /** The same, and several nodes use the volume; odd seeds have three loops. */
  MULTI_ATTACH(250_000_000),
  /**
   * A neighbour keeps the disks busy; odd seeds have a clone with snapshots. See {@link
   * SimNeighbour}.
   */
  STANDING(300_000_000),
  /** Nodes have several disks and balance them. */
  BALANCING(500_000_000),
  /** Other volumes compete for a small resync budget. */
  CONTENTION(1_000_000_000),
  /** Nodes have three loops. */
  LOOPS(2_000_000_000),
  /** See {@link Liveness}. */
  LIVENESS(3_000_000_000L),
  /** See {@link FamilyChurn}. */
  FAMILIES(4_000_000_000L),
  /** See {@link Divergence}. */
  DIVERGENCE(5_000_000_000L);

  private final long firstSeed;

  Workload(long firstSeed) {
    this.firstSeed = firstSeed;
  }

  static Workload of(long seed) {
    Workload found = MIXED;
    for (Workload each : values()) {
      if (each.firstSeed <= seed) {
        found = each;
      }
    }
    return found;
  }

  static Optional<Workload> named(String name) {
    return Stream.of(values()).filter(it -> it.toString().equals(name)).findFirst();
  }

  /** The seed of this workload's run of that number. Numbers wrap at the end of its range. */
  long seed(long number) {
    for (Workload next : values()) {
      if (next.firstSeed > firstSeed) {
        return firstSeed + number % (next.firstSeed - firstSeed);
      }
    }
    return firstSeed + number;
  }

  /** Whether it is a scenario of {@link Liveness#run}, without a {@link Nemesis}. */
  boolean isScripted() {
    return compareTo(LIVENESS) >= 0;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
