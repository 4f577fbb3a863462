package io.ashlar.controller.attachment;

import io.ashlar.control.v1.ShareReport;
import io.ashlar.controller.attachment.share.ShareAccess;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.Exclusion;
import io.ashlar.controller.state.FileSystemRepair;
import io.ashlar.controller.state.Publication;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.RollbackJob;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.VolumeRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/** Attaches a shared volume by editing its list of clients. The leader runs the server. */
public final class SharedAttachments {
  private static final Duration POLL = Duration.ofMillis(500);

  private final Cluster cluster;
  private final VolumeRecords records;
  private final ShareAccess access;

  public SharedAttachments(Cluster cluster, VolumeRecords records) {
    this.cluster = cluster;
    this.records = records;
    this.access = new ShareAccess(cluster);
  }

  /** Returns once the server admits the node. */
  VolumeRecord attach(VolumeRecord record, Publication client, Deadline deadline) {
    String id = record.id().value();
    if (!record.shared()) {
      throw Checks.invalid(
          "volume %s was created for one node and cannot be published as %s: clone it into a volume"
              + " with that access mode",
          id, client.use().accessMode());
    }
    Versioned<VolumeRecord> volume =
        records
            .update(id, now -> withClient(now, client))
            .orElseThrow(() -> VolumeRecords.notFound(id));
    var _ = access.inform(client.node(), volume); // its gateway starts while the server does
    return awaitServer(id, deadline, "has not started", ShareReport::getClientsEnforced);
  }

  private VolumeRecord withClient(VolumeRecord record, Publication client) {
    if (!record.visible()) {
      throw VolumeRecords.notFound(record.id().value());
    }
    Exclusion.require(record, Exclusion.Request.ATTACH);
    Optional<Publication> known = Share.of(record).client(client.node());
    if (known.isPresent()) {
      if (!known.get().equals(client)) {
        throw new RefusedException(
            Kind.CONFLICT,
            "volume %s is already published on node %s with different access",
            record.id(),
            client.node());
      }
      return record;
    }
    // The attacher republishes what it finds missing, which would undo a fence.
    if (!cluster.nodes().isReachable(client.node())) {
      throw new RefusedException(
          Kind.UNREACHABLE,
          "node %s is unreachable: start it, or use the volume on another node",
          client.node());
    }
    return record.withShare(Share.of(record).with(client));
  }

  /**
   * Returns once the node is disconnected and, after the last client, the volume is detached.
   *
   * @param node empty for all
   */
  void detach(String id, String node, Deadline deadline) {
    Optional<Versioned<VolumeRecord>> volume =
        records.update(
            id, now -> now.withShare(node.isEmpty() ? Share.UNUSED : Share.of(now).without(node)));
    while (volume.isPresent()
        && (isStopping(volume.get().value()) || !access.isEnforced(volume.get()))) {
      pause(id, deadline, "has not disconnected the node", "");
      volume = records.find(id);
    }
  }

  private static boolean isStopping(VolumeRecord record) {
    return record.share().isEmpty()
        && RestoreChanges.unfinished(record).isEmpty()
        && !RollbackJob.holds(record)
        && !FileSystemRepair.holds(record)
        && record.membership().attachment().isPresent();
  }

  /** Without clients, the file system grows when the server next starts. */
  public void awaitExpansion(VolumeRecord record, Deadline deadline) {
    if (record.share().isPresent()) {
      var _ =
          awaitServer(
              record.id().value(),
              deadline,
              "has not expanded the file system",
              report -> report.getFileSystemBytes() >= record.spec().sizeBytes());
    }
  }

  private VolumeRecord awaitServer(
      String id, Deadline deadline, String pending, Predicate<ShareReport> done) {
    while (true) {
      Versioned<VolumeRecord> volume = records.require(id);
      VolumeRecord record = volume.value();
      ShareReport report =
          ShareAccess.server(record)
              .map(node -> access.inform(node, volume))
              .orElseGet(() ->
                  ShareReport.newBuilder()
                      .setProblem(cluster.health().of(record).message())
                      .build());
      if (report.getState() == ShareReport.State.SERVING
          && !Share.of(record).address().isEmpty()
          && done.test(report)) {
        return record;
      }
      pause(id, deadline, pending, report.getProblem());
    }
  }

  private void pause(String id, Deadline deadline, String pending, String problem) {
    if (!deadline.pause(POLL)) {
      throw new RefusedException(
          Kind.IN_PROGRESS,
          "the NFS server of volume %s %s yet%s",
          id,
          pending,
          problem.isEmpty() ? "" : ": " + problem);
    }
  }
}
