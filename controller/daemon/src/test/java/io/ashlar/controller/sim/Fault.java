package io.ashlar.controller.sim;

import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

/** What {@link Faults} can start. */
enum Fault {
  NODE_OUTAGE,
  ZONE_OUTAGE,
  BLANK_NODE,
  BLANK_REBOOT,
  NODE_DELETED,
  DRAIN,
  API_OUTAGE,
  FLAKY_API,
  CONTROLLER_CRASH,
  LEADER_CHANGE,
  CORRUPTION,
  FAILED_DISK,
  /** The node never returns, and stays in Kubernetes. */
  NODE_DEATH,
  HUNG_DISK,
  LINK_DOWN,
  TARGET_OUTAGE,
  CLOCK_JUMP,
  UPGRADE,
  STORE_RESTORE;

  /** Those that may last for days and need no administrator, with outages and drains twice. */
  static final List<Fault> PLACEMENT =
      Stream.concat(EnumSet.range(NODE_OUTAGE, FAILED_DISK).stream(), Stream.of(NODE_OUTAGE, DRAIN))
          .toList();
}
