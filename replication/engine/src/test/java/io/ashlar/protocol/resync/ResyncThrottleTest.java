package io.ashlar.protocol.resync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.Blocks;
import org.junit.jupiter.api.Test;

/** A resync on a disk that moves 400 extents a second, beside users whom it may hold up. */
final class ResyncThrottleTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long DISK_EXTENTS_PER_SECOND = 400;

  private long now = SECOND;

  /**
   * Lets it run for some seconds, one user's request a millisecond.
   *
   * @param disturbed how long a request takes while something is moved; 0: there are no users
   * @return extents moved in the last second
   */
  private long run(ResyncThrottle pace, int seconds, long disturbed) {
    long end = now + seconds * SECOND;
    long moved = 0;
    while (now < end) {
      int part = pace.nextPart(now);
      long partEnd = now + part * SECOND / DISK_EXTENTS_PER_SECOND;
      if (part > 0) {
        pace.partBegins(part, now);
        moved += now >= end - SECOND ? part : 0;
      }
      do {
        now += MILLI;
        if (disturbed > 0) {
          pace.recordLatency(part > 0 ? disturbed : MILLI);
        }
      } while (now < partEnd);
      if (part > 0) {
        pace.partEnds(part * Blocks.EXTENT_BYTES, now);
      }
    }
    return moved;
  }

  @Test
  void withoutUsersItGoesAtFullSpeed() {
    assertThat(run(new ResyncThrottle(0), 5, 0)).isBetween(350L, 450L);
  }

  @Test
  void usersWhoAreNotHeldUpCostItLittle() {
    assertThat(run(new ResyncThrottle(0), 20, MILLI)).isBetween(300L, 450L);
  }

  @Test
  void itSlowsDownUntilUsersWaitHardlyLonger() {
    long moved = run(new ResyncThrottle(0), 30, 5 * MILLI);
    // One of eight requests takes five times as long: half as long again on average.
    assertThat(moved).isBetween(25L, 90L);
  }

  @Test
  void itNeverStops() {
    assertThat(run(new ResyncThrottle(0), 30, 1_000 * MILLI)).isBetween(25L, 45L);
  }

  @Test
  void theLastReplicaIsCopiedAtFullSpeedBesideUsers() {
    ResyncThrottle pace = new ResyncThrottle(0);
    run(pace, 30, 1_000 * MILLI);
    pace.setUrgent(true);
    assertThat(run(pace, 5, 1_000 * MILLI)).isGreaterThan(250);
  }

  @Test
  void itBecomesFasterWhenUsersAreGone() {
    ResyncThrottle pace = new ResyncThrottle(0);
    run(pace, 20, 5 * MILLI);
    assertThat(run(pace, 5, 0)).isGreaterThan(350);
  }

  @Test
  void itKeepsToItsCeiling() {
    assertThat(run(new ResyncThrottle(100), 5, 0)).isBetween(80L, 110L);
    assertThat(run(new ResyncThrottle(100), 20, MILLI)).isBetween(80L, 110L);
  }

  private int partAfter(ResyncThrottle pace, long partNanos) {
    int part = pace.nextPart(now);
    pace.partBegins(part, now);
    now += partNanos;
    pace.partEnds(part * Blocks.EXTENT_BYTES, now);
    now += partNanos / 10;
    return pace.nextPart(now);
  }

  @Test
  void partsGrowOnlyWhileTheyAreQuickAndNoClientWaits() {
    ResyncThrottle pace = new ResyncThrottle(0);
    assertThat(partAfter(pace, 100 * MILLI)).isEqualTo(256);
    assertThat(partAfter(pace, 100 * MILLI)).isEqualTo(512);
    assertThat(partAfter(pace, 300 * MILLI)).isEqualTo(512);
    assertThat(partAfter(pace, SECOND)).isEqualTo(128);
    assertThat(partAfter(pace, 100 * MILLI)).isEqualTo(256);
    pace.recordLatency(MILLI);
    assertThat(partAfter(pace, 100 * MILLI)).isEqualTo(128);
  }
}
