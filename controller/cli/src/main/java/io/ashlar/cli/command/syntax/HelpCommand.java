package io.ashlar.cli.command.syntax;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** {@code ashlar help}, which unlike picocli's reaches nested commands. */
@Command(name = "help", helpCommand = true, description = "Shows the help of a command.")
public final class HelpCommand implements Runnable {
  @Parameters(index = "0..*", paramLabel = "COMMAND", description = "Such as 'volume create'.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help message and exit.")
  boolean help;

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    Invocation named = Invocation.of(spec.root().commandLine(), words);
    if (!named.command().getSubcommands().isEmpty() && !named.arguments().isEmpty()) {
      throw new UnmatchedArgumentException(named.command(), named.arguments());
    }
    named.command().usage(spec.commandLine().getOut());
  }
}
