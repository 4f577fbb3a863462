package io.ashlar.controller.directory.telemetry;

import io.ashlar.control.v1.Disk;
import io.ashlar.control.v1.FileSystemFigures;
import io.ashlar.control.v1.FileSystemStatsGrpc;
import io.ashlar.control.v1.MeasureRequest;
import io.ashlar.control.v1.NodeStatsGrpc;
import io.ashlar.control.v1.NodeStatsReply;
import io.ashlar.control.v1.NodeStatsRequest;
import io.ashlar.control.v1.ReplicaUsage;
import io.ashlar.controller.directory.NodeChannels;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.FileSystemUse;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeUsage;
import io.ashlar.controller.state.VolumeUse;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The nodes' disks, space usage, I/O counters and resyncs. Thread-safe. */
public final class NodeStats {
  private static final Logger log = LoggerFactory.getLogger(NodeStats.class);

  private static final Duration MEASURE_TIMEOUT = Duration.ofSeconds(5);

  private final NodeChannels channels;
  private final OnDemand<NodeId, NodeStatsReply> samples = new OnDemand<>(this::query);

  private record Mounted(NodeId node, VolumeId volume) {}

  private final OnDemand<Mounted, FileSystemUse> mounted = new OnDemand<>(this::measure);

  public NodeStats(NodeChannels channels) {
    this.channels = channels;
  }

  /** Omits nodes that are unreachable, slow, or run the first release. */
  public Map<NodeId, NodeStatsReply> of(List<NodeId> nodes) {
    return samples.get(nodes);
  }

  /** Empty if the node does not respond. */
  public List<Disk> disksOf(NodeId node) {
    return of(List.of(node)).getOrDefault(node, NodeStatsReply.getDefaultInstance()).getDisksList();
  }

  /** Of the first in-sync replica whose node responded. */
  public static Optional<ReplicaUsage> usage(
      VolumeRecord volume, Map<NodeId, NodeStatsReply> stats) {
    return volume.membership().members().stream()
        .filter(Member::inSync)
        .flatMap(member -> Stream.ofNullable(stats.get(member.node())))
        .flatMap(node -> Stream.ofNullable(node.getReplicasMap().get(volume.id().value())))
        .findFirst();
  }

  /** By key, with one request to each node. */
  public Map<String, VolumeUsage> usageOf(List<Versioned<VolumeRecord>> volumes) {
    Map<NodeId, NodeStatsReply> stats =
        of(
            volumes.stream()
                .flatMap(it -> it.value().membership().members().stream())
                .map(Member::node)
                .distinct()
                .toList());
    Map<String, VolumeUsage> all = new HashMap<>();
    for (Versioned<VolumeRecord> volume : volumes) {
      usage(volume.value(), stats)
          .ifPresent(
              it -> all.put(volume.key(), new VolumeUsage(it.getUsedBytes(), it.getStoredBytes())));
    }
    return all;
  }

  /** Measured now, unlike the other figures. Omits the volumes that the node cannot measure. */
  public Map<VolumeId, FileSystemUse> fileSystems(NodeId node, List<VolumeId> volumes) {
    return fileSystems(node, volumes, MEASURE_TIMEOUT);
  }

  /** Empty unless the volume has a writable file system mounted on a node that responds. */
  public Optional<FileSystemUse> fileSystemOf(VolumeRecord volume) {
    if (volume.membership().attachment().isEmpty()
        || volume.spec().uses().stream().allMatch(VolumeUse::block)) {
      return Optional.empty();
    }
    Mounted at = new Mounted(volume.membership().attachment().get().node(), volume.id());
    return Optional.ofNullable(mounted.get(List.of(at)).get(at));
  }

  private Optional<FileSystemUse> measure(Mounted at) {
    return Optional.ofNullable(
        fileSystems(at.node(), List.of(at.volume()), OnDemand.TIMEOUT).get(at.volume()));
  }

  private Map<VolumeId, FileSystemUse> fileSystems(
      NodeId node, List<VolumeId> volumes, Duration timeout) {
    MeasureRequest request =
        MeasureRequest.newBuilder()
            .addAllVolumeIds(volumes.stream().map(VolumeId::value).toList())
            .build();
    Map<VolumeId, FileSystemUse> found = new HashMap<>();
    try {
      Map<String, FileSystemFigures> reply =
          channels
              .to(node)
              .map(channel ->
                  FileSystemStatsGrpc.newBlockingStub(channel)
                      .withDeadlineAfter(timeout)
                      .measure(request)
                      .getFileSystemsMap())
              .orElse(Map.of());
      for (VolumeId volume : volumes) {
        FileSystemFigures it = reply.get(volume.value());
        if (it != null) {
          found.put(
              volume,
              new FileSystemUse(
                  it.getUsedBytes(),
                  it.getAvailableBytes(),
                  it.getUsedInodes(),
                  it.getFreeInodes()));
        }
      }
    } catch (StatusRuntimeException failed) {
      log.debug("no file system figures node={} error={}", node, failed.getMessage());
    }
    return found;
  }

  public void invalidate(NodeId node) {
    samples.invalidate(node);
  }

  private Optional<NodeStatsReply> query(NodeId node) {
    try {
      return channels
          .to(node)
          .map(channel ->
              NodeStatsGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(OnDemand.TIMEOUT)
                  .get(NodeStatsRequest.getDefaultInstance()));
    } catch (StatusRuntimeException failed) {
      log.debug("no statistics node={} error={}", node, failed.getMessage());
      return Optional.empty();
    }
  }
}
