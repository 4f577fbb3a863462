package io.ashlar.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.env.Timers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The order that a strand keeps, with two loops that the test steps by hand. */
final class DiskStrandTest {
  private final Loop pool = new Loop();
  private final Loop disk = new Loop();
  private final DiskStrand strand = new DiskStrand(pool, (_, _) -> Optional.empty(), disk, 2);
  private final List<String> events = new ArrayList<>();
  private Loop running = pool;

  private final class Loop implements Timers {
    final Deque<Runnable> ready = new ArrayDeque<>();
    final Deque<Runnable> timers = new ArrayDeque<>();

    @Override
    public void after(long delayNanos, Runnable task) {
      (delayNanos > 0 ? timers : ready).add(task);
    }

    @Override
    public boolean inLoop() {
      return running == this;
    }

    void drain() {
      running = this;
      while (!ready.isEmpty()) {
        ready.remove().run();
      }
      running = pool;
    }
  }

  private Runnable event(String name) {
    return () -> events.add(name + (running == pool ? " on pool" : " on disk"));
  }

  private void offload() {
    strand.noteHeavyRequest();
    strand.noteHeavyRequest();
  }

  private void endPeriod() {
    pool.timers.remove().run();
  }

  @Test
  void aLightLoadNeverLeavesThePoolsLoop() {
    strand.noteHeavyRequest();
    endPeriod();
    strand.noteHeavyRequest();
    strand.post(() -> strand.execute(() -> strand.complete(event("callback"))));
    pool.drain();

    assertThat(events).containsExactly("callback on pool");
    assertThat(disk.ready).isEmpty();
  }

  @Test
  void aHeavyLoadMovesTheStoreUntilAPeriodIsLight() {
    offload();
    strand.post(event("heavy"));
    pool.drain();
    disk.drain();
    endPeriod();
    assertThat(strand.isOffloaded()).isTrue();
    endPeriod();
    strand.post(event("light"));

    assertThat(events).containsExactly("heavy on disk", "light on pool");
    assertThat(pool.timers).as("an idle disk needs no timer").isEmpty();
  }

  @Test
  void aQueryFollowsThePostedCalls() {
    offload();
    strand.post(event("posted"));
    strand.run(event("query"));

    assertThat(events).containsExactly("posted on pool", "query on pool");
  }

  @Test
  void aPostedCallMakesNoCallbackInsideAQuery() {
    offload();
    strand.post(() -> strand.complete(event("callback")));
    strand.run(event("query"));
    pool.drain();

    assertThat(events).containsExactly("query on pool", "callback on pool");
  }

  @Test
  void aCallbackOnThePoolsLoopFollowsThoseOfTheDiskLoop() {
    offload();
    strand.execute(() -> strand.complete(event("first")));
    disk.drain();
    strand.run(() -> strand.complete(event("second")));
    pool.drain();

    assertThat(events).containsExactly("first on pool", "second on pool");
  }

  @Test
  void tasksKeepTheirOrderWhenTheStoreMoves() {
    strand.execute(event("first"));
    offload();
    strand.execute(event("second"));
    disk.drain();
    pool.drain();

    assertThat(events).containsExactly("first on disk", "second on pool");
  }
}
