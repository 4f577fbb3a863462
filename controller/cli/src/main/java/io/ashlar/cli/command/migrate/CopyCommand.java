package io.ashlar.cli.command.migrate;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.copy.BlockCopy;
import io.ashlar.cli.copy.FileCopy;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.view.ProgressLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The program of a migration's pods. Its last line of output is the progress. */
@Command(
    name = "migrate-copy",
    hidden = true,
    mixinStandardHelpOptions = true,
    description = "Overwrites a directory or block device with another. For the pods of 'migrate'.")
public final class CopyCommand implements Callable<Integer> {
  @Option(names = "--from", paramLabel = "PATH", description = "Without it, nothing is copied.")
  private Path source;

  @Option(names = "--to", paramLabel = "PATH", required = true)
  private Path target;

  @Option(names = "--last", description = "The source is at rest: verify the copy.")
  private boolean last;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    require(source != null || !last, "--last needs --from");
    if (source == null) {
      return 0;
    }
    try (ProgressLine progress = new ProgressLine(spec.commandLine().getOut())) {
      copy(progress);
      return 0;
    } catch (IOException | UncheckedIOException failed) {
      spec.commandLine().getErr().println("ashlar: " + failed.getMessage());
      return ExitCodes.FAILED;
    }
  }

  private void copy(ProgressLine progress) throws IOException, InterruptedException {
    if (!Files.isDirectory(source)) {
      BlockCopy copy = new BlockCopy(source, target, progress);
      copy.requireSameSectorSize();
      copy.copy();
    } else if (last) {
      new FileCopy(source, target, progress).copyAndVerify();
    } else {
      new FileCopy(source, target, progress).copyLive();
    }
  }
}
