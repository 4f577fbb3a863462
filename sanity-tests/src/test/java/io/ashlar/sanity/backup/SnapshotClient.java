package io.ashlar.sanity.backup;

import io.ashlar.csi.v1.BlockMetadata;
import io.ashlar.csi.v1.ControllerGrpc;
import io.ashlar.csi.v1.CreateSnapshotRequest;
import io.ashlar.csi.v1.GetMetadataAllocatedRequest;
import io.ashlar.csi.v1.GetMetadataDeltaRequest;
import io.ashlar.csi.v1.SnapshotMetadataGrpc;
import io.ashlar.sanity.cluster.DevCluster;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The controller's CSI snapshot calls over one connection, as sidecars make them. Thread-safe. */
public final class SnapshotClient implements AutoCloseable {
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final ManagedChannel channel;

  public SnapshotClient(DevCluster cluster) {
    channel =
        NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(cluster.socket("controller")))
            .channelType(NioDomainSocketChannel.class)
            .eventLoopGroup(loop)
            .overrideAuthority("localhost")
            .usePlaintext()
            .build();
  }

  String create(String volumeId, String name) {
    return ControllerGrpc.newBlockingStub(channel)
        .withDeadlineAfter(1, TimeUnit.MINUTES)
        .createSnapshot(
            CreateSnapshotRequest.newBuilder().setSourceVolumeId(volumeId).setName(name).build())
        .getSnapshot()
        .getSnapshotId();
  }

  /** The blocks of a snapshot that hold data. */
  List<BlockMetadata> allocated(String snapshotId) {
    List<BlockMetadata> ranges = new ArrayList<>();
    metadata()
        .getMetadataAllocated(
            GetMetadataAllocatedRequest.newBuilder().setSnapshotId(snapshotId).build())
        .forEachRemaining(response -> ranges.addAll(response.getBlockMetadataList()));
    return ranges;
  }

  /** The blocks that may differ between two snapshots. */
  List<BlockMetadata> delta(String baseId, String targetId) {
    List<BlockMetadata> ranges = new ArrayList<>();
    metadata()
        .getMetadataDelta(
            GetMetadataDeltaRequest.newBuilder()
                .setBaseSnapshotId(baseId)
                .setTargetSnapshotId(targetId)
                .build())
        .forEachRemaining(response -> ranges.addAll(response.getBlockMetadataList()));
    return ranges;
  }

  private SnapshotMetadataGrpc.SnapshotMetadataBlockingStub metadata() {
    return SnapshotMetadataGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
  }

  @Override
  public void close() {
    channel.shutdownNow();
    var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
