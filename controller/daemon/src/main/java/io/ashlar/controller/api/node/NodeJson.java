package io.ashlar.controller.api.node;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.control.v1.NodeStatsReply;
import io.ashlar.controller.directory.health.Quarantines;
import io.ashlar.controller.placement.Candidate;
import io.ashlar.controller.state.NodeRecord;
import io.ashlar.controller.state.PoolState;
import io.ashlar.model.IndexReserve;
import io.ashlar.network.LinkGraph;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** A node as the API shows it; nodes.yaml says what the fields mean. */
@JsonInclude(JsonInclude.Include.NON_NULL)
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
    List<Pool> pools,
    SortedMap<String, String> topology,
    String agentAddress,
    String replicationAddress,
    List<DiskJson> disks,
    String frontEnd,
    String frontEndWarning,
    List<LinkJson> links,
    boolean linkAtFault) {

  /**
   * @param node with what the volumes' records have put on it
   * @param attached volumes there
   */
  static NodeJson of(
      Candidate node,
      long attached,
      Optional<NodeStatsReply> stats,
      LinkGraph links,
      Quarantines quarantines) {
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
        record.pools().stream().map(Pool::of).toList(),
        record.topology(),
        record.agentAddress(),
        record.replicationAddress(),
        stats.map(it -> DiskJson.allOf(record.id(), it, quarantines)).orElse(null),
        stats.map(NodeStatsReply::getFrontEnd).orElse(null),
        stats.map(NodeStatsReply::getFrontEndWarning).filter(it -> !it.isEmpty()).orElse(null),
        LinkJson.allOf(record.id(), links),
        node.node().cutOff());
  }

  record Pool(String name, long totalBytes, long freeBytes, long reservedBytes, boolean failed) {
    static Pool of(PoolState pool) {
      return new Pool(
          pool.name(),
          pool.totalBytes(),
          pool.freeBytes(),
          IndexReserve.bytes(pool.totalBytes(), pool.freeBytes()),
          pool.failed());
    }
  }
}
