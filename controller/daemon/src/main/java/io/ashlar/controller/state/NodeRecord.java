package io.ashlar.controller.state;

import io.ashlar.model.NodeId;
import io.ashlar.model.StoredAs;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node as it last registered. Kept so that a new controller knows where to call before nodes call
 * it.
 *
 * @param stateDirId random id of its state directory
 * @param instance random per start of its process
 * @param maxVolumes attach limit, 0 for none
 * @param scheduling by an operator; a node that registers anew keeps it
 * @param flushes what its coordinators have reported beyond their volumes' records
 */
public record NodeRecord(
    @StoredAs("id") NodeId id,
    @StoredAs("stateDirId") long stateDirId,
    @StoredAs("instance") long instance,
    @StoredAs("bootId") String bootId,
    @StoredAs("topology") SortedMap<String, String> topology,
    @StoredAs("pools") List<PoolState> pools,
    @StoredAs("agentAddress") String agentAddress,
    @StoredAs("replicationAddress") String replicationAddress,
    @StoredAs("maxVolumes") int maxVolumes,
    @StoredAs("version") String version,
    @StoredAs("scheduling") Scheduling scheduling,
    @StoredAs(value = "disks", omitEmpty = true) Optional<RecordedDisks> disks,
    @StoredAs(value = "flushes", omitEmpty = true) List<FlushMark> flushes) {

  public NodeRecord {
    scheduling = Objects.requireNonNullElse(scheduling, Scheduling.ACTIVE); // older ones lack it
    topology = new TreeMap<>(topology);
    pools = List.copyOf(pools);
    disks = Objects.requireNonNullElse(disks, Optional.empty());
    flushes = flushes == null ? List.of() : List.copyOf(flushes);
  }

  /** With no flush reports. */
  public NodeRecord(
      NodeId id,
      long stateDirId,
      long instance,
      String bootId,
      SortedMap<String, String> topology,
      List<PoolState> pools,
      String agentAddress,
      String replicationAddress,
      int maxVolumes,
      String version,
      Scheduling scheduling,
      Optional<RecordedDisks> disks) {
    this(
        id,
        stateDirId,
        instance,
        bootId,
        topology,
        pools,
        agentAddress,
        replicationAddress,
        maxVolumes,
        version,
        scheduling,
        disks,
        List.of());
  }

  public NodeRecord withFlushes(List<FlushMark> next) {
    return new NodeRecord(
        id,
        stateDirId,
        instance,
        bootId,
        topology,
        pools,
        agentAddress,
        replicationAddress,
        maxVolumes,
        version,
        scheduling,
        disks,
        next);
  }

  /** With no recorded disks. */
  public NodeRecord(
      NodeId id,
      long stateDirId,
      long instance,
      String bootId,
      SortedMap<String, String> topology,
      List<PoolState> pools,
      String agentAddress,
      String replicationAddress,
      int maxVolumes,
      String version,
      Scheduling scheduling) {
    this(
        id,
        stateDirId,
        instance,
        bootId,
        topology,
        pools,
        agentAddress,
        replicationAddress,
        maxVolumes,
        version,
        scheduling,
        Optional.empty());
  }

  public NodeRecord withDisks(RecordedDisks next) {
    return new NodeRecord(
        id,
        stateDirId,
        instance,
        bootId,
        topology,
        pools,
        agentAddress,
        replicationAddress,
        maxVolumes,
        version,
        scheduling,
        Optional.of(next).filter(it -> !it.equals(RecordedDisks.NONE)),
        flushes);
  }

  /** As a node registers. */
  public NodeRecord(
      NodeId id,
      long stateDirId,
      long instance,
      String bootId,
      SortedMap<String, String> topology,
      List<PoolState> pools,
      String agentAddress,
      String replicationAddress,
      int maxVolumes,
      String version) {
    this(
        id,
        stateDirId,
        instance,
        bootId,
        topology,
        pools,
        agentAddress,
        replicationAddress,
        maxVolumes,
        version,
        Scheduling.ACTIVE);
  }

  public NodeRecord withScheduling(Scheduling next) {
    return new NodeRecord(
        id,
        stateDirId,
        instance,
        bootId,
        topology,
        pools,
        agentAddress,
        replicationAddress,
        maxVolumes,
        version,
        next,
        disks,
        flushes);
  }

  public NodeRecord withPools(List<PoolState> next) {
    return new NodeRecord(
        id,
        stateDirId,
        instance,
        bootId,
        topology,
        next,
        agentAddress,
        replicationAddress,
        maxVolumes,
        version,
        scheduling,
        disks,
        flushes);
  }
}
