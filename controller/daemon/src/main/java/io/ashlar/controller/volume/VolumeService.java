package io.ashlar.controller.volume;

import io.ashlar.controller.attachment.SharedAttachments;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.parameter.ParameterLocks;
import io.ashlar.controller.cluster.parameter.ParameterUpdate;
import io.ashlar.controller.cluster.parameter.Parameters;
import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.cluster.request.Reconciliation;
import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.metadata.keys.WrappingKeys;
import io.ashlar.controller.snapshot.SnapshotService;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The operations on volumes. One that takes a {@link Deadline} throws IN_PROGRESS when it expires,
 * and can be repeated. One that takes {@code atRevision} throws STALE if that is given and the
 * record has changed since.
 */
public final class VolumeService {
  private final Cluster cluster;
  private final VolumeRecords records;
  private final SharedAttachments shared;
  private final VolumeCreator creator;
  private final VolumeUpdater updater;
  private final VolumeDeleter deleter;
  private final LossResolver losses;

  public VolumeService(
      Cluster cluster,
      VolumeRecords records,
      Reconciliation reconciliation,
      SnapshotService snapshots,
      SharedAttachments shared,
      ClaimSource claims,
      WrappingKeys keys,
      TrashPolicy trash) {
    this.cluster = cluster;
    this.records = records;
    this.shared = shared;
    this.creator =
        new VolumeCreator(cluster, reconciliation, snapshots, claims, new DataKeys(keys));
    this.updater = new VolumeUpdater(cluster, records, reconciliation);
    this.deleter = new VolumeDeleter(cluster, records, reconciliation, trash);
    this.losses = new LossResolver(cluster, records);
  }

  /** Returns once the volume can be attached. Idempotent by name. */
  public VolumeRecord create(VolumeRequest request, Deadline deadline) {
    return create(request, Optional.empty(), deadline);
  }

  /** With the settings of {@code template} in place of the defaults. */
  public VolumeRecord create(
      VolumeRequest request, Optional<VolumeRecord> template, Deadline deadline) {
    return creator.create(request, template, Optional.empty(), deadline);
  }

  /** The backup target in which a new claim has to be looked up first. Reads the claim. */
  public Optional<RestoreFrom> restoreTarget(VolumeRequest request) {
    return request.claimName().isEmpty() ? Optional.empty() : creator.restoreTarget(request);
  }

  /** Returns an empty volume that cannot be attached until a restore or import has filled it. */
  public VolumeRecord createForRestore(VolumeRequest request, RestoreSeed seed, Deadline deadline) {
    return creator.create(request, Optional.empty(), Optional.of(seed), deadline);
  }

  /** Returns once the replicas have the new size, but before added replicas are in sync. */
  public VolumeRecord update(
      String volumeId, VolumeUpdate update, OptionalLong atRevision, Deadline deadline) {
    return updater.update(volumeId, update, atRevision, deadline);
  }

  /** Also waits until the server of a shared volume has grown the file system. */
  public VolumeRecord expand(String volumeId, SizeRange size, Deadline deadline) {
    Checks.requireVolumeId(volumeId);
    VolumeRecord expanded =
        update(volumeId, VolumeUpdate.ofSize(size), OptionalLong.empty(), deadline);
    shared.awaitExpansion(expanded, deadline);
    return expanded;
  }

  /** Like {@link #update}, for the owner of a claim: it refuses locked parameters. */
  public void modify(String volumeId, Map<String, String> parameters, Deadline deadline) {
    Checks.requireVolumeId(volumeId);
    Map<String, String> wanted = Parameters.mutable(parameters);
    VolumeRecord record = records.require(volumeId).value();
    Map<String, String> changes = new AutoReplicas(cluster).resolve(record, wanted);
    VolumeUpdate update = new VolumeUpdate(Optional.empty(), ParameterUpdate.parse(changes));
    ParameterLocks.requireKept(Parameters.ofVolume(record), changes);

    var _ = update(volumeId, update, OptionalLong.empty(), deadline);
  }

  /**
   * Succeeds if the volume does not exist. Its replicas remain while it is in the trash or has
   * snapshots.
   */
  public void delete(String volumeId, OptionalLong atRevision, Deadline deadline) {
    deleter.delete(volumeId, atRevision, deadline);
  }

  /**
   * For operators: also deletes a volume whose record is stale, so that its attachment is unknown.
   */
  public void deleteEvenIfStale(String volumeId, OptionalLong atRevision, Deadline deadline) {
    deleter.deleteEvenIfStale(volumeId, atRevision, deadline);
  }

  /**
   * Makes an outdated replica authoritative after all in-sync ones are lost, which discards the
   * writes that it missed. If the record is stale, any replica can be chosen.
   *
   * @param writerIsGone the operator confirms that the last node to use the volume, which could not
   *     be fenced, no longer writes
   */
  public void promote(String volumeId, NodeId node, boolean writerIsGone, OptionalLong atRevision) {
    losses.promote(volumeId, node, writerIsGone, atRevision);
  }

  /** Accepts the loss of the blocks that are known to be lost. Idempotent. */
  public void acknowledgeLoss(String volumeId, OptionalLong atRevision) {
    losses.acknowledgeLoss(volumeId, atRevision);
  }

  /**
   * @param node where the volume would be used; empty for anywhere
   */
  public Capacity capacity(Map<String, String> parameters, Optional<NodeId> node) {
    return Capacity.of(cluster, parameters, node);
  }
}
