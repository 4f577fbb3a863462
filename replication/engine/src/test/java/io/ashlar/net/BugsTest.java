package io.ashlar.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.guard.ThreadFailures;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BugsTest {
  /** Reports a failure without exhausting any memory. */
  public static void main(String[] args) throws Exception {
    ThreadFailures.haltOnErrors();
    switch (args[0]) {
      case "memory" ->
          Bugs.haltIfOutOfMemory("test", new CompletionException(new OutOfMemoryError("direct")));
      case "other" -> Bugs.haltIfOutOfMemory("test", new CompletionException(new Error()));
      case "thread" -> Thread.ofVirtual().start(throwing(new NoClassDefFoundError())).join();
      case "stack" -> Thread.ofVirtual().start(throwing(new StackOverflowError())).join();
      default -> {
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
          timer.submit(ThreadFailures.repeatable(throwing(new NoClassDefFoundError()))).get();
        }
      }
    }
  }

  private static Runnable throwing(Error error) {
    return () -> {
      throw error;
    };
  }

  @ParameterizedTest
  @CsvSource({"memory, 70", "other, 0", "thread, 70", "stack, 0", "timer, 70"})
  void aLackOfMemoryOrAnUncaughtErrorEndsTheProcess(String cause, int exitCode) throws Exception {
    Process process =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                BugsTest.class.getName(),
                cause)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();

    assertThat(process.waitFor()).isEqualTo(exitCode);
  }
}
