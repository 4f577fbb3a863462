package io.ashlar.cli.command.volume;

import io.ashlar.cli.bench.LoadGenerator;
import io.ashlar.cli.support.ExitCodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The program of a benchmark's pod. Its last line of output is the progress. */
@Command(
    name = "bench-load",
    hidden = true,
    mixinStandardHelpOptions = true,
    description = "Overwrites and measures /dev/ashlar-scratch. For the pod of 'bench'.")
public final class BenchLoadCommand implements Callable<Integer> {
  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      required = true,
      description = "Of each workload.")
  private int seconds;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    try {
      LoadGenerator.run(
          Path.of("/dev/ashlar-scratch"),
          Duration.ofSeconds(seconds),
          progress -> spec.commandLine().getOut().println(progress.toLine()));
      return 0;
    } catch (IOException failed) {
      spec.commandLine().getErr().println(failed.getMessage());
      return ExitCodes.FAILED;
    }
  }
}
