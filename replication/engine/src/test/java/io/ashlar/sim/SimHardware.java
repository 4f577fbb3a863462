package io.ashlar.sim;

import io.ashlar.model.NodeId;
import io.ashlar.wire.Message;
import java.util.HashMap;
import java.util.Map;

/** The disks and network that a seed draws. */
final class SimHardware {
  private final SimEvents events;
  private final DiskProfile disk;
  private final LinkProfile link;
  private final Map<NodeId, ServiceQueue> interfaces = new HashMap<>();

  SimHardware(SimEvents events, SimRng rng) {
    this.events = events;
    this.disk = rng.oneIn(3) ? DiskProfile.draw(rng) : null;
    this.link = rng.oneIn(3) ? LinkProfile.draw(rng) : null;
  }

  /** Null for disks that load never slows. */
  DiskProfile disk() {
    return disk;
  }

  /** The time that a message spends on the network, besides random delays. */
  long transmit(NodeId from, Message message) {
    return link == null
        ? 0
        : link.transmit(
            interfaces.computeIfAbsent(from, _ -> new ServiceQueue()),
            events.now(),
            SimMessages.frameBytes(message));
  }
}
