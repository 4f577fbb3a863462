package io.ashlar.cli.command;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.ApiObject;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.generated.NewReplacement;
import io.ashlar.cli.client.generated.Operation;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.JobProgress;
import io.ashlar.cli.view.OperationView;
import io.ashlar.cli.view.ProgressLine;
import io.ashlar.cli.view.Terminal;
import java.util.function.Function;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** A command that starts work in the cluster, and follows its progress. */
public abstract class JobVerb extends Verb {
  @Option(
      names = "--wait",
      negatable = true,
      defaultValue = "true",
      fallbackValue = "true",
      description = "Show progress until the work has ended. Default: true.")
  private boolean wait;

  protected final boolean waits() {
    return wait;
  }

  /**
   * Asks, begins a replacement and follows it. False, with nothing done, if the claim has no
   * volume.
   */
  protected final boolean replace(
      Api api, String claim, String source, NewReplacement request, boolean confirmed)
      throws Failure, InterruptedException {
    try {
      var _ = api.call(Operations.getVolume(claim));
    } catch (Failure failed) {
      if (failed.exitCode() != ExitCodes.NOT_FOUND) {
        throw failed;
      }
      return false;
    }
    if (!confirmed) {
      Confirmation.ask(
          Terminal.printable(
              "The pods of claim %s are restarted, and its volume goes to the trash. Replace it by %s?"
                  .formatted(claim, source)),
          "claim " + claim + " was not changed");
    }
    Operation operation =
        new OperationWait(api, notes())
            .until(api.call(Operations.replaceClaimData(request)), _ -> !wait)
            .orElseThrow();
    print(
        operation,
        wait
            ? OperationView.outcome(
                operation,
                "Claim %s has the data of %s. Its former volume is in the trash."
                    .formatted(claim, source))
            : new OperationView().details(operation));
    return true;
  }

  /** Polls an object while it is busy, through restarts of the controller. */
  protected final <T extends ApiObject> T follow(
      Api api, Call<T> get, Function<T, JobProgress> progressOf, String label, Predicate<T> busy)
      throws Failure, InterruptedException {
    try (ProgressLine line = new ProgressLine(notes())) {
      T now = poll(api, get);
      while (wait && busy.test(now)) {
        JobProgress progress = progressOf.apply(now);
        if (progress.isTransferring()) {
          line.transfer(label, progress.doneBytes(), progress.totalBytes());
        } else if (!progress.message().isEmpty()) {
          line.show("retrying: " + progress.message());
        }
        api.awaitNextPoll((label + " " + progress.message()).strip());
        now = poll(api, get);
      }
      return now;
    }
  }

  public static <T extends ApiObject> T poll(Api api, Call<T> get)
      throws Failure, InterruptedException {
    while (true) {
      try {
        return api.call(get);
      } catch (Failure failed) {
        if (failed.exitCode() != ExitCodes.NO_CONTROLLER) {
          throw failed;
        }
        api.awaitNextPoll(failed.getMessage());
      }
    }
  }

  protected static Failure failure(String what, String reason, String remedy) {
    return new Failure(ExitCodes.FAILED, Terminal.printable(what + ": " + reason), remedy);
  }

  /** For a reason that has its own advice, or that no advice fits. */
  protected static Failure failure(String what, String reason) {
    return failure(what, reason, "");
  }
}
