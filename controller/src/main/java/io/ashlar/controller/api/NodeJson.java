package io.ashlar.controller.api;

import io.ashlar.controller.placement.Candidate;
import io.ashlar.controller.state.NodeRecord;
import io.ashlar.controller.state.PoolState;
import java.util.List;
import java.util.SortedMap;

/** A node as the API shows it; nodes.yaml says what the fields mean. */
record NodeJson(
    String name,
    boolean reachable,
    String scheduling,
    boolean computeOnly,
    String zone,
    String version,
    int copies,
    long provisionedBytes,
    long attached,
    int maxVolumes,
    List<PoolState> pools,
    SortedMap<String, String> topology,
    String agentAddress,
    String replicationAddress) {

  /**
   * @param node with what the volumes' records have put on it
   * @param attached volumes there
   */
  static NodeJson of(Candidate node, long attached) {
    NodeRecord record = node.node().record();
    return new NodeJson(
        record.id().value(),
        node.node().reachable(),
        record.scheduling().text(),
        node.node().computeOnly(),
        node.zone(),
        record.version(),
        node.copies(),
        node.provisionedBytes(),
        attached,
        record.maxVolumes(),
        record.pools(),
        record.topology(),
        record.agentAddress(),
        record.replicationAddress());
  }
}
