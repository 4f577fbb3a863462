package io.ashlar.cli.command;

import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * For commands that copy data as of a point in time. The API is idempotent by name, so a repeated
 * command would report an old copy as a new one. That is an error, unless the command is a retry of
 * one that did not report success.
 */
public final class RepeatGuard {
  @Option(
      names = "--if-not-exists",
      description = "Succeed without copying anything if an earlier command has done this.")
  private boolean ifNotExists;

  /** Does the work and prints its result. */
  public interface Work {
    void run() throws Failure, InterruptedException;
  }

  /**
   * @param request identifies the work in every cluster
   * @param finished describes the existing result, if the work finished before this command
   */
  public void run(String request, Optional<String> finished, PrintWriter notes, Work work)
      throws Failure, InterruptedException {
    PendingRequests pending = PendingRequests.ofUser();
    if (finished.isPresent()) {
      if (!ifNotExists && !pending.contains(request)) {
        throw new Failure(
            ExitCodes.FAILED,
            finished.get(),
            "Nothing was copied. Choose another name or delete the existing one; --if-not-exists"
                + " accepts it.");
      }
      notes.println(Terminal.printable(finished.get()));
    } else {
      try {
        pending.add(request);
      } catch (IOException readOnlyHome) {
        // A retry still joins running work, and fails safely once that has ended.
      }
    }
    work.run();
    try {
      pending.remove(request);
    } catch (IOException failed) {
      notes.println("ashlar: cannot update " + pending.directory() + ": " + failed);
    }
  }
}
