package io.ashlar.controller.placement;

import io.ashlar.model.NodeId;
import java.time.Duration;

/** The replacement of one healthy replica by one on another node, or in another disk class. */
public record Move(Reason reason, NodeId from, Placement.Chosen to) {
  /** Most urgent first. */
  public enum Reason {
    RULES("to satisfy the placement rules", Duration.ofSeconds(15)),
    CLASS("to change its disk class", Duration.ofSeconds(15)),
    SPACE("because its pool is filling", Duration.ofSeconds(15)),
    LOCALITY("to follow the pod", Duration.ofSeconds(15)),
    SPREAD("to spread over failure domains", Duration.ofMinutes(1)),
    LOAD("to balance the nodes", Duration.ofMinutes(10));

    private final String text;
    private final Duration delay;

    Reason(String text, Duration delay) {
      this.text = text;
      this.delay = delay;
    }

    public String text() {
      return text;
    }

    /** How long the nodes involved must have been in service and unchanged. */
    public Duration delay() {
      return delay;
    }
  }
}
