package io.ashlar.controller.status.diagnosis;

import io.ashlar.control.v1.Disk;
import io.ashlar.control.v1.DiskTiming;
import io.ashlar.control.v1.IoTotals;
import io.ashlar.control.v1.NodeStatsReply;
import io.ashlar.control.v1.ReplicaTiming;
import io.ashlar.control.v1.ResyncProgress;
import io.ashlar.control.v1.VolumeIo;
import io.ashlar.control.v1.VolumeTiming;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.status.diagnosis.Diagnosis.Competitor;
import io.ashlar.controller.status.diagnosis.Diagnosis.Device;
import io.ashlar.controller.status.diagnosis.Diagnosis.Measurement;
import io.ashlar.controller.status.diagnosis.Diagnosis.Replica;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The difference between two samples of the nodes' cumulative statistics. Pure. */
record StatsWindow(Map<NodeId, NodeStatsReply> before, Map<NodeId, NodeStatsReply> after) {
  static Optional<NodeId> coordinator(VolumeRecord volume) {
    return volume.membership().coordinator().map(CoordinatorRef::node);
  }

  boolean covers(NodeId node, VolumeRecord volume) {
    return Stream.of(before, after)
        .allMatch(
            it -> it.containsKey(node) && it.get(node).containsVolumeTimings(volume.id().value()));
  }

  /** 0 if the node did not respond, or its counters were reset. */
  private long delta(NodeId node, ToLongFunction<NodeStatsReply> counter) {
    return before.containsKey(node) && after.containsKey(node)
        ? Math.max(0, counter.applyAsLong(after.get(node)) - counter.applyAsLong(before.get(node)))
        : 0;
  }

  private NodeStatsReply latest(NodeId node) {
    return after.getOrDefault(node, NodeStatsReply.getDefaultInstance());
  }

  private static VolumeTiming timing(NodeStatsReply stats, VolumeRecord volume) {
    return stats.getVolumeTimingsOrDefault(volume.id().value(), VolumeTiming.getDefaultInstance());
  }

  String waitingFor(NodeId node, VolumeRecord volume) {
    return timing(latest(node), volume).getWaitingFor();
  }

  private long io(
      NodeId node, VolumeRecord volume, boolean withReads, ToLongFunction<IoTotals> field) {
    return delta(
        node,
        stats -> {
          VolumeIo io = stats.getIoOrDefault(volume.id().value(), VolumeIo.getDefaultInstance());
          return field.applyAsLong(io.getWrite())
              + field.applyAsLong(io.getFlush())
              + (withReads ? field.applyAsLong(io.getRead()) : 0);
        });
  }

  Measurement measure(NodeId node, VolumeRecord volume, List<Replica> replicas) {
    long requests = io(node, volume, true, IoTotals::getOps);
    long served = mean(io(node, volume, true, IoTotals::getNanos), requests);
    long limit = mean(delta(node, it -> timing(it, volume).getLimitNanos()), requests);
    long fair = mean(delta(node, it -> timing(it, volume).getFairQueueNanos()), requests);
    // The parts of a large request run in parallel, and a replica sees only some of the reads.
    long atReplicas =
        replicas.stream()
            .mapToLong(it -> mean(it.totalNanos(), Math.max(requests, it.requests())))
            .max()
            .orElse(0);
    return new Measurement(
        delta(node, NodeStatsReply::getSampledNanos),
        requests,
        io(node, volume, true, IoTotals::getBytes),
        limit + fair + served,
        limit,
        fair,
        Math.max(0, served - atReplicas),
        timing(latest(node), volume).getOldestRequestNanos(),
        replicas);
  }

