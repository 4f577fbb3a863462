package io.ashlar.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sim.SimEvents;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The scheduling policy, with modelled resyncs in virtual time. */
final class ResyncBudgetTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int PART = 4;
  private static final long REBUILD = 1_000_000;

  private final SimEvents events = new SimEvents();
  private final List<Resync> completed = new ArrayList<>();
  private ResyncBudget budget;
  private int transferring;
  private int transferringMax;

  /** Requests its first part when time next passes. */
  private final class Resync implements ResyncBudget.Part {
    final ResyncBudget.Ticket ticket = budget.newTicket();
    final int inSync;
    final long extents;
    boolean blocked;
    boolean hangs;
    boolean fails;
    boolean stale;
    long pause = SECOND / 100;
    long moved;
    int deferrals;

    Resync(int inSync, long extents) {
      this.inSync = inSync;
      this.extents = extents;
      events.after(0, this::begin);
    }

    void begin() {
      ticket.attemptBegins();
      request();
    }

    void request() {
      ResyncHint hint = ResyncHint.of(blocked, extents - moved);
      ticket.request(new ResyncBudget.Demand(hint, inSync, PART), this);
    }

    @Override
    public boolean isStale() {
      return stale;
    }

    @Override
    public void start() {
      transferringMax = Math.max(transferringMax, ++transferring);
      if (!hangs) {
        events.after(SECOND / 10, this::ended);
      }
    }

    void ended() {
      transferring--;
      ticket.partEnded();
      if (fails) {
        events.after(SECOND, this::begin);
        return;
      }
      moved += PART;
      if (moved < extents) {
        events.after(pause, this::request);
      } else {
        completed.add(this);
        ticket.completed();
      }
    }

    @Override
    public void defer() {
      deferrals++;
      events.after(pause, this::request);
    }
  }

  private void limits(int slots, long rate) {
    Timing timing = Timing.DEFAULT.withResyncConcurrency(slots).withResyncExtentsPerSecond(rate);
    budget = new ResyncBudget(timing, events::now);
    tick();
  }

  private void tick() {
    budget.tick();
    events.after(SECOND / 5, this::tick);
  }

  private void pass(int seconds) {
    events.runUntil(events.now() + seconds * SECOND);
  }

  private List<Resync> hundred() {
    return IntStream.range(0, 100).mapToObj(_ -> new Resync(2, 100)).toList();
  }

  @Test
  void aHundredResyncsRunFourAtATimeEvenWithBlockedWrites() {
    limits(4, 0);
    List<Resync> all = hundred();
    all.forEach(resync -> resync.blocked = true);
    pass(2);
    assertThat(all).filteredOn(resync -> resync.moved > 0).hasSize(4);
    assertThat(budget.queued()).isEqualTo(96);
    pass(100);
    assertThat(completed).hasSize(100);
    assertThat(transferringMax).isEqualTo(4);
    assertThat(budget.active()).isZero();
  }

  @Test
  void zeroMeansNoLimit() {
    limits(0, 0);
    hundred();
    pass(1);
    assertThat(transferringMax).isEqualTo(100);
  }

  @Test
  void theRateIsSharedAndNotSavedUp() {
    limits(4, 4);
    pass(1000);
    List<Resync> all = hundred();
    pass(100);
    assertThat(all.stream().mapToLong(resync -> resync.moved).sum()).isBetween(396L, 408L);
  }

  @Test
  void orderIsBlockedThenCatchUpsThenRedundancyThenSize() {
    limits(1, 0);
    Resync rebuild = new Resync(2, 5000);
    Resync exposedRebuild = new Resync(1, 9000);
    Resync catchUp = new Resync(2, 400);
    Resync smallCatchUp = new Resync(2, 40);
    Resync exposedCatchUp = new Resync(1, 800);
    Resync blocked = new Resync(3, 9000);
    blocked.blocked = true;
    pass(1000);
    assertThat(completed)
        .containsExactly(blocked, exposedCatchUp, smallCatchUp, catchUp, exposedRebuild, rebuild);
  }

  @Test
  void theMostUrgentResyncGetsTheRateThoughItsCoordinatorPacesIt() {
    limits(4, 4);
    Resync other = new Resync(2, REBUILD);
    Resync urgent = new Resync(1, REBUILD);
    urgent.pause = SECOND * 95 / 100;
    pass(300);
    assertThat(urgent.moved).isGreaterThan(4 * other.moved);
  }

  @Test
  void aHungTransferLosesItsSlotAndNeverDelaysBlockedWrites() {
    limits(1, 0);
    new Resync(1, 8).hangs = true;
    Resync next = new Resync(2, 8);
    Resync blocked = new Resync(2, 8);
    blocked.blocked = true;
    pass(1);
    assertThat(completed).containsExactly(blocked);
    pass(31);
    assertThat(completed).containsExactly(blocked, next);
  }

  @Test
  void aResyncWhoseCoordinatorIsSilentLosesItsSlot() {
    limits(1, 0);
    new Resync(1, 8).pause = 1000 * SECOND;
    Resync next = new Resync(2, 8);
    pass(3);
    assertThat(completed).containsExactly(next);
  }

  @Test
  void aResyncThatKeepsFailingYieldsAndIsRetried() {
    limits(1, 0);
    Resync failing = new Resync(1, 8);
    failing.fails = true;
    Resync rebuild = new Resync(2, REBUILD);
    pass(60);
    assertThat(rebuild.moved).isGreaterThan(1000);
    failing.fails = false;
    pass(60);
    assertThat(completed).containsExactly(failing);
  }

  @Test
  void aStalePartIsDeferredAndNeverStarted() {
    limits(1, 0);
    Resync stale = new Resync(1, 8);
    stale.stale = true;
    pass(1);
    assertThat(stale.deferrals).isPositive();
    assertThat(transferringMax).isZero();
  }
}
