package io.ashlar.model;

import static io.ashlar.model.Invariants.check;

/**
 * A snapshot of a volume is a version: it holds, of every block, what had the highest version up to
 * this one. So replicas need no agreement about a moment to have the same.
 *
 * @param number counts up over the life of the volume and is never used again, so that the order of
 *     numbers is the order in time
 * @param version the highest one that is part of it
 */
public record Snapshot(
    @StoredAs(value = "number", identity = true) int number, @StoredAs("version") long version) {
  public static final int NUMBER_MAX = (1 << 23) - 1;

  public Snapshot {
    check(number > 0 && number <= NUMBER_MAX, "a snapshot has number %s", number);
    check(version >= 0, "snapshot %s has version %s", number, version);
  }
}
