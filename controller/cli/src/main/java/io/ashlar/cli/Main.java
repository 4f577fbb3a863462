package io.ashlar.cli;

import io.ashlar.cli.command.FailureHandler;
import io.ashlar.cli.command.ListVerb;
import io.ashlar.cli.command.NamespaceScope;
import io.ashlar.cli.command.StandardStreams;
import io.ashlar.cli.command.backup.BackupCommands;
import io.ashlar.cli.command.backup.RestoreCommand;
import io.ashlar.cli.command.cluster.ClusterCommands;
import io.ashlar.cli.command.diagnostics.EventsCommand;
import io.ashlar.cli.command.diagnostics.PreflightCommand;
import io.ashlar.cli.command.diagnostics.StatusCommand;
import io.ashlar.cli.command.diagnostics.SupportBundleCommand;
import io.ashlar.cli.command.diagnostics.TopCommand;
import io.ashlar.cli.command.diagnostics.UiCommand;
import io.ashlar.cli.command.diagnostics.UsageCommand;
import io.ashlar.cli.command.diagnostics.WhoAmI;
import io.ashlar.cli.command.disk.DiskCommands;
import io.ashlar.cli.command.migrate.CopyCommand;
import io.ashlar.cli.command.migrate.MigrateCommand;
import io.ashlar.cli.command.mirror.MirrorCommands;
import io.ashlar.cli.command.node.NodeCommands;
import io.ashlar.cli.command.schedule.ScheduleCommands;
import io.ashlar.cli.command.snapshot.SnapshotCommands;
import io.ashlar.cli.command.syntax.CommandTree;
import io.ashlar.cli.command.syntax.Completion;
import io.ashlar.cli.command.syntax.CompletionCommand;
import io.ashlar.cli.command.syntax.HelpCommand;
import io.ashlar.cli.command.syntax.Invocation;
import io.ashlar.cli.command.syntax.Overview;
import io.ashlar.cli.command.syntax.UsageErrors;
import io.ashlar.cli.command.syntax.VersionCommand;
import io.ashlar.cli.command.volume.BenchCommand;
import io.ashlar.cli.command.volume.BenchLoadCommand;
import io.ashlar.cli.command.volume.BranchCommand;
import io.ashlar.cli.command.volume.OperationCommands;
import io.ashlar.cli.command.volume.ParameterHelp;
import io.ashlar.cli.command.volume.TrashCommands;
import io.ashlar.cli.command.volume.VolumeCommands;
import io.ashlar.cli.command.volume.VolumeRewind;
import io.ashlar.cli.support.NotesWriter;
import io.ashlar.cli.support.Program;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParseResult;

/** Entry point of the command line. */
@Command(
    name = "ashlar",
    mixinStandardHelpOptions = true,
    description = "Manages Ashlar, replicated block storage. Start with 'status'.%n",
    commandListHeading = "%nEveryday commands:%n",
    footer =
        "%nEvery command takes --help. The word order of kubectl works too, as in 'get volumes'.%n"
            + "The daemons are 'ashlar controller', 'ashlar node',"
            + " 'ashlar device-holder' and 'ashlar nfs-gateway'.",
    subcommands = {
      StatusCommand.class,
      UsageCommand.class,
      TopCommand.class,
      EventsCommand.class,
      UiCommand.class,
      RestoreCommand.class,
      VolumeCommands.class,
      SnapshotCommands.class,
      BranchCommand.class,
      TrashCommands.class,
      BackupCommands.class,
      ScheduleCommands.class,
      MirrorCommands.class,
      OperationCommands.class,
      NodeCommands.class,
      DiskCommands.class,
      ClusterCommands.class,
      MigrateCommand.class,
      CopyCommand.class,
      PreflightCommand.class,
      BenchCommand.class,
      BenchLoadCommand.class,
      SupportBundleCommand.class,
      WhoAmI.class,
      CompletionCommand.class,
      VersionCommand.class,
      HelpCommand.class
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success",
      "1:failure; the message gives the reason",
      "2:invalid usage",
      "3:not found",
      "4:no controller responds",
      "5:timeout; the operation continues"
    })
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    // Silences the warning that there is no logging provider.
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    List<String> words = List.of(arguments);
    CommandLine root = commandLine(Invocation.mayName(words));
    // Unlike picocli's writer, this one reports a closed pipe, which ends 'top'.
    root.setOut(new PrintWriter(System.out, true, System.out.charset()));
    root.setErr(new PrintWriter(new NotesWriter(root.getErr()), true));
    if (words.indexOf("__complete") == 0) {
      Completion.candidates(root, words.subList(1, words.size())).forEach(root.getOut()::println);
      return;
    }
    System.exit(root.execute(Invocation.of(root, words).words()));
  }

  static CommandLine commandLine() {
    return commandLine(_ -> true);
  }

  static CommandLine commandLine(Predicate<String> needed) {
    CommandLine root = CommandTree.of(Main.class, needed, Main::configure);
    root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, Overview::render);
    return root.setCommandName(Program.name())
        .setExecutionExceptionHandler(new FailureHandler())
        .setParameterExceptionHandler(new UsageErrors())
        .setExecutionStrategy(Main::execute);
  }

  private static int execute(ParseResult parsed) {
    StandardStreams.check(parsed.asCommandLineList().getLast());
    return new CommandLine.RunLast().execute(parsed);
  }

  private static void configure(CommandLine command) {
    command
        .getCommandSpec()
        .version(Program.version())
        .usageMessage()
        .abbreviateSynopsis(true)
        .sortOptions(false)
        .width(100)
        .longOptionsMaxWidth(28);
    if (command.getCommand() instanceof ListVerb<?>
        && command.getCommandSpec().findOption("-A") == null) {
      // As with kubectl, it has no effect on objects without a namespace.
      command
          .getCommandSpec()
          .addOption(OptionSpec.builder("-A", "--all-namespaces").hidden(true).build());
    }
    NamespaceScope.addTo(command.getCommandSpec());
    ParameterHelp.addTo(command);
    if (command.getCommand() instanceof VolumeRewind) {
      VolumeRewind.takeOverAs(command.getCommandSpec());
    }
  }
}
