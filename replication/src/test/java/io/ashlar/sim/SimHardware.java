package io.ashlar.sim;

import io.ashlar.model.FeatureLevel;
import io.ashlar.model.NodeId;
import io.ashlar.model.internal.Feature;
import io.ashlar.wire.Message;
import io.ashlar.wire.internal.FlushNotice;
import io.ashlar.wire.internal.Probe;
import io.ashlar.wire.internal.Sweep;
import java.util.HashMap;
import java.util.Map;

/** The disks, network and releases that a seed draws. */
final class SimHardware {
  private final SimEvents events;
  private final SimRng rng;
  private final DiskProfile disk;
  private final LinkProfile link;
  private final Map<NodeId, ServiceQueue> interfaces = new HashMap<>();
  private final Map<NodeId, Long> upgradedAt = new HashMap<>();
  private final boolean startsReleased;
  private final boolean upgrades;
  private final int releasedLevel;

  SimHardware(SimEvents events, SimRng rng, int releasedLevel) {
    this.releasedLevel = releasedLevel;
    this.events = events;
    this.rng = rng;
    this.disk = rng.oneIn(3) ? DiskProfile.draw(rng) : null;
    this.link = rng.oneIn(3) ? LinkProfile.draw(rng) : null;
    this.startsReleased = rng.oneIn(4);
    this.upgrades = rng.oneIn(2);
  }

  boolean startsReleased() {
    return startsReleased;
  }

  /** Null for disks that load never slows. */
  DiskProfile disk() {
    return disk;
  }

  /**
   * A release's level while a node runs it. After its upgrade each node learns the newest level at
   * its own time.
   */
  int featureLevel(NodeId node) {
    boolean raised =
        !startsReleased
            || (upgrades
                && events.now()
                    >= upgradedAt.computeIfAbsent(
                        node, _ -> rng.between(5, 25) * SimCluster.SECOND));
    return raised ? FeatureLevel.SUPPORTED : releasedLevel;
  }

  /** The time that a message spends on the network, besides random delays. */
  long transmit(NodeId from, Message message) {
    requireKnown(message, upgrades ? FeatureLevel.SUPPORTED : featureLevel(from));
    return link == null
        ? 0
        : link.transmit(
            interfaces.computeIfAbsent(from, _ -> new ServiceQueue()),
            events.now(),
            SimMessages.frameBytes(message));
  }

  static void requireKnown(Message message, int featureLevel) {
    if (!Feature.SWEEPS.enabledAt(featureLevel)
        && (message instanceof Sweep || message instanceof Probe)) {
      throw new SimFailure("0.3.0 cannot decode " + message);
    }
    if (!Feature.DISK_ORDER.enabledAt(featureLevel)
        && (message instanceof Sweep.Locate || message instanceof Sweep.Located)) {
      throw new SimFailure("0.4.0 cannot decode " + message);
    }
    if (!Feature.POOL_RESERVE.enabledAt(featureLevel) && message instanceof Sweep.Reserve) {
      throw new SimFailure("a reserve is asked for at feature level " + featureLevel);
    }
    if (!Feature.REPLICA_COMPARISON.enabledAt(featureLevel) && message instanceof Sweep.Compare) {
      throw new SimFailure("0.5.0 cannot decode " + message);
    }
    if (!Feature.FLUSH_NOTICES.enabledAt(featureLevel) && message instanceof FlushNotice) {
      throw new SimFailure("0.6.0 cannot decode " + message);
    }
  }
}
