package io.ashlar.cli.support;

/** The exit codes that {@code ashlar --help} documents. */
public final class ExitCodes {
  public static final int FAILED = 1;
  public static final int INVALID_USAGE = 2;
  public static final int NOT_FOUND = 3;
  public static final int NO_CONTROLLER = 4;
  public static final int TIMEOUT = 5;

  private ExitCodes() {}
}
