package io.ashlar.cli.command.cluster;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Authority;
import io.ashlar.cli.client.generated.AuthorityState;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import picocli.CommandLine.Command;

/** {@code ashlar cluster rotate-ca}. The controllers do the work; this starts and follows it. */
@Command(
    name = "rotate-ca",
    mixinStandardHelpOptions = true,
    description = {
      "Replaces the certificate authority and every daemon's certificate, without interrupting"
          + " I/O.",
      "It waits for every node that is not revoked, and continues if the command is interrupted."
          + " Join tokens and copies of ca.crt from before stop working."
    })
final class ClusterRotateCa extends Verb {
  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    Authority now = api.call(Operations.rotateAuthority());
    String shown = "";
    while (!now.state().is(AuthorityState.STABLE) || !now.waitsFor().isEmpty()) {
      String step = step(now);
      if (!step.equals(shown)) {
        shown = step;
        notes().println(step);
        notes().flush();
      }
      api.awaitNextPoll(
          "the rotation is still in progress"
              + (now.waitsFor().isEmpty()
                  ? ""
                  : ", waiting for " + String.join(", ", now.waitsFor())));
      now = api.call(Operations.getAuthority());
    }
    print(
        now,
        "The certificate authority is replaced. The new one expires at " + now.expires() + ".\n");
  }

  private static String step(Authority authority) {
    if (authority.state().is(AuthorityState.DISTRIBUTING)) {
      return "Distributing the new authority";
    }
    return authority.state().is(AuthorityState.REISSUING)
        ? "Reissuing the certificates"
        : "Retiring the old authority";
  }
}
