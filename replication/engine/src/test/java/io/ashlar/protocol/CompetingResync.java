package io.ashlar.protocol;

import io.ashlar.env.Rng;
import io.ashlar.env.Timers;

/** Models other volumes in the simulation: takes a slot at top rank, at random times. */
public final class CompetingResync implements ResyncBudget.Part {
  private static final long SECOND = 1_000_000_000L;

  private final ResyncBudget.Ticket ticket;
  private final Timers timers;
  private final Rng rng;

  public CompetingResync(ResyncBudget budget, Timers timers, Rng rng) {
    this.ticket = budget.newTicket();
    this.timers = timers;
    this.rng = rng;
  }

  public void request() {
    ticket.request(new ResyncBudget.Demand(ResyncHint.of(true, 1), 1, 1), this);
  }

  @Override
  public boolean isStale() {
    return false;
  }

  /** Now and then for so long that a waiting part is deferred. */
  @Override
  public void start() {
    timers.after(rng.nextInt(6) == 0 ? 12 * SECOND : upToThreeSeconds(), this::complete);
  }

  private void complete() {
    ticket.completed();
    defer();
  }

  @Override
  public void defer() {
    timers.after(upToThreeSeconds(), this::request);
  }

  private long upToThreeSeconds() {
    return rng.nextInt(3000) * SECOND / 1000;
  }
}
