package io.ashlar.node;

import io.ashlar.keys.KeySources;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.attach.AttachmentKeys;
import io.ashlar.node.attach.AttachmentNotes;
import io.ashlar.node.attach.Attachments;
import io.ashlar.node.attach.NodeExports;
import io.ashlar.node.frontend.fuse.holder.HolderClient;
import io.ashlar.node.frontend.nbd.NbdServer;
import io.ashlar.node.http.NodeMetrics;
import io.ashlar.node.qos.FairScheduler;
import io.ashlar.runtime.ReplicaHost;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exposes attached volumes as block devices and NBD exports. */
final class VolumeDevices implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeDevices.class);
  private static final Duration HOLDER_TIMEOUT = Duration.ofSeconds(10);

  final KeySources keySources;
  final FrontEndSetup frontEnds;
  final Attachments attachments;
  private final NodeResources node;
  private final ReplicaHost replicas;
  private final HolderClient holder;

  VolumeDevices(NodeResources node, ControllerClient controller, Engine engine, NodeMetrics metrics)
      throws IOException {
    NodeConfig config = node.config;
    this.node = node;
    this.replicas = engine.replicas;
    this.holder = new HolderClient(config.holderSocket(), HOLDER_TIMEOUT);
    this.keySources = new KeySources(config.keyFile(), config.vaultLoginDir());
    this.frontEnds = new FrontEndSetup(config, node.level::current);
    this.attachments =
        new Attachments(
            config.node(),
            node.storeLoop,
            engine.volumeLoops,
            new FairScheduler(node.clock, node.storeLoop, config.scheduling().fair()),
            controller,
            frontEnds.frontEnds(node.loops.volumes(), holder),
            new AttachmentNotes(node.stateDir.path().resolve("attachments")),
            new AttachmentKeys(
                holder, controller::recordKey, keySources, Optional.of(controller::dataKey)),
            metrics,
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

  @Override
  public void close() {
    attachments.close();
    holder.close();
    keySources.close();
  }
}
