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
  /** Lasts 68 years at one snapshot a second. */
  public static final int NUMBER_MAX = Integer.MAX_VALUE - 1;

  public Snapshot {
    check(isNumber(number), "a snapshot has number %s", number);
    check(version >= 0, "snapshot %s has version %s", number, version);
  }

  /** Whether a snapshot can have this number. The {@link Address} tag 0 is the volume's. */
  public static boolean isNumber(long number) {
    return number > 0 && number <= NUMBER_MAX && Address.tag((int) number) != 0;
  }
}
