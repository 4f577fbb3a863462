package io.ashlar.cli.command.diagnostics;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.bundle.SupportBundle;
import io.ashlar.cli.client.Api;
import io.ashlar.cli.command.StandardStreams;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar support-bundle}. */
@Command(
    name = "support-bundle",
    mixinStandardHelpOptions = true,
    description = {
      "Collects state and logs into a ZIP file.",
      "Reads no Secrets, keys or volume data. The file does contain names and addresses."
    })
public final class SupportBundleCommand extends Verb {
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "A new file, or - for standard output. Default: ashlar-support-TIME.zip.")
  private Path file = Path.of("ashlar-support-" + Instant.now().getEpochSecond() + ".zip");

  @Option(
      names = "--log-lines",
      paramLabel = "N",
      description = "Lines from the end of each log. Default: ${DEFAULT-VALUE}.")
  private int logLines = 10_000;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    require(logLines > 0, "--log-lines must be at least 1");
    boolean streams = StandardStreams.isNamedBy(file);
    SupportBundle bundle = new SupportBundle(api, logLines);
    try {
      if (!(streams ? bundle.writeTo(StandardStreams.binaryOutput()) : bundle.writeTo(file))) {
        notes().println("Some items could not be collected; see errors.txt in the bundle.");
      }
    } catch (IOException failed) {
      throw new Failure(
          ExitCodes.FAILED,
          "cannot write the bundle: " + failed,
          streams ? "" : "Name a new file in a writable directory.");
    }
    if (!streams) {
      out().println(file);
    }
  }
}
