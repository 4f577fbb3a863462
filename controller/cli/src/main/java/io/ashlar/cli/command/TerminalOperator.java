package io.ashlar.cli.command;

import io.ashlar.cli.claim.Pending;
import io.ashlar.cli.migrate.Migration;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.ProgressLine;
import java.io.PrintWriter;
import java.time.Duration;

/** Asks questions, shows progress and keeps the timeout of a migration. */
public final class TerminalOperator implements Migration.Operator, AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(500);

  private final PrintWriter notes;
  private final boolean confirmed;
  private final Duration timeout;
  private ProgressLine line;
  private long lastProgressNanos = System.nanoTime();

  public TerminalOperator(PrintWriter notes, boolean confirmed, Duration timeout) {
    this.notes = notes;
    this.confirmed = confirmed;
    this.timeout = timeout;
    this.line = new ProgressLine(notes);
  }

  @Override
  public void confirm(String question) throws Failure {
    if (confirmed) {
      return;
    }
    Confirmation.ask(question, "nothing was changed");
    lastProgressNanos = System.nanoTime();
  }

  @Override
  public void announce(String step) {
    line.close();
    notes.println(step);
    notes.flush();
    line = new ProgressLine(notes);
    lastProgressNanos = System.nanoTime();
  }

  @Override
  public void await(Pending pending) throws Failure, InterruptedException {
    if (pending.isProgressing()) {
      lastProgressNanos = System.nanoTime();
    } else if (System.nanoTime() - lastProgressNanos > timeout.toNanos()) {
      throw new Failure(
          ExitCodes.TIMEOUT,
          "timed out " + pending.getMessage(),
          "No data is lost, but a stopped workload stays stopped. Repeat the command to resume, or"
              + " add --rollback to return to the old volume.");
    }
    if (!pending.getMessage().isEmpty()) {
      line.show("  " + pending.getMessage());
    }
    Thread.sleep(POLL);
  }

  @Override
  public void close() {
    line.close();
  }
}
