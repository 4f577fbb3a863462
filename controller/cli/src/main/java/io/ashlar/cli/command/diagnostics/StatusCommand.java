package io.ashlar.cli.command.diagnostics;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Checklist;
import io.ashlar.cli.client.generated.ChecklistItemResult;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Status;
import io.ashlar.cli.client.generated.StatusHealth;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.ChecklistView;
import io.ashlar.cli.view.Format;
import io.ashlar.cli.view.StatusView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar status}. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = "Shows whether data is safe, what is wrong, and how to fix it.")
public final class StatusCommand extends Verb {

  @Option(
      names = "--check",
      description =
          "Exit with 1 if there is a warning or a critical finding, or if the checklist fails.")
  private boolean check;

  @Option(
      names = "--checklist",
      description =
          "Check instead whether the cluster is prepared for accidents: backups, the trash,"
              + " space and zones.")
  private boolean checklist;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    if (checklist) {
      runChecklist(api);
      return;
    }
    Status status = api.call(Operations.getStatus());
    print(status, StatusView.text(status, format() == Format.wide));
    if (check && !status.health().is(StatusHealth.OK)) {
      throw new Failure(
          ExitCodes.FAILED, "the cluster's health is " + status.health(), "See the findings.");
    }
  }

  private void runChecklist(Api api) throws Failure, InterruptedException {
    Checklist list = api.call(Operations.getChecklist());
    print(list, ChecklistView.text(list, format() == Format.wide));
    if (check && list.items().stream().anyMatch(it -> it.result().is(ChecklistItemResult.FAILED))) {
      throw new Failure(
          ExitCodes.FAILED, "the cluster fails the checklist", "See docs/production.md.");
    }
  }
}
