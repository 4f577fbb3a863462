package io.ashlar.cli.command;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operation;
import io.ashlar.cli.client.generated.OperationKind;
import io.ashlar.cli.client.generated.OperationState;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.OperationView;
import io.ashlar.cli.view.ProgressLine;
import io.ashlar.cli.view.Terminal;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.Predicate;

/** Follows an operation with a progress line, through restarts of the controller. */
public record OperationWait(Api api, PrintWriter notes) {
  /**
   * Empty if it has ended and is of a kind that leaves no record.
   *
   * @param enough ends the wait while it still runs
   * @throws Failure if it fails or is cancelled
   */
  public Optional<Operation> until(Operation begun, Predicate<Operation> enough)
      throws Failure, InterruptedException {
    Operation now = begun;
    try (ProgressLine line = new ProgressLine(notes)) {
      while (now.state().is(OperationState.RUNNING) && !enough.test(now)) {
        String phase =
            now.phase().orElse("") + OperationView.waiting(now).map(it -> ", " + it).orElse("");
        if (now.totalBytes() > 0) {
          line.transfer(phase, now.doneBytes(), now.totalBytes());
        } else {
          line.show(phase);
        }
        api.awaitNextPoll("operation %s is still in progress: %s".formatted(now.id(), phase));
        now = JobVerb.poll(api, Operations.getOperation(now.id()));
      }
    } catch (Failure failed) {
      if (failed.exitCode() != ExitCodes.NOT_FOUND) {
        throw failed;
      }
      if (begun
          .kind()
          .is(
              OperationKind.ROLLBACK,
              OperationKind.SNAPSHOT,
              OperationKind.CLONE,
              OperationKind.RESIZE,
              OperationKind.MOVE,
              OperationKind.DRILL)) {
        return Optional.empty();
      }
      throw failure(begun, "it was cancelled or superseded");
    }
    if (now.failure().isPresent()) {
      throw failure(now, now.failure().get());
    }
    return Optional.of(now);
  }

  private static Failure failure(Operation operation, String reason) {
    return new Failure(
        ExitCodes.FAILED,
        Terminal.printable(
            "operation %s on %s did not succeed: %s"
                .formatted(operation.id(), OperationView.names(operation.volumes()), reason)));
  }
}
