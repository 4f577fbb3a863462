package io.ashlar.cli.command.diagnostics;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Identity;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.IdentityView;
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
