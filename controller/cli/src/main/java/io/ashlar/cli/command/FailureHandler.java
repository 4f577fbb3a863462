package io.ashlar.cli.command;

import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/** Prints an expected error with its remedy, and returns its exit code. */
public final class FailureHandler implements IExecutionExceptionHandler {
  @Override
  public int handleExecutionException(Exception thrown, CommandLine commandLine, ParseResult parsed)
      throws Exception {
    PrintWriter error = commandLine.getErr();
    return switch (thrown) {
      case Failure failure -> {
        error.println("ashlar: " + Terminal.printable(failure.getMessage()));
        if (!failure.remedy().isEmpty()) {
          error.println(failure.remedy());
        }
        yield failure.exitCode();
      }
      case IllegalArgumentException invalid -> {
        error.println("ashlar: " + invalid.getMessage());
        yield ExitCodes.INVALID_USAGE;
      }
      default -> throw thrown;
    };
  }
}
