package io.ashlar.controller.placement.space;

import io.ashlar.controller.state.PoolState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The copies that have to be abandoned so that a pool keeps its reserve. They are never in sync.
 *
 * @param certain false if the shortage may be an artefact of reports of different ages: while a
 *     copy runs, its pool's free space can fall before its replica's reported size rises
 */
public record Overdraft(List<Claim> victims, boolean certain) {
  /**
   * A returning replica is worth more than a new one, since most of its data is in place. It may
   * use the reserve down to this share of the pool.
   */
  private static final int RETURNING_FLOOR_PERCENT = 2;

  /**
   * @param expendable whether the copy's volume is safe without it; asked only of would-be victims
   */
  public static Overdraft of(Ledger ledger, Account account, Predicate<Claim> expendable) {
    if (!account.isMeasured()) {
      return new Overdraft(List.of(), false);
    }
    PoolState pool = account.pool();
    long floor = ledger.policy().floorBytes(pool);
    long returningFloor = Math.min(floor, pool.totalBytes() / 100 * RETURNING_FLOOR_PERCENT);
    long free = pool.freeBytes();
    for (Claim claim : account.claims()) {
      free -= claim.kind() == Claim.Kind.COPY && claim.measured() ? claim.pendingBytes() : 0;
    }
    long freeAtMost = Math.min(pool.freeBytes(), pool.totalBytes() - account.committedBytes());
    free = Math.min(free, freeAtMost);
    List<Claim> all = new ArrayList<>();
    List<Claim> certain = new ArrayList<>();
    for (Claim claim : cheapestFirst(ledger, account)) {
      long limit = isReturning(claim) ? returningFloor : floor;
      if (free < limit && expendable.test(claim)) {
        all.add(claim);
        if (freeAtMost < limit) {
          certain.add(claim);
        }
        long released =
            claim.measured()
                ? claim.heldBytes() + claim.pendingBytes()
                : ledger.footprint(claim.volume()).atLeastBytes();
        free += released;
        freeAtMost += released;
      }
    }
    return certain.isEmpty() ? new Overdraft(all, false) : new Overdraft(certain, true);
  }

  /** New replicas before returning ones, then the most redundant volume, then the largest copy. */
  private static List<Claim> cheapestFirst(Ledger ledger, Account account) {
    return account.claims().stream()
        .filter(it -> it.kind() == Claim.Kind.COPY && !it.member().inSync())
        .filter(it -> it.volume().exists())
        .filter(it -> isReturning(it) ? needsMoreSpace(it) : it.pendingBytes() + it.heldBytes() > 0)
        .filter(it -> !isReturning(it) || it.measured())
        .filter(it -> Redundancy.of(ledger, it.volume(), Set.of()).inSync() > 0)
        .sorted(
            Comparator.comparing(Overdraft::isReturning)
                .thenComparingInt(it -> -Redundancy.of(ledger, it.volume(), Set.of()).inSync())
                .thenComparingLong(it -> -it.pendingBytes()))
        .toList();
  }

  /**
   * Whether it has to grow by more than the error of its size and its source's: a node announces
   * neither before it has changed by a 64th, or by 1 MiB.
   */
  private static boolean needsMoreSpace(Claim returning) {
    return returning.pendingBytes() > 2 * Math.max(1 << 20, returning.heldBytes() / 64);
  }

  private static boolean isReturning(Claim claim) {
    return claim.member().lastInSync() > 0;
  }
}