  Replica replica(
      NodeId node,
      VolumeRecord volume,
      Member member,
      List<Device> disks,
      List<Competitor> competitors) {
    Function<NodeStatsReply, ReplicaTiming> own =
        it ->
            timing(it, volume)
                .getReplicasOrDefault(member.replica(), ReplicaTiming.getDefaultInstance());
    long requests = delta(node, it -> own.apply(it).getRequests());
    long total = mean(delta(node, it -> own.apply(it).getRequestNanos()), requests);
    long roundTrip = member.node().equals(node) ? 0 : own.apply(latest(node)).getRoundTripNanos();
    long link = requests == 0 ? roundTrip : Math.min(roundTrip, total);
    return new Replica(
        member.node().value(), requests, link, Math.max(0, total - link), disks, competitors);
  }

  /** Those of the coordinator's node and of the in-sync replicas' nodes. */
  List<LoopLoad> loops(VolumeRecord volume) {
    List<LoopLoad> loads = new ArrayList<>();
    for (NodeId node : after.keySet()) {
      Set<String> onPath = new HashSet<>();
      Optional.ofNullable(latest(node).getVolumeLoopsMap().get(volume.id().value()))
          .ifPresent(onPath::add);
      volume
          .membership()
          .memberOn(node)
          .filter(Member::inSync)
          .ifPresent(it -> onPath.add(LoopLoad.storeLoopOf(it.pool())));
      long window = delta(node, NodeStatsReply::getSampledNanos);
      if (onPath.isEmpty() || window == 0) {
        continue;
      }
      Set<String> names = before.get(node).getLoopBusyNanosMap().keySet();
      for (String name : names) {
        double busy = (double) delta(node, it -> it.getLoopBusyNanosOrDefault(name, 0));
        loads.add(
            new LoopLoad(node.value(), name, busy / window, names.size(), onPath.contains(name)));
      }
    }
    return loads;
  }

  private Stream<Disk> disksOf(Member member) {
    NodeStatsReply stats = latest(member.node());
    return stats.getDisksList().stream()
        .filter(
            it -> it.getPool().equals(member.pool()) && stats.containsDiskTimings(it.getDiskId()));
  }

  private static DiskTiming device(NodeStatsReply stats, Disk disk) {
    return stats.getDiskTimingsOrDefault(disk.getDiskId(), DiskTiming.getDefaultInstance());
  }

  List<Device> disks(Member member, boolean withPaths) {
    NodeId node = member.node();
    return disksOf(member)
        .map(disk -> {
          long requests = delta(node, it -> device(it, disk).getRequests());
          return new Device(
              withPaths ? disk.getPath() : "",
              requests,
              mean(delta(node, it -> device(it, disk).getRequestNanos()), requests),
              device(latest(node), disk).getOldestRequestNanos());
        })
        .toList();
  }

  Stream<Competitor> backgroundWork(Member member) {
    NodeId node = member.node();
    return disksOf(member)
        .flatMap(disk ->
            device(latest(node), disk).getBackgroundBytesMap().keySet().stream()
                .map(work ->
                    new Competitor(
                        work,
                        true,
                        0,
                        delta(node, it -> device(it, disk).getBackgroundBytesOrDefault(work, 0)))));
  }

  /** A resync reads from every in-sync replica, so it counts at all of the volume's nodes. */
  Optional<Competitor> resync(VolumeRecord volume, String name) {
    return coordinator(volume)
        .map(node ->
            new Competitor(
                "the resync of " + name,
                true,
                0,
                delta(
                    node,
                    it ->
                        it.getResyncsOrDefault(
                                volume.id().value(), ResyncProgress.getDefaultInstance())
                            .getDoneBytes())));
  }

  /** Reads go to the coordinator's own replica, if it has one. */
  Optional<Competitor> clientIo(VolumeRecord volume, String name, NodeId at) {
    return coordinator(volume)
        .map(node -> {
          boolean reads =
              node.equals(at)
                  || volume.membership().memberOn(node).filter(Member::inSync).isEmpty();
          return new Competitor(
              name,
              false,
              io(node, volume, reads, IoTotals::getOps),
              io(node, volume, reads, IoTotals::getBytes));
        });
  }

  private static long mean(long sum, long count) {
    return count == 0 ? 0 : sum / count;
  }
}
