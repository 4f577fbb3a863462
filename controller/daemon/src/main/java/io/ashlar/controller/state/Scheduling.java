package io.ashlar.controller.state;

import java.util.Locale;

/**
 * What an operator wants of a node with respect to copies. Attachments are Kubernetes' to place.
 */
public enum Scheduling {
  /** It takes copies. */
  ACTIVE,
  /** It keeps the copies that it has and gets no others. */
  CORDONED,
  /** Its copies go to other nodes. */
  DRAINING;

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
