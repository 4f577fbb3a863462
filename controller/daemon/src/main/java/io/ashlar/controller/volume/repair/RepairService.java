package io.ashlar.controller.volume.repair;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.directory.health.Availability;
import io.ashlar.controller.state.Exclusion;
import io.ashlar.controller.state.FileSystemRepair;
import io.ashlar.controller.state.FormatState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeUse;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.Optional;

/** Requests file system repairs, which {@link RepairReconciler} carries out. */
public record RepairService(Cluster cluster, VolumeRecords records) {

  /** Returns at once. Joins an unfinished repair of the same kind. */
  public VolumeRecord begin(String volumeId, boolean dryRun) {
    return records
        .update(volumeId, volume -> begun(volume, dryRun))
        .orElseThrow(() -> VolumeRecords.notFound(volumeId))
        .value();
  }

  private VolumeRecord begun(VolumeRecord volume, boolean dryRun) {
    if (!volume.visible()) {
      throw VolumeRecords.notFound(volume.id().value());
    }
    if (FileSystemRepair.isRunning(volume) && volume.repair().orElseThrow().dryRun() == dryRun) {
      return volume;
    }
    // It needs the device, and changes the content.
    Exclusion.require(volume, Exclusion.Request.ATTACH);
    Exclusion.require(volume, Exclusion.Request.REPLACE);
    Optional<String> obstacle = obstacle(volume, dryRun);
    if (obstacle.isPresent()) {
      throw new RefusedException(
          Kind.WRONG_STATE, "volume %s %s", volume.spec().name(), obstacle.get());
    }
    return FileSystemRepair.begun(volume, dryRun, cluster.platform().epochMillis());
  }

  private Optional<String> obstacle(VolumeRecord volume, boolean dryRun) {
    if (volume.spec().uses().stream().allMatch(VolumeUse::block)
        || volume.membership().isMultiAttached()) {
      return Optional.of(
          "is a raw block volume: repair its content from the pod or machine that uses it");
    }
    if (volume.format() != FormatState.FORMATTED || volume.fsType().isEmpty()) {
      return Optional.of("has no file system yet");
    }
    if (!dryRun && volume.publication().isPresent() && volume.publication().get().readOnly()) {
      return Optional.of("is attached read-only: stop its pods, or detach it");
    }
    Optional<String> full = FullPools.describe(cluster, volume);
    if (!dryRun && full.isPresent()) {
      return Optional.of("needs free space for a repair, but " + full.get());
    }
    if (!cluster.nodes().isLivenessKnown()) {
      return Optional.empty();
    }
    return Availability.blockingReason(volume, cluster.health().of(volume))
        .map(reason -> reason + ": follow the advice of 'ashlar status' first");
  }

  /** What the tool has printed so far; empty if its node is unreachable or has restarted. */
  public String output(VolumeId volume, FileSystemRepair repair) {
    if (repair.node().isEmpty() || !cluster.nodes().isReachable(new NodeId(repair.node()))) {
      return "";
    }
    try {
      return cluster
          .agents()
          .repairOutput(new NodeId(repair.node()), volume, repair.requestedMillis());
    } catch (AgentException unavailable) {
      return "";
    }
  }
}
