package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.client.generated.VolumeShare;
import java.util.List;
import java.util.Optional;

/** Volumes that several nodes can use at once, over NFS or as raw block. */
final class SharedUse {
  private SharedUse() {}

  /** The nodes that use it now; empty for a single-node volume. */
  static Optional<List<String>> nodes(Volume volume) {
    return volume.share().map(VolumeShare::clients).or(volume::attachedNodes);
  }
}
