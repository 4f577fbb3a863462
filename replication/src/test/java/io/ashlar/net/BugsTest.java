package io.ashlar.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BugsTest {
  /** Reports a failure without exhausting any memory. */
  public static void main(String[] args) {
    Error cause = args[0].equals("memory") ? new OutOfMemoryError("direct buffers") : new Error();
    Bugs.haltIfOutOfMemory("test", new CompletionException(cause));
  }

  @ParameterizedTest
  @CsvSource({"memory, 70", "other, 0"})
  void onlyALackOfMemoryEndsTheProcess(String cause, int exitCode) throws Exception {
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
