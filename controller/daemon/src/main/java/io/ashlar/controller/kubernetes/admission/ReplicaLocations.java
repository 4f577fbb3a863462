package io.ashlar.controller.kubernetes.admission;

import io.ashlar.controller.directory.NodeDirectory;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.labels.NodeLabel;
import io.ashlar.model.VolumeId;
import java.util.List;

/** Where a volume can be read locally, from cached records. */
public record ReplicaLocations(Records<VolumeRecord> volumes, NodeDirectory nodes) {
  /** The topology labels of the live nodes with an in-sync replica that is not being moved away. */
  public List<String> of(VolumeId volume) {
    return VolumeKeys.ofId(volume.value()).flatMap(volumes.cached()::get).stream()
        .filter(found -> found.value().id().equals(volume))
        .flatMap(found -> found.value().membership().members().stream())
        .filter(member -> member.inSync() && !member.leaving() && nodes.isReachable(member.node()))
        .filter(member -> !nodes.connectivity().isCutOff(member.node()))
        .map(member -> NodeLabel.of(member.node().value()))
        .sorted()
        .toList();
  }
}
