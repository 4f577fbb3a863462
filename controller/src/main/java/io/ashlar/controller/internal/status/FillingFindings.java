package io.ashlar.controller.internal.status;

import io.ashlar.control.v1.Disk;
import io.ashlar.controller.placement.PoolUsage;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Disks and file systems that fill up although balancing or auto-expand should prevent it. Pure.
 */
final class FillingFindings {

  private FillingFindings() {}

  /** A pool whose disks are all filling has its own finding. */
  static List<Finding> ofDisks(NodeId node, List<Disk> disks) {
    List<Disk> inUse =
        disks.stream()
            .filter(it -> it.getState() == Disk.State.IN_USE && it.getTotalBytes() > 0)
            .toList();
    Set<String> poolsWithSpace =
        inUse.stream()
            .filter(it -> percent(it) < PoolUsage.FILLING.percent())
            .map(Disk::getPool)
            .collect(Collectors.toSet());
    return inUse.stream()
        .filter(
            it ->
                percent(it) >= PoolUsage.ALMOST_FULL.percent()
                    && poolsWithSpace.contains(it.getPool()))
        .map(
            it ->
                new Finding(
                        Finding.Severity.WARNING,
                        FindingCode.DISK_FULL,
                        "Disk %s of node %s is %d%% full. Volumes with a shard on it stop accepting writes when it is full."
                            .formatted(it.getPath(), node, percent(it)),
                        "Shards move to the pool's other disks if they fit there, unless"
                            + " --balance-rate is 0. Otherwise grow this disk, or add a larger"
                            + " one.",
                        "ashlar disk list --node " + node)
                    .offering(Findings.addDiskLike(node, it)))
        .toList();
  }

  private static long percent(Disk disk) {
    return (disk.getTotalBytes() - disk.getFreeBytes()) * 100 / disk.getTotalBytes();
  }

  static Optional<Finding> ofFileSystems(
      List<VolumeRecord> volumes, Function<VolumeRecord, String> name) {
    if (volumes.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            Finding.Severity.WARNING,
            FindingCode.FILE_SYSTEM_FILLING,
            (volumes.size() == 1 ? "1 volume has" : volumes.size() + " volumes have")
                + " a file system that is filling up in spite of auto-expand.",
            "The event AutoExpandBlocked gives the reason. Without one, the application writes"
                + " faster than the claim grows: lower the threshold or raise the step.",
            "ashlar events",
            volumes.stream()
                .map(it -> new Finding.Subject(it.id().value(), name.apply(it)))
                .toList(),
            volumes.size()));
  }
}
