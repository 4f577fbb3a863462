package io.ashlar.controller.recovery;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;

/**
 * The volumes that have replicas but no record.
 *
 * @param nodes that responded
 * @param absentNodes registered nodes that did not, and are not declared lost
 */
public record RecoveryPlan(List<String> nodes, List<String> absentNodes, List<Volume> volumes) {
  /** The API's document describes each state. */
  public enum State {
    READY,
    AT_RISK,
    WAITING,
    CONFLICT,
    UNKNOWN,
    RECOVERED;

    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Name and claim are empty if unknown. */
  public record Volume(
      String id,
      String name,
      String claim,
      long sizeBytes,
      int snapshots,
      List<String> nodes,
      State state,
      String detail) {}
}
