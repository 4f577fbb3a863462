package io.ashlar.cli.command.syntax;

import io.ashlar.cli.support.Program;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code ashlar version}. */
@Command(
    name = "version",
    mixinStandardHelpOptions = true,
    description = "Shows the version of this program. 'cluster get' shows the controllers'.")
public final class VersionCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    spec.commandLine().getOut().println(Program.version());
  }
}
