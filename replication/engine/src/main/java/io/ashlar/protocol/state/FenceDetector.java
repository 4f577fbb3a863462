package io.ashlar.protocol.state;

/**
 * Notices that another coordinator may have taken over. From the moment a member reports a higher
 * epoch until the record has been read again, no request succeeds. Loop thread only.
 */
public final class FenceDetector {

  private final CoordinatorStatus status;
  private final RecordClient record;
  private int epochFloor;
  private boolean suspect;

  FenceDetector(CoordinatorStatus status, RecordClient record) {
    this.status = status;
    this.record = record;
  }

  /** Whether this coordinator may have been fenced. */
  public boolean isSuspected() {
    return suspect;
  }

  public void clearSuspicion() {
    suspect = false;
  }

  public void markFenced() {
    suspect = true;
  }

  /** A member has promised this epoch. */
  public void fencedBy(int promise) {
    if (promise > record.membership().epoch() && promise > epochFloor) {
      epochFloor = promise;
      suspect = true;
      record.invalidate();
      status.requestPass();
    }
  }

  /** The highest foreign epoch seen. Our next epoch must exceed it. */
  public int epochFloor() {
    return epochFloor;
  }

  /** Whether the recorded epoch, or a higher one, was promised to another holder. */
  public boolean epochIsTaken() {
    return epochFloor >= record.membership().epoch();
  }
}
