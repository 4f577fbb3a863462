package io.ashlar.node.pool;

import io.ashlar.block.AlignedPool;
import io.ashlar.block.PayloadPool;
import io.ashlar.disk.DiskImage;
import io.ashlar.model.NodeId;
import io.ashlar.node.disk.DeviceSelection;
import io.ashlar.store.DiskIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Finds the cluster that a node's disks belong to, when its state directory was lost. Read-only.
 */
public final class DiskClusterId {
  private DiskClusterId() {}

  public static Optional<String> find(DiskSettings settings, NodeId node) throws IOException {
    List<Path> paths =
        settings.filter().isEmpty()
            ? settings.paths()
            : DeviceSelection.matching(settings.filter().get());
    PayloadPool buffers = new AlignedPool(0);
    return paths.stream()
        .flatMap(path -> DiskImage.identify(path, buffers).stream())
        .filter(disk -> disk.node().equals(node))
        .map(DiskIdentity::cluster)
        .findFirst();
  }
}
