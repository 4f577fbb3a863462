package io.ashlar.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ShutdownHookTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final ShutdownHook hook = new ShutdownHook(Duration.ofDays(1));

  @Test
  void aSignalDuringTheStartStopsTheDaemonOnceItHasStarted() throws Exception {
    Thread exit = Thread.ofVirtual().start(hook);
    assertThat(exit.join(Duration.ofMillis(50))).isFalse();

    AtomicInteger stops = new AtomicInteger();
    hook.started(stops::incrementAndGet);
    hook.startEnded();

    assertThat(exit.join(PATIENCE)).isTrue();
    assertThat(stops).hasValue(1);
  }

  @Test
  void aFailedStartDoesNotDelayTheExit() throws Exception {
    hook.startEnded();

    assertThat(Thread.ofVirtual().start(hook).join(PATIENCE)).isTrue();
  }

  @Test
  void aStartThatHangsDoesNotPreventTheExit() throws Exception {
    ShutdownHook impatient = new ShutdownHook(Duration.ofMillis(1));

    assertThat(Thread.ofVirtual().start(impatient).join(PATIENCE)).isTrue();
  }
}
