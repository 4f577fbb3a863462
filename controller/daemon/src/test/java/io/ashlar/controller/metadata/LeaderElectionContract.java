package io.ashlar.controller.metadata;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.metadata.LeaderElection.Candidacy;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What every election among several controllers must do. */
public abstract class LeaderElectionContract {
  protected abstract LeaderElection election(String name);

  /** Ends the store's servers at once. */
  protected abstract void kill() throws Exception;

  /** Starts them again and waits until they serve. */
  protected abstract void restart() throws Exception;

  /** Counts who leads, all together. */
  private static final class Leader implements LeaderElection.Candidate {
    private final AtomicInteger leaders;
    private volatile boolean leads;

    Leader(AtomicInteger leaders) {
      this.leaders = leaders;
    }

    @Override
    public void elected() {
      assertThat(leaders.incrementAndGet()).as("leaders at a time").isEqualTo(1);
      leads = true;
    }

    @Override
    public void deposed() {
      leads = false;
      leaders.decrementAndGet();
    }
  }

  private Candidacy stand(String name, Leader leader) {
    return election(name).stand(leader);
  }

  @Test
  void oneLeadsAndWhenItEndsTheOtherDoes() throws Exception {
    AtomicInteger leaders = new AtomicInteger();
    Leader first = new Leader(leaders);
    Leader second = new Leader(leaders);
    Candidacy candidacy = stand("first", first);
    await(() -> first.leads);
    try (Candidacy other = stand("second", second)) {
      assertThat(other).isNotNull();
      Thread.sleep(3_000);
      assertThat(second.leads).isFalse();
      candidacy.close();
      await(() -> second.leads);
      assertThat(first.leads).isFalse();
    }
    assertThat(leaders).hasValue(0);
  }

  @Test
  void whoCannotRenewStopsLeadingAndLeadsAgainLater() throws Exception {
    AtomicInteger leaders = new AtomicInteger();
    Leader only = new Leader(leaders);
    try (Candidacy candidacy = stand("only", only)) {
      assertThat(candidacy).isNotNull();
      await(() -> only.leads);
      kill();
      await(() -> !only.leads);
      restart();
      await(() -> only.leads);
    }
  }
}
