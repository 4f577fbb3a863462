package io.ashlar.cli.internal.command.diagnostics;

import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.generated.Identity;
import io.ashlar.cli.internal.client.generated.Operations;
import io.ashlar.cli.internal.command.Verb;
import io.ashlar.cli.internal.view.IdentityView;
import picocli.CommandLine.Command;

/** {@code ashlar whoami}. */
@Command(
    name = "whoami",
    mixinStandardHelpOptions = true,
    description = "Shows your user name and role.")
public final class WhoAmI extends Verb {
  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    Identity me = api.call(Operations.whoami());
    print(me, IdentityView.text(me));
  }
}
