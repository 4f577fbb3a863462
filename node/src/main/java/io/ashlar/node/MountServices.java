package io.ashlar.node;

import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.attach.Attachments;
import io.ashlar.node.attach.LocalAttacher;
import io.ashlar.node.csi.CsiNodeOptions;
import io.ashlar.node.csi.NodeService;
import io.ashlar.node.csi.SharedNodeService;
import io.ashlar.node.share.NodeShares;
import java.io.IOException;

/** The CSI Node services, which mount local and shared volumes. */
final class MountServices implements AutoCloseable {
  final NodeService local;
  final NodeShares shares;

  /** Serves shared volumes, and passes the others to {@link #local}. */
  final SharedNodeService csi;

  MountServices(
      NodeResources node, ControllerClient controller, DataPlane engine, Attachments attachments)
      throws IOException {
    NodeConfig config = node.config;
    this.local =
        new NodeService(
            CsiNodeOptions.of(
                config.node(), config.deviceDir(), config.topology(), config.maxVolumes()),
            new LocalAttacher(attachments, engine.volumeLoops, controller));
    this.shares =
        new NodeShares(
            config.node(),
            config.holderSocket().toAbsolutePath().getParent(),
            node.stateDir.path(),
            local.serverMounts(),
            controller::share);
    this.csi = new SharedNodeService(local, shares, config.deviceDir());
  }

  @Override
  public void close() {
    csi.close();
    shares.close();
    local.close();
  }
}
