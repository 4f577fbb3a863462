package io.ashlar.cli.support;

/** An expected error, with its remedy and exit code. */
public final class Failure extends Exception {
  private static final long serialVersionUID = 1L;

  private final int exitCode;
  private final String remedy;

  /**
   * @param exitCode one of {@link ExitCodes}
   * @param message what failed and why
   * @param remedy what to do
   */
  public Failure(int exitCode, String message, String remedy) {
    super(message);
    this.exitCode = exitCode;
    this.remedy = remedy;
  }

  /** For an error that no advice fits, or whose message has it. */
  public Failure(int exitCode, String message) {
    this(exitCode, message, "");
  }

  /** May be empty. */
  public String remedy() {
    return remedy;
  }

  public int exitCode() {
    return exitCode;
  }
}
