package io.ashlar.node.csi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class StagingSlotsTest {

  @Test
  void aStageWaitsUntilAnotherEndsOrHasTakenTooLong() throws Exception {
    BlockingQueue<Runnable> expiries = new LinkedBlockingQueue<>();
    StagingSlots slots = new StagingSlots(2, expiries::add);
    Semaphore finish = new Semaphore(0);
    List<Thread> stages = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      stages.add(
          Thread.ofPlatform()
              .daemon()
              .start(() ->
                  assertThatCode(() -> slots.run(finish::acquireUninterruptibly))
                      .doesNotThrowAnyException()));
    }
    Runnable first = expiries.take();
    var _ = expiries.take();
    assertThat(expiries.poll(200, TimeUnit.MILLISECONDS)).as("a third stage").isNull();

    first.run();
    first.run();
    var _ = expiries.take();
    assertThat(expiries.poll(200, TimeUnit.MILLISECONDS)).as("a fourth stage").isNull();

    finish.release(5);
    for (Thread stage : stages) {
      assertThat(stage.join(Duration.ofMinutes(1))).isTrue();
    }
    assertThat(expiries).hasSize(2);
  }
}
