package io.ashlar.sanity.faults;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;

/** What can befall one of the cluster's machines for a while; all of it is mended after a round. */
enum Fault {
  /** The daemon dies, and its launcher brings it back. */
  KILLED(4),
  /** The daemon stands still, as if its processor was somebody else's. */
  STOPPED(4),
  /** Neither hears nor is heard. */
  CUT_OFF(3),
  /** Is heard, but hears nobody. */
  DEAF(2),
  /** Hears all, but nobody hears it. */
  MUTE(2),
  /** A part of what comes to it is lost. */
  LOSSY(2),
  /** Everything to it and from it takes longer. */
  FAR_AWAY(2),
  /** All its processes end at once. */
  SWITCHED_OFF(3),
  /** Its disk answers everything with EIO; it is used again after a restart of the daemon. */
  DISK_BROKEN(3),
  /** Its disk has no room left. */
  DISK_FULL(2),
  /** The switch drops its packets to and from all other nodes, but not the controller's. */
  ISOLATED(2),
  /** The switch drops only the packets that other nodes send to it. */
  ISOLATED_INBOUND(2),
  /** The switch drops its packets to and from one node. */
  PEER_BLOCKED(3),
  /** Its link is down for three seconds and up for one, repeatedly. */
  FLAPPING(3),
  /** The switch drops 3% of its packets, each way. */
  SWITCH_LOSS(2),
  /** The switch drops its full-sized frames. */
  MTU_MISMATCH(2);

  /** All but the gray link faults. A change gives the seed that CI runs another meaning. */
  static Set<Fault> basic() {
    return EnumSet.range(KILLED, DISK_FULL);
  }

  /** Packets in a hundred. */
  private static final int LOST = 10;

  private static final int DELAY_MILLIS = 20;

  /** How often it is drawn. */
  final int weight;

  Fault(int weight) {
    this.weight = weight;
  }

  boolean canBefall(Machine machine) {
    return machine.isNode() || (this != DISK_BROKEN && this != DISK_FULL);
  }

  void begin(Machine machine) throws IOException, InterruptedException {
    switch (this) {
      case KILLED -> machine.act("kill");
      case STOPPED -> machine.act("kill", "STOP");
      case CUT_OFF -> machine.act("cut");
      case DEAF -> machine.filter("input", "iifname eth0 drop");
      case MUTE -> machine.filter("output", "oifname eth0 drop");
      case LOSSY ->
          machine.filter("input", "iifname eth0 numgen random mod 100 < " + LOST + " drop");
      case FAR_AWAY -> machine.act("delay", Integer.toString(DELAY_MILLIS));
      case SWITCHED_OFF -> machine.act("poweroff");
      case DISK_BROKEN -> machine.act("break");
      case DISK_FULL -> machine.ballast().orElseThrow().fill();
      case ISOLATED -> machine.act("block");
      case ISOLATED_INBOUND -> machine.act("block", "in");
      case PEER_BLOCKED -> machine.act("block", machine.name().equals("node1") ? "node2" : "node1");
      case FLAPPING -> machine.act("flap", "3", "1");
      case SWITCH_LOSS -> machine.act("lose", "3");
      case MTU_MISMATCH -> machine.act("mtu", "1200");
    }
  }

  void end(Machine machine) throws IOException, InterruptedException {
    switch (this) {
      case KILLED -> {}
      case STOPPED -> machine.act("kill", "CONT");
      case CUT_OFF,
          FAR_AWAY,
          ISOLATED,
          ISOLATED_INBOUND,
          PEER_BLOCKED,
          FLAPPING,
          SWITCH_LOSS,
          MTU_MISMATCH ->
          machine.act("heal");
      case DEAF, MUTE, LOSSY -> machine.filterNothing();
      case SWITCHED_OFF -> machine.act("start");
      case DISK_BROKEN -> {
        machine.act("mend");
        machine.act("kill");
      }
      case DISK_FULL -> machine.ballast().orElseThrow().free();
    }
  }
}
