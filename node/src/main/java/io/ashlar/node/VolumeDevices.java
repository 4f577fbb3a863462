package io.ashlar.node;

import io.ashlar.keys.KeySources;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.attach.AttachmentKeys;
import io.ashlar.node.attach.AttachmentNotes;
import io.ashlar.node.attach.Attachments;
import io.ashlar.node.attach.NodeExports;
import io.ashlar.node.frontend.FrontEnd;
import io.ashlar.node.frontend.nbd.NbdServer;
import io.ashlar.node.holder.HolderClient;
import io.ashlar.node.loop.LocalReplicas;
import io.ashlar.node.mount.ChildProcess;
import io.ashlar.node.qos.FairScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exposes attached volumes as block devices and NBD exports. */
final class VolumeDevices implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeDevices.class);
  private static final Duration HOLDER_TIMEOUT = Duration.ofSeconds(10);

  /** Well within the 90 s after which systemd kills the daemon. */
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(30);

  final KeySources keySources;
  final FrontEndSetup frontEnds;
  final Attachments attachments;
  private final NodeResources node;
  private final LocalReplicas replicas;
  private final HolderClient holder;
  private final FrontEnd frontEnd;

  VolumeDevices(
      NodeResources node, ControllerClient controller, DataPlane engine, Telemetry telemetry)
      throws IOException, InterruptedException {
    NodeConfig config = node.config;
    this.node = node;
    this.replicas = engine.pools.replicas;
    this.holder = new HolderClient(config.holderSocket(), HOLDER_TIMEOUT);
    this.keySources = new KeySources(config.keyFile(), config.vaultLoginDir(), node.dependencies);
    this.frontEnds = new FrontEndSetup(config);
    this.frontEnd = frontEnds.frontEnds(node.loops.volumes(), holder, node.tag.get());
    this.attachments =
        new Attachments(
            config.node(),
            node.storeLoop,
            engine.volumeLoops,
            new FairScheduler(node.clock, node.storeLoop, config.scheduling().fair()),
            controller,
            frontEnd,
            new AttachmentNotes(node.stateDir.path().resolve("attachments")),
            new AttachmentKeys(
                holder, controller::recordKey, keySources, Optional.of(controller::dataKey)),
            telemetry.metrics,
            telemetry.fillingPools,
            node.clock);
  }

  void serveNbd() throws IOException {
    NodeConfig config = node.config;
    NodeExports exports = new NodeExports(attachments, replicas, node.payloads, node.storeLoop);
    NbdServer server = new NbdServer(node.storeLoop, node.payloads, exports);
    var _ = server.listen(config.nbdSocket());
    if (config.nbdListen().isPresent()) {
      var _ = server.listen(config.nbdListen().get().address());
      LOG.warn("event=nbd_listens address={} it is not protected", config.nbdListen().get());
    }
  }

  /**
   * No daemon follows before the reboot. Whatever then reads a device, as LVM does at every
   * shutdown, would wait for minutes, so the devices are synced and removed.
   */
  void removeForHostShutdown() {
    LOG.info("event=host_shutdown");
    try {
      var _ = ChildProcess.require(SYNC_TIMEOUT, List.of("sync"));
    } catch (IOException failed) {
      LOG.warn("event=sync_failed reason=\"{}\"", failed.getMessage());
    }
    frontEnd.removeAll();
  }

  @Override
  public void close() {
    attachments.close();
    holder.close();
    keySources.close();
  }
}
