package io.ashlar.runtime;

import io.ashlar.block.PayloadPool;
import io.ashlar.env.Clock;
import io.ashlar.env.Connector;
import io.ashlar.env.RecordStore;
import io.ashlar.env.Rng;
import io.ashlar.env.Timers;
import io.ashlar.env.Workers;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.protocol.Timing;
import io.ashlar.wire.Message;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * What a node's loop is given by its surroundings.
 *
 * @param bootId identity of this boot of the host: changes exactly when unsynced writes may be lost
 * @param stateDirId random id of the node's state directory, which one process at a time holds
 *     locked
 * @param log takes one line an event
 */
public record NodePorts(
    long cluster,
    NodeId node,
    String bootId,
    long stateDirId,
    Clock clock,
    Timers timers,
    Workers workers,
    Rng rng,
    Connector<Message> connector,
    RecordStore records,
    PayloadPool pool,
    Timing timing,
    BiConsumer<VolumeId, String> log) {

  /**
   * The ports of another loop of the same node. Clock, random source and log must be thread-safe.
   */
  public NodePorts on(
      Timers loop,
      Workers itsWorkers,
      Connector<Message> itsConnector,
      RecordStore itsRecords,
      PayloadPool itsPool) {
    return new NodePorts(
        cluster,
        node,
        bootId,
        stateDirId,
        clock,
        loop,
        itsWorkers,
        rng,
        itsConnector,
        itsRecords,
        itsPool,
        timing,
        log);
  }

  /**
   * The same ports, whose connections take turns on other loops. Those do their TLS and framing.
   */
  public NodePorts connectingOn(
      List<? extends Timers> loops, List<? extends Connector<Message>> connectors) {
    int[] turn = {0};
    Connector<Message> elsewhere =
        (to, handler) -> {
          int index = Math.floorMod(turn[0]++, loops.size());
          Timers loop = loops.get(index);
          loop.after(
              0, () -> connectors.get(index).connect(to, new CrossLoopLink(loop, timers, handler)));
        };
    return loops.contains(timers) ? this : on(timers, workers, elsewhere, records, pool);
  }

  /**
   * The same ports, whose busy connections move to the other loops.
   *
   * @param loops all volume loops, including this one
   * @param hysteresis the least number of requests between two moves of a connection
   */
  public NodePorts spreadingOver(
      List<? extends Timers> loops, List<? extends Connector<Message>> connectors, int hysteresis) {
    if (loops.size() == 1) {
      return this;
    }
    Deque<MigratingLink.Loop> spare = new ArrayDeque<>();
    for (int i = 1; i < loops.size(); i++) {
      // Backwards, because the next loop gets the next volume.
      int index = Math.floorMod(loops.indexOf(timers) - i, loops.size());
      spare.add(new MigratingLink.Loop(loops.get(index), connectors.get(index)));
    }
    MigratingLink.Loop home = new MigratingLink.Loop(timers, connector);
    Connector<Message> spreading =
        (to, handler) ->
            connector.connect(
                to, new MigratingLink(home, spare, new LinkLoad(hysteresis), handler));
    return on(timers, workers, spreading, records, pool);
  }
}
