package io.ashlar.cli.claim;

/**
 * An operation has to wait for the cluster. Callers repeat it from its beginning, so waiting and
 * resuming after an interruption run the same code.
 */
public final class Pending extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean progressing;

  private Pending(String message, boolean progressing) {
    super(message, null, false, false);
    this.progressing = progressing;
  }

  public static Pending waitingFor(String what) {
    return new Pending("waiting for " + what, false);
  }

  /** Work that may take any time. */
  public static Pending progress(String report) {
    return new Pending(report, true);
  }

  public boolean isProgressing() {
    return progressing;
  }
}
