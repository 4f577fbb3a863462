package io.ashlar.cli.internal.command.diagnostics;

import io.ashlar.cli.internal.ExitCodes;
import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.generated.Operations;
import io.ashlar.cli.internal.client.generated.Status;
import io.ashlar.cli.internal.client.generated.StatusHealth;
import io.ashlar.cli.internal.command.Verb;
import io.ashlar.cli.internal.view.Format;
import io.ashlar.cli.internal.view.StatusView;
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
      description = "Exit with 1 if there is a warning or a critical finding.")
  private boolean check;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    Status status = api.call(Operations.getStatus());
    print(status, StatusView.text(status, format() == Format.wide));
    if (check && !status.health().is(StatusHealth.OK)) {
      throw new Failure(
          ExitCodes.FAILED, "the cluster's health is " + status.health(), "See the findings.");
    }
  }
}
