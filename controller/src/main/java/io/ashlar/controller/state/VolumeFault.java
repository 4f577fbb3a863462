package io.ashlar.controller.state;

/** Something wrong with a volume that its record does not show. */
public record VolumeFault(Kind kind, String detail) {
  /** With the reason that events and CSI health entries carry. */
  public enum Kind {
    DEAD_MOUNT("DeadMount"),
    OUT_OF_SPACE("OutOfSpace"),
    DATA_LOST("DataLost");

    private final String reason;

    Kind(String reason) {
      this.reason = reason;
    }

    public String reason() {
      return reason;
    }
  }
}
