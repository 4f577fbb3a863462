package io.ashlar.cli;

import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/** Says what failed, why and what to do, and gives the exit code that {@link Main} documents. */
final class Failures implements IExecutionExceptionHandler {
  /** An expected error, with its remedy. */
  static final class Failure extends Exception {
    private static final long serialVersionUID = 1L;
    private final int exitCode;
    private final String remedy;

    /**
     * @param what what failed and why
     * @param remedy what to do
     */
    Failure(int exitCode, String what, String remedy) {
      super(what);
      this.exitCode = exitCode;
      this.remedy = remedy;
    }

    String remedy() {
      return remedy;
    }

    int exitCode() {
      return exitCode;
    }
  }

  static final int NOT_DONE = 1;
  static final int WRONG_USAGE = 2;
  static final int NOT_FOUND = 3;
  static final int NO_CONTROLLER = 4;
  static final int NOT_YET = 5;

  @Override
  public int handleExecutionException(Exception thrown, CommandLine commandLine, ParseResult parsed)
      throws Exception {
    PrintWriter error = commandLine.getErr();
    return switch (thrown) {
      case Failure failure -> {
        error.println("ashlar: " + Terminal.printable(failure.getMessage()));
        error.println(failure.remedy);
        yield failure.exitCode;
      }
      case IllegalArgumentException wrong -> {
        error.println("ashlar: " + wrong.getMessage());
        yield WRONG_USAGE;
      }
      default -> throw thrown;
    };
  }
}
