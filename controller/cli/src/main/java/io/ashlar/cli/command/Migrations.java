package io.ashlar.cli.command;

import io.ashlar.cli.claim.ClaimId;
import io.ashlar.cli.claim.RemoteObjects;
import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.migrate.Migration;
import io.ashlar.cli.support.Failure;
import java.io.PrintWriter;
import java.time.Duration;

/** What {@code migrate} and {@code operation cancel} share. */
public final class Migrations {
  private Migrations() {}

  /** Does what {@code migrate --rollback} does, and returns the text to print. */
  public static String cancel(
      Api api, String claim, PrintWriter notes, boolean yes, Duration timeout)
      throws Failure, InterruptedException {
    Kubernetes kubernetes = api.kubernetes().orElseThrow();
    try (TerminalOperator operator = new TerminalOperator(notes, yes, timeout)) {
      return text(
          new Migration(
                  new RemoteObjects(kubernetes),
                  kubernetes.namespace(),
                  ClaimId.parse(claim),
                  "",
                  operator)
              .rollBack());
    }
  }

  public static String text(Migration.Outcome outcome) {
    String wayBack =
        outcome.retainedVolume().isEmpty()
            ? ""
            : "The old volume, %4$s, is kept. To return to it: kubectl ashlar migrate %1$s"
                + " --rollback\n";
    String template =
        switch (outcome.result()) {
          case UNCHANGED ->
              "Claim %1$s is already in the Ashlar class %2$s. --storage-class names another.\n"
                  + wayBack;
          case COPIED ->
              "Claim %1$s is still on its old volume. Repeat the command without --copy-only to"
                  + " finish.\n";
          case MIGRATED ->
              "Claim %1$s is now on volume %3$s. Set storageClassName to %2$s in its manifest.\n"
                  + (outcome.claim().matches(".*-[0-9]+")
                      ? "A StatefulSet's claim template cannot change: run 'kubectl delete"
                          + " statefulset NAME --cascade=orphan', which keeps its pods, before"
                          + " you apply it.\n"
                      : "")
                  + wayBack;
          case CANCELLED -> "The migration of claim %1$s is cancelled, and its copy is deleted.\n";
          case REVERTED ->
              "Claim %1$s is on volume %3$s again. Volume %4$s is kept, with what was written to"
                  + " it.\n";
        };
    return template.formatted(
        outcome.claim(), outcome.storageClass(), outcome.volume(), outcome.retainedVolume());
  }
}
