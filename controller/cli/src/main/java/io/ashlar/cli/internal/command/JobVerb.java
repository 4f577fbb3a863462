package io.ashlar.cli.internal.command;

import io.ashlar.cli.internal.ExitCodes;
import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.binding.ApiObject;
import io.ashlar.cli.internal.client.binding.Call;
import io.ashlar.cli.internal.view.JobProgress;
import io.ashlar.cli.internal.view.ProgressLine;
import io.ashlar.cli.internal.view.Terminal;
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

  private static <T extends ApiObject> T poll(Api api, Call<T> get)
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
}
