package io.ashlar.controller.service;

import io.ashlar.controller.attachment.AttachmentService;
import io.ashlar.controller.attachment.SharedAttachments;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.history.Histories;
import io.ashlar.controller.cluster.history.TrustedTime;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.cluster.request.Reconciliation;
import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.cluster.request.VolumeWatch;
import io.ashlar.controller.cluster.tenancy.Ownership;
import io.ashlar.controller.metadata.keys.WrappingKeys;
import io.ashlar.controller.node.NodeOperations;
import io.ashlar.controller.platform.Attention;
import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.protection.branch.BranchService;
import io.ashlar.controller.protection.replace.ReplaceService;
import io.ashlar.controller.protection.rewind.RewindService;
import io.ashlar.controller.protection.rewind.RollbackService;
import io.ashlar.controller.protection.trash.TrashService;
import io.ashlar.controller.snapshot.GroupSnapshotService;
import io.ashlar.controller.snapshot.SnapshotIndex;
import io.ashlar.controller.snapshot.SnapshotService;
import io.ashlar.controller.volume.ClaimSource;
import io.ashlar.controller.volume.TrashPolicy;
import io.ashlar.controller.volume.VolumeService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The services of one controller, and how long one kind of caller waits for them. Adapters hold
 * this; a service gets only what it uses.
 */
public record Services(
    Ports ports,
    VolumeRecords records,
    VolumeService volumes,
    SnapshotService snapshots,
    GroupSnapshotService groupSnapshots,
    AttachmentService attachments,
    NodeOperations nodes,
    TrashService trash,
    RewindService rewinds,
    Duration timeout) {
  /** What the services are built on. */
  public record Ports(
      Cluster cluster,
      Attention attention,
      VolumeWatch watch,
      ClaimSource claims,
      WrappingKeys keys,
      TrashPolicy trash,
      Histories.Backups backups,
      Optional<TrustedTime> trustedTime) {}

  /**
   * @param callWait the longest that a request waits; below a millisecond, none ever does
   */
  public static Services create(Ports ports, Duration callWait) {
    Cluster cluster = ports.cluster();
    Reconciliation reconciliation = new Reconciliation(cluster, ports.attention(), ports.watch());
    VolumeRecords records = new VolumeRecords(cluster, reconciliation, callWait);
    SnapshotIndex index = new SnapshotIndex(cluster, ports.watch());
    SnapshotService snapshots = new SnapshotService(cluster, records, reconciliation, index);
    SharedAttachments shared = new SharedAttachments(cluster, records);
    VolumeService volumes =
        new VolumeService(
            cluster,
            records,
            reconciliation,
            snapshots,
            shared,
            ports.claims(),
            ports.keys(),
            ports.trash());
    return new Services(
        ports,
        records,
        volumes,
        snapshots,
        new GroupSnapshotService(cluster, records, reconciliation, index, snapshots),
        new AttachmentService(cluster, records, reconciliation, shared),
        new NodeOperations(cluster),
        new TrashService(cluster, records, volumes, snapshots, ports.trash().claims()),
        new RewindService(
            cluster,
            records,
            volumes,
            new Histories(cluster, ports.backups()),
            ports.trash().claims(),
            _ -> true),
        callWait);
  }

  /** The same services, for callers that wait at most this long. */
  public Services waiting(Duration longest) {
    return longest.compareTo(timeout) < 0
        ? new Services(
            ports,
            records,
            volumes,
            snapshots,
            groupSnapshots,
            attachments,
            nodes,
            trash,
            rewinds,
            longest)
        : this;
  }

  /** The same services, for one request of a tenant. */
  public Services restrictedTo(Ownership ownership) {
    return new Services(
        ports,
        records,
        volumes,
        snapshots,
        groupSnapshots,
        attachments,
        nodes,
        trash,
        rewinds.restrictedTo(ownership::owns),
        timeout);
  }

  /** For a request that starts now. */
  public Deadline deadline() {
    return Deadline.after(cluster().platform(), timeout);
  }

  public Cluster cluster() {
    return ports.cluster();
  }

  public Histories histories() {
    return new Histories(cluster(), ports.backups());
  }

  /** Empty without an orchestrator. */
  public Optional<ClaimObjects> claimObjects() {
    return ports.trash().claims();
  }

  public RollbackService rollbacks() {
    return new RollbackService(cluster(), records);
  }

  public ReplaceService replacements() {
    return new ReplaceService(cluster(), records, claimObjects(), List.of());
  }

  /** Empty without an orchestrator. */
  public Optional<BranchService> branches() {
    return claimObjects()
        .map(it -> new BranchService(cluster(), volumes, snapshots, groupSnapshots, rewinds, it));
  }
}
