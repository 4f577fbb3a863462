package io.ashlar.sanity.faults;

import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import io.ashlar.sanity.cluster.PoolFiller;
import java.io.IOException;

/**
 * A volume with one copy, on the node where it is used, that can take all the room which the node's
 * disk has left.
 */
final class Ballast {
  private final DevCluster cluster;
  private final String node;
  private final CsiVolume volume;

  /** Of this size, which is more than there is room for. */
  Ballast(DevCluster cluster, String node, long sizeBytes)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.node = node;
    this.volume = CsiVolume.createOn(cluster, "ballast-" + node, sizeBytes, node);
    use();
  }

  private void use() throws IOException, InterruptedException {
    volume.attach(node);
    volume.mount(node);
  }

  /** Writes until there is no room any more. */
  void fill() throws IOException, InterruptedException {
    PoolFiller.fill(cluster, volume, node);
  }

  void free() throws IOException, InterruptedException {
    var _ = cluster.exec(node, "blkdiscard", volume.target(node).toString());
  }

  /** The node's machine was switched off, and is on again. */
  void useAgain() throws IOException, InterruptedException {
    putAway();
    use();
  }

  private void putAway() throws InterruptedException {
    volume.unmount(node);
    volume.detach(node);
  }

  void giveBack() throws IOException, InterruptedException {
    putAway();
    volume.delete();
    cluster.emptyTrash();
  }
}
