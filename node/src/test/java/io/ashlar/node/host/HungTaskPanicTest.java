package io.ashlar.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.node.frontend.FrontEndChoice;
import io.ashlar.node.frontend.FrontEndKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HungTaskPanicTest {
  private static final FrontEndChoice NBD = new FrontEndChoice(FrontEndKind.NBD, true, "");

  @TempDir Path sysctls;

  private String warning(int panic, int seconds) throws IOException {
    Files.writeString(sysctls.resolve("hung_task_panic"), panic + "\n");
    Files.writeString(sysctls.resolve("hung_task_timeout_secs"), seconds + "\n");
    return HungTaskPanic.warn(NBD, sysctls).warning();
  }

  @Test
  void warnsOnlyIfTheDetectorRunsAndPanics() throws IOException {
    assertThat(HungTaskPanic.warn(NBD, sysctls)).isEqualTo(NBD);
    assertThat(warning(0, 120)).isEmpty();
    assertThat(warning(1, 0)).isEmpty();
    assertThat(warning(1, 120)).contains("120 s", "kernel.hung_task_panic");
  }
}
