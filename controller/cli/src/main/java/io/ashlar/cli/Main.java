package io.ashlar.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Entry point of the command line. */
@Command(
    name = "ashlar",
    mixinStandardHelpOptions = true,
    description = "Volumes, snapshots and nodes of an Ashlar cluster.",
    subcommands = {
      VolumeCommands.class,
      SnapshotCommands.class,
      NodeCommands.class,
      ClusterCommands.class
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:done",
      "1:not done; the reason was printed, and what to do",
      "2:wrong usage",
      "3:there is no such thing",
      "4:no controller answers",
      "5:not done yet when --timeout was over; the work goes on"
    })
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    // There is no log here; its library would tell so.
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    System.exit(commandLine().execute(arguments));
  }

  static CommandLine commandLine() {
    return ParameterHelp.addTo(new CommandLine(new Main()))
        .setExecutionExceptionHandler(new Failures());
  }
}
