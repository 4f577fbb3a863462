package io.ashlar.controller.api;

import io.ashlar.controller.api.Finding.Severity;
import io.ashlar.controller.internal.observe.UnrecordedReplicas;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.PoolState;
import io.ashlar.controller.state.VolumeFault;
import io.ashlar.controller.state.VolumeRecord;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Whether the data is safe, what is wrong, and what to do about it. */
record StatusResource(ApiContext context) implements Resource {
  @Override
  public String name() {
    return "status";
  }

  @Override
  public List<Resource.Route> routes() {
    return List.of(
        new Resource.Route(HandlerType.GET, "/status", "the status was not read", this::get));
  }

  private record Volumes(int total, Map<String, Long> byState) {}

  private record Nodes(int total, long reachable) {}

  private record Capacity(long totalBytes, long freeBytes, long provisionedBytes) {}

  private record Status(
      String health,
      String summary,
      Volumes volumes,
      Nodes nodes,
      Capacity capacity,
      List<Finding> findings) {}

  private void get(Context exchange) {
    Requests.requireOnly(exchange, Set.of());
    List<VolumeRecord> records =
        context.cluster().volumes().cached().values().stream()
            .filter(VolumeRecord::exists)
            .toList();
    List<NodeStatus> nodes = context.cluster().nodes().all();
    SpaceFindings space =
        new SpaceFindings(context.cluster().space().view(), nodes, context.volumes()::displayName);
    List<VolumeFindings.Volume> volumes = judge(records, space);
    List<Finding> findings = findings(volumes, nodes, space);
    Severity worst = findings.isEmpty() ? Severity.INFO : findings.getFirst().severity();
    Map<String, Long> byState =
        volumes.stream()
            .collect(
                Collectors.groupingBy(
                    it -> it.health().stateText(), TreeMap::new, Collectors.counting()));
    Json.answer(
        exchange,
        200,
        Json.TYPE,
        new Status(
            worst == Severity.INFO ? "ok" : worst.text(),
            summary(worst, volumes),
            new Volumes(volumes.size(), byState),
            new Nodes(nodes.size(), nodes.stream().filter(NodeStatus::reachable).count()),
            capacity(nodes, records),
            findings));
  }

  private List<VolumeFindings.Volume> judge(List<VolumeRecord> records, SpaceFindings space) {
    Cluster cluster = context.cluster();
    VolumeLookup lookup = context.volumes();
    return records.stream()
        .map(
            it ->
                new VolumeFindings.Volume(
                    new Finding.Subject(it.id().value(), lookup.displayName(it)),
                    cluster.health().assess(it),
                    !cluster.nodes().haveSpoken() || cluster.isSure(it),
                    space.isStalled(it.id())))
        .toList();
  }

  private List<Finding> findings(
      List<VolumeFindings.Volume> volumes, List<NodeStatus> nodes, SpaceFindings space) {
    Cluster cluster = context.cluster();
    List<Finding> all =
        new ArrayList<>(
            Findings.ofCluster(context.status().get(), nodes, cluster.nodes().isLivenessKnown()));
    all.addAll(new PowerLossResource(context).findings());
    all.addAll(BackupFindings.of(context.backups()));
    RecoveredSnapshotFindings.of(context).ifPresent(all::add);
    nodes.forEach(
        node -> all.addAll(Findings.ofNode(node, !cluster.volumesOn(node.id()).isEmpty())));
    context
        .statsOfAllNodes()
        .forEach(
            (node, stats) -> {
              stats.getDisksList().forEach(disk -> Findings.ofDisk(node, disk).ifPresent(all::add));
              Findings.ofFrontEnd(node, stats.getFrontEndWarning()).ifPresent(all::add);
            });
    all.addAll(VolumeFindings.of(volumes));
    if (cluster.nodes().isLivenessKnown()) {
      all.addAll(space.all());
    }
    Findings.ofUnrecorded(UnrecordedReplicas.of(cluster)).ifPresent(all::add);
    all.sort(Comparator.comparing(Finding::severity));
    return all;
  }

  private String summary(Severity worst, List<VolumeFindings.Volume> volumes) {
    if (volumes.stream().anyMatch(it -> it.health().has(VolumeFault.Kind.DATA_LOST))) {
      return "Data was lost.";
    }
    if (worst == Severity.CRITICAL) {
      return "Some data cannot be read or written.";
    }
    if (!context.cluster().nodes().isLivenessKnown()
        || volumes.stream().anyMatch(it -> it.health().has(VolumeFault.Kind.UNVERIFIED))) {
      return "The state of the replicas is not known yet.";
    }
    if (volumes.stream().anyMatch(it -> it.health().available() < it.health().copies())) {
      return "No data is lost, but redundancy is reduced.";
    }
    if (volumes.stream().anyMatch(it -> it.health().has(VolumeFault.Kind.CORRUPT_BLOCKS))) {
      return "Some replicas have corrupt blocks, which are being repaired.";
    }
    if (volumes.stream().anyMatch(it -> it.assessed().loss().acknowledged())) {
      return "All replicas are in sync, but some blocks were lost.";
    }
    if (!volumes.isEmpty()) {
      return "Data is safe: all replicas are in sync.";
    }
    return UnrecordedReplicas.of(context.cluster()).volumes() == 0
        ? "There are no volumes yet."
        : "The disks hold volumes that have no record.";
  }

  private static Capacity capacity(List<NodeStatus> nodes, List<VolumeRecord> volumes) {
    List<PoolState> pools =
        nodes.stream()
            .filter(NodeStatus::reachable)
            .flatMap(node -> node.record().pools().stream())
            .filter(pool -> !pool.failed())
            .toList();
    return new Capacity(
        pools.stream().mapToLong(PoolState::totalBytes).sum(),
        pools.stream().mapToLong(PoolState::freeBytes).sum(),
        volumes.stream().mapToLong(it -> it.spec().sizeBytes() * it.replicas().size()).sum());
  }
}
