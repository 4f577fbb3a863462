package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operation;
import io.ashlar.cli.client.generated.OperationList;
import io.ashlar.cli.client.generated.OperationState;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Migrations;
import io.ashlar.cli.command.OperationWait;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.OperationView;
import io.ashlar.cli.view.View;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar operation}. */
@Command(
    name = "operation",
    mixinStandardHelpOptions = true,
    description =
        "Shows, follows and cancels rewinds, backups, restores and other long-running work.",
    subcommands = {
      OperationCommands.Listing.class,
      OperationCommands.Get.class,
      OperationCommands.Wait.class,
      OperationCommands.Cancel.class
    })
public final class OperationCommands {
  private static final View<Operation> VIEW = new OperationView();

  private OperationCommands() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists the unfinished operations, the newest first.")
  static final class Listing extends Verb {
    @Option(names = "--all", description = "Also those that have ended.")
    private boolean all;

    @Option(
        names = "--volume",
        paramLabel = "VOLUME",
        description = "Only those on this NAMESPACE/CLAIM, name or id.")
    private String volume = "";

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      OperationList list = api.call(Operations.listOperations().all(all).volume(volume));
      print(list, format().isText() ? table(list.items(), VIEW) : "");
      if (list.total() > list.items().size()) {
        notes()
            .println(
                "%d more are not shown; narrow the list with --volume."
                    .formatted(list.total() - list.items().size()));
      }
    }
  }

  abstract static class OperationVerb extends Verb {
    @Parameters(paramLabel = "ID", description = "As 'operation list' shows it.")
    String id;
  }

  @Command(name = "get", mixinStandardHelpOptions = true, description = "Shows an operation.")
  static final class Get extends Verb {
    @Parameters(
        index = "0..*",
        arity = "1..*",
        paramLabel = "ID",
        description = "As 'operation list' shows it.")
    private List<String> ids;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      printNamed(ids, id -> api.call(Operations.getOperation(id)), VIEW);
    }
  }

  @Command(
      name = "wait",
      mixinStandardHelpOptions = true,
      description = "Shows an operation's progress until it ends, and fails if it does.")
  static final class Wait extends OperationVerb {
    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      new OperationWait(api, notes())
          .until(api.call(Operations.getOperation(id)), _ -> false)
          .ifPresentOrElse(
              it -> print(it, VIEW), () -> notes().println("Operation " + id + " has ended."));
    }
  }

  @Command(
      name = "cancel",
      mixinStandardHelpOptions = true,
      description =
          "Cancels an operation. An unfinished backup, restore, import, snapshot or clone is"
              + " deleted.")
  static final class Cancel extends OperationVerb {
    @Option(
        names = "--force",
        description =
            "Stop a rollback that cannot be reversed. This can leave a mix of old and new blocks."
                + " Or delete a standby that has data.")
    private boolean force;

    @Option(names = "--yes", description = "Do not ask before a migration's workload is stopped.")
    private boolean yes;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      if (id.startsWith("migrate-") && api.kubernetes().isPresent()) {
        Operation migration = api.call(Operations.getOperation(id));
        if (migration.state().is(OperationState.RUNNING)) {
          String claim = migration.volumes().getFirst().name();
          out().print(Migrations.cancel(api, claim, notes(), yes, timeout()));
          return;
        }
      }
      api.send(Operations.cancelOperation(id).force(force));
      out().println("Operation " + id + " is cancelled.");
    }
  }
}
