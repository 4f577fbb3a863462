package io.ashlar.cli.command.diagnostics;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Usage;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.UsageView;
import picocli.CommandLine.Command;

/** {@code ashlar usage}. */
@Command(
    name = "usage",
    mixinStandardHelpOptions = true,
    description = {
      "Shows the space of each namespace, how much more fits, and when the cluster is full.",
      "Sizes are those of one copy, after compression. The date needs three days of history."
    })
public final class UsageCommand extends Verb {
  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    Usage usage = api.call(Operations.getUsage());
    print(usage, UsageView.text(usage));
  }
}
