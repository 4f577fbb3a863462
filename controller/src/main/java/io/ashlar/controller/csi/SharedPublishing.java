package io.ashlar.controller.csi;

import io.ashlar.control.v1.ShareReport;
import io.ashlar.controller.share.ShareAccess;
import io.ashlar.controller.state.Publication;
import io.ashlar.controller.state.RecoveredRollback;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.store.Records.Versioned;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Publishes a shared volume by editing its list of clients. The leader runs the server. */
final class SharedPublishing {
  private static final Duration POLL = Duration.ofMillis(500);

  private final VolumeWork work;
  private final ShareAccess access;
  private final CallDeadline deadline;

  /** For one call. */
  SharedPublishing(VolumeWork work) {
    this.work = work;
    this.access = new ShareAccess(work.cluster());
    this.deadline = work.deadline();
  }

  /** Returns once the server admits the node. */
  VolumeRecord publish(VolumeRecord record, Publication client) {
    String id = record.id().value();
    if (!record.shared()) {
      throw Requests.invalid(
          "volume %s was created for one node and cannot be published as %s: clone it into a volume"
              + " with that access mode",
          id, client.use().accessMode());
    }
    Versioned<VolumeRecord> volume =
        work.update(id, OptionalLong.empty(), now -> withClient(now, client))
            .orElseThrow(() -> VolumeWork.gone(id));
    var _ = access.inform(client.node(), volume); // its gateway starts while the server does
    return awaitServer(id, "has not started", ShareReport::getClientsEnforced);
  }

  private VolumeRecord withClient(VolumeRecord record, Publication client) {
    if (!record.visible()) {
      throw VolumeWork.gone(record.id().value());
    }
    RestoreChanges.requireFinished(record);
    RecoveredRollback.requireDecided(record);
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
    if (!work.cluster().nodes().isReachable(client.node())) {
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
  void unpublish(String id, String node) {
    Optional<Versioned<VolumeRecord>> volume =
        work.update(
            id,
            OptionalLong.empty(),
            now -> now.withShare(node.isEmpty() ? Share.UNUSED : Share.of(now).without(node)));
    while (volume.isPresent()
        && (isStopping(volume.get().value()) || !access.isEnforced(volume.get()))) {
      pause(id, "has not disconnected the node", "");
      volume = work.find(id);
    }
  }

  private static boolean isStopping(VolumeRecord record) {
    return record.share().isEmpty()
        && RestoreChanges.unfinished(record).isEmpty()
        && record.membership().attachment().isPresent();
  }

  /** Without clients, the file system grows when the server next starts. */
  void awaitExpansion(VolumeRecord record) {
    if (record.share().isPresent()) {
      var _ =
          awaitServer(
              record.id().value(),
              "has not expanded the file system",
              report -> report.getFileSystemBytes() >= record.spec().sizeBytes());
    }
  }

  private VolumeRecord awaitServer(String id, String pending, Predicate<ShareReport> done) {
    while (true) {
      Versioned<VolumeRecord> volume = work.require(id);
      VolumeRecord record = volume.value();
      ShareReport report =
          ShareAccess.server(record)
              .map(node -> access.inform(node, volume))
              .orElseGet(
                  () ->
                      ShareReport.newBuilder()
                          .setProblem(work.cluster().health().of(record).message())
                          .build());
      if (report.getState() == ShareReport.State.SERVING
          && !Share.of(record).address().isEmpty()
          && done.test(report)) {
        return record;
      }
      pause(id, pending, report.getProblem());
    }
  }

  private void pause(String id, String pending, String problem) {
    if (deadline.leftNanos() < 2 * POLL.toNanos() || Thread.currentThread().isInterrupted()) {
      throw new RefusedException(
          Kind.IN_PROGRESS,
          "the NFS server of volume %s %s yet%s",
          id,
          pending,
          problem.isEmpty() ? "" : ": " + problem);
    }
    LockSupport.parkNanos(POLL.toNanos());
  }
}
