package io.ashlar.node.host;

import io.ashlar.node.frontend.FrontEndChoice;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** The kernel setting that turns a stalled volume into a reboot of its node. */
public final class HungTaskPanic {
  private HungTaskPanic() {}

  /**
   * Adds a warning if the setting is on.
   *
   * @param sysctls /proc/sys/kernel
   */
  public static FrontEndChoice warn(FrontEndChoice choice, Path sysctls) {
    String seconds = read(sysctls.resolve("hung_task_timeout_secs"));
    if (seconds.equals("0") || read(sysctls.resolve("hung_task_panic")).equals("0")) {
      return choice;
    }
    String warning =
        "the kernel panics if a volume stalls for %s s, unless you set the sysctl kernel.hung_task_panic to 0"
            .formatted(seconds);
    return new FrontEndChoice(
        choice.kind(),
        choice.usable(),
        choice.warning().isEmpty() ? warning : choice.warning() + "; " + warning);
  }

  private static String read(Path sysctl) {
    try (BufferedReader reader =
        Files.newBufferedReader(sysctl)) { // a sysctl yields only to its first read
      return Objects.requireNonNullElse(reader.readLine(), "0");
    } catch (IOException noDetector) {
      return "0";
    }
  }
}
