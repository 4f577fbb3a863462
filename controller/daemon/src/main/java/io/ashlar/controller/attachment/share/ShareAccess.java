package io.ashlar.controller.attachment.share;

import io.ashlar.control.v1.ApplyShareRequest;
import io.ashlar.control.v1.ShareReport;
import io.ashlar.control.v1.ShareView;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.directory.VolumesService;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.Publication;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Attachment;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeParameter;
import java.util.Map;
import java.util.Optional;

/** Tells nodes who serves a shared volume and who may use it. */
public record ShareAccess(Cluster cluster) {
  public ShareView view(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    Share share = Share.of(record);
    ShareView.Builder view =
        ShareView.newBuilder()
            .setVolumeId(record.id().value())
            .setRevision(VolumesService.revision(volume))
            .setGeneration(record.membership().generation())
            .setFsType(record.spec().uses().getFirst().fsType())
            .setSquash(VolumeParameter.NFS_SQUASH.in(record.spec().settings()))
            .setSizeBytes(record.spec().sizeBytes());
    server(record)
        .filter(_ -> share.wantsServer())
        .ifPresent(node -> view.setServerNode(node.value()).setServerAddress(share.address()));
    for (Publication client : share.clients()) {
      view.addClientsBuilder()
          .setNode(client.node().value())
          .setReadOnly(client.readOnly() || client.use().readerOnly())
          .setUnreachable(!cluster.nodes().isReachable(client.node()));
    }
    return view.build();
  }

  public static Optional<NodeId> server(VolumeRecord record) {
    return record.membership().attachment().map(Attachment::node);
  }

  /** Sends the record to a node. A failure is returned as the report's problem. */
  public ShareReport inform(NodeId node, Versioned<VolumeRecord> volume) {
    return send(node, ApplyShareRequest.newBuilder().setShare(view(volume)).build());
  }

  /** The same, and has the node start, repair or stop the server. */
  ShareReport reconcile(NodeId node, Versioned<VolumeRecord> volume, Map<String, String> secrets) {
    return send(
        node,
        ApplyShareRequest.newBuilder()
            .setShare(view(volume))
            .setReconcile(true)
            .putAllSecrets(secrets)
            .build());
  }

  private ShareReport send(NodeId node, ApplyShareRequest request) {
    try {
      return cluster.nodes().isReachable(node)
          ? cluster.agents().applyShare(node, request)
          : ShareReport.newBuilder().setProblem("node " + node + " is unreachable").build();
    } catch (AgentException failed) {
      return ShareReport.newBuilder().setProblem(failed.getMessage()).build();
    }
  }

  /** Whether only the record's clients can still reach the volume. */
  public boolean isEnforced(Versioned<VolumeRecord> volume) {
    return volume.value().operations().fencing().isEmpty()
        && server(volume.value())
            .map(node -> inform(node, volume).getClientsEnforced())
            .orElse(true);
  }

  /** Removes a client; true once it is disconnected. Repeat the call until then. */
  public boolean fence(Versioned<VolumeRecord> volume, NodeId client) {
    Share share = Share.of(volume.value());
    Optional<Versioned<VolumeRecord>> removed =
        share.client(client).isEmpty()
            ? Optional.of(volume)
            : cluster
                .volumes()
                .swap(volume, volume.value().withShare(share.without(client.value())));
    return removed.filter(this::isEnforced).isPresent();
  }
}
