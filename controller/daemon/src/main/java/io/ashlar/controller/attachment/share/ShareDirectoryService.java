package io.ashlar.controller.attachment.share;

import io.ashlar.control.v1.GetShareRequest;
import io.ashlar.control.v1.ShareDirectoryGrpc;
import io.ashlar.control.v1.ShareView;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.Publication;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.grpc.PeerCheck;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeNodes;
import io.ashlar.tls.TlsNames;
import io.grpc.stub.StreamObserver;
import java.util.stream.Stream;

/** control/v1 ShareDirectory. Nodes poll it, so it reads the cache. */
public final class ShareDirectoryService extends ShareDirectoryGrpc.ShareDirectoryImplBase {
  private final Cluster cluster;

  public ShareDirectoryService(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void get(GetShareRequest request, StreamObserver<ShareView> observer) {
    VolumeId id = new VolumeId(request.getVolumeId());
    Versioned<VolumeRecord> volume =
        VolumeKeys.ofId(id.value())
            .flatMap(cluster.volumes().cached()::get)
            .filter(it -> it.value().id().equals(id))
            .or(() -> cluster.volume(id))
            .filter(it -> it.value().shared())
            .orElseThrow(
                () -> new RefusedException(Kind.NOT_FOUND, "shared volume %s does not exist", id));
    if (!cluster.nodes().hasFirstHeartbeats() || !cluster.isVerified(volume.value())) {
      throw new RefusedException(
          Kind.UNREACHABLE, "the record of volume %s is not verified yet", id);
    }
    ShareView view = new ShareAccess(cluster).view(volume);
    observer.onNext(
        isCallers(volume.value())
            ? view
            : view.toBuilder().clearClients().clearServerNode().clearServerAddress().build());
    observer.onCompleted();
  }

  /** Whether the calling node stores, serves or mounts it. Others learn only that they do not. */
  private boolean isCallers(VolumeRecord record) {
    return PeerCheck.caller()
        .map(caller ->
            Stream.concat(
                    VolumeNodes.of(record.membership()).stream(),
                    Share.of(record).clients().stream().map(Publication::node))
                .anyMatch(it -> TlsNames.node(it.value()).equals(caller)))
        .orElse(true);
  }
}
