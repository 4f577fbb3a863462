package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ashlar.control.v1.CertificatesGrpc;
import io.ashlar.control.v1.CompareAndSetReply;
import io.ashlar.control.v1.CompareAndSetRequest;
import io.ashlar.control.v1.ControllerReportRequest;
import io.ashlar.control.v1.ControllerReportsGrpc;
import io.ashlar.control.v1.FailedStart;
import io.ashlar.control.v1.GetDataKeyRequest;
import io.ashlar.control.v1.GetShareRequest;
import io.ashlar.control.v1.GetVolumeRequest;
import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.IssueRequest;
import io.ashlar.control.v1.ListPeersRequest;
import io.ashlar.control.v1.LockoutReport;
import io.ashlar.control.v1.LockoutsGrpc;
import io.ashlar.control.v1.NodesGrpc;
import io.ashlar.control.v1.PeerNames;
import io.ashlar.control.v1.RecordFormatRequest;
import io.ashlar.control.v1.RecordKeyRequest;
import io.ashlar.control.v1.RegisterRequest;
import io.ashlar.control.v1.ShareDirectoryGrpc;
import io.ashlar.control.v1.VolumePeers;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.control.v1.VolumesGrpc;
import io.ashlar.controller.FakeNode;
import io.ashlar.controller.api.SecuredCluster.User;
import io.ashlar.controller.csi.CsiRequests;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.testing.DeclaredRpcs;
import io.ashlar.tls.Tls;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes every RPC that a controller serves as every kind of node. The volume is on "member". */
final class NodeRpcMatrixTest {
  private enum Caller {
    ANONYMOUS,
    DELETED,
    UNRELATED,
    MEMBER
  }

  private enum Access {
    /** Needs no certificate, and tells only the time. */
    ANYONE,
    /** The holder of the name's token or certificate, which is the member. */
    PROVED_NAME,
    /** Any node, in its own name; the requests name the member. */
    OWN_NAME,
    /** The volume's nodes. Others get an error, or a response that tells nothing of the volume. */
    VOLUME_NODES,
    CONTROLLERS
  }

  /** The call returns text that reveals the volume's node, if it was served. */
  private record Row(
      MethodDescriptor<?, ?> method, Access access, Function<Channel, Object> call) {}

  /** TrustTest calls these on a real node daemon. */
  private static final Set<String> SERVED_BY_NODES =
      Set.of(
          "NodeAgent",
          "PageCache",
          "Disks",
          "BackupAgent",
          "ShareAgent",
          "PowerLoss",
          "ReplicaComparison",
          "FileSystemRepairs",
          "FileSystemStats",
          "NodeStats",
          "Catalog",
          "DiskAdoption");

  @TempDir static Path folder;
  private static SecuredCluster api;
  private static final Map<Caller, ManagedChannel> channels = new EnumMap<>(Caller.class);
  private static FakeNode member;
  private static String volume;
  private static String shared;

  @BeforeAll
  static void start() throws Exception {
    api = new SecuredCluster(folder);
    Tls own = api.enrol("member");
    member = api.join("member", own);
    volume = api.provision("shop", "data");
    api.cluster.csi().controllerPublishVolume(CsiRequests.publish(volume, "member"));
    shared = publishShared();
    Tls deleted = api.enrol("deleted");
    api.join("deleted", deleted).cut(true);
    await(() -> api.send(User.ADMIN, "DELETE /nodes/deleted").status() == 204);
    Tls unrelated = api.enrol("unrelated");
    api.join("unrelated", unrelated);
    Map.of(
            Caller.ANONYMOUS,
            api.anonymous(),
            Caller.DELETED,
            deleted,
            Caller.UNRELATED,
            unrelated,
            Caller.MEMBER,
            own)
        .forEach((caller, tls) -> channels.put(caller, api.channel(tls)));
  }

  /** The fake node starts no NFS server, so the call does not end; the record has the client. */
  private static String publishShared() throws Exception {
    VolumeCapability.Builder use = CsiRequests.mount("ext4").toBuilder();
    use.getAccessModeBuilder().setMode(VolumeCapability.AccessMode.Mode.MULTI_NODE_MULTI_WRITER);
    String id =
        api.cluster
            .csi()
            .createVolume(
                CsiRequests.volumeNamed("files")
                    .putParameters("ashlar.io/replicas", "0")
                    .clearVolumeCapabilities()
                    .addVolumeCapabilities(use)
                    .build())
            .getVolume()
            .getVolumeId();
    assertThatThrownBy(() ->
            api.cluster
                .csi(Duration.ofSeconds(1))
                .controllerPublishVolume(
                    CsiRequests.publish(id, "member").toBuilder().setVolumeCapability(use).build()))
        .isInstanceOf(StatusRuntimeException.class);
    await(() -> api.admin("GET /volumes/" + id).json().path("share").toString().contains("member"));
    return id;
  }

  @AfterAll
  static void stop() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    api.close();
  }

  private static VolumeView record() {
    return member.volumes().get(GetVolumeRequest.newBuilder().setVolumeId(volume).build());
  }

  private static List<Row> rows() {
    long generation = record().getMembership().getGeneration();
    VolumePeers peers =
        VolumePeers.newBuilder().putVolumes(volume, PeerNames.getDefaultInstance()).build();
    return List.of(
        row(
            LockoutsGrpc.getReportMethod(),
            Access.ANYONE,
            LockoutReport.newBuilder().setNodeId("member").build()),
        row(
            CertificatesGrpc.getIssueMethod(),
            Access.PROVED_NAME,
            IssueRequest.newBuilder()
                .setNodeId("member")
                .setPublicKey(
                    ByteString.copyFrom(CertificateAuthority.newKeys().getPublic().getEncoded()))
                .build()),
        row(
            NodesGrpc.getRegisterMethod(),
            Access.OWN_NAME,
            RegisterRequest.newBuilder().setNodeId("member").build()),
        row(
            NodesGrpc.getReportFailedStartMethod(),
            Access.OWN_NAME,
            FailedStart.newBuilder()
                .setNode(RegisterRequest.newBuilder().setNodeId("member"))
                .build()),
        row(
            NodesGrpc.getHeartbeatMethod(),
            Access.OWN_NAME,
            HeartbeatRequest.newBuilder().setNodeId("member").build()),
        row(
            VolumesGrpc.getGetMethod(),
            Access.VOLUME_NODES,
            GetVolumeRequest.newBuilder().setVolumeId(volume).build()),
        row(
            VolumesGrpc.getCompareAndSetMethod(),
            Access.VOLUME_NODES,
            CompareAndSetRequest.newBuilder().setVolumeId(volume).build()),
        row(
            VolumesGrpc.getListPeersMethod(),
            Access.VOLUME_NODES,
            ListPeersRequest.newBuilder().setKnown(peers).build()),
        row(
            VolumesGrpc.getRecordFormatMethod(),
            Access.VOLUME_NODES,
            RecordFormatRequest.newBuilder()
                .setVolumeId(volume)
                .setGeneration(generation)
                .setFsType("ext4")
                .setState(io.ashlar.control.v1.FormatState.FORMATTING)
                .build()),
        row(
            VolumesGrpc.getRecordKeyMethod(),
            Access.VOLUME_NODES,
            RecordKeyRequest.newBuilder()
                .setVolumeId(volume)
                .setGeneration(generation)
                .setKey(anyKey())
                .build()),
        row(
            VolumesGrpc.getGetDataKeyMethod(),
            Access.VOLUME_NODES,
            GetDataKeyRequest.newBuilder().setVolumeId(volume).setGeneration(generation).build()),
        row(
            ShareDirectoryGrpc.getGetMethod(),
            Access.VOLUME_NODES,
            GetShareRequest.newBuilder().setVolumeId(shared).build()),
        row(
            ControllerReportsGrpc.getGetMethod(),
            Access.CONTROLLERS,
            ControllerReportRequest.getDefaultInstance()));
  }

  private static io.ashlar.control.v1.WrappedKey anyKey() {
    return io.ashlar.control.v1.WrappedKey.newBuilder()
        .setText("any:text")
        .setCheck("0123456789abcdef")
        .build();
  }

  private static <Q, R> Row row(MethodDescriptor<Q, R> method, Access access, Q request) {
    return new Row(
        method,
        access,
        channel -> {
          try {
            return ClientCalls.blockingUnaryCall(
                channel,
                method,
                CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
                request);
          } catch (StatusRuntimeException refused) {
            return refused.getStatus();
          }
        });
  }

  @Test
  void everyRpcHasAnEntry() throws IOException {
    assertThat(rows().stream().map(it -> it.method.getFullMethodName()))
        .containsExactlyInAnyOrderElementsOf(
            DeclaredRpcs.except(Path.of("../.."), SERVED_BY_NODES));
  }

  @Test
  void everyIdentityGetsWhatTheTableSays() {
    for (Row row : rows()) {
      channels.forEach((caller, channel) -> {
        Object outcome = row.call.apply(channel);
        assertThat(isServed(row, outcome))
            .as("%s as %s: %s", row.method.getFullMethodName(), caller, outcome)
            .isEqualTo(
                row.access == Access.ANYONE
                    || (caller == Caller.MEMBER && row.access != Access.CONTROLLERS));
        if (caller == Caller.DELETED
            && row.access != Access.PROVED_NAME
            && row.access != Access.ANYONE) {
          assertThat(((Status) outcome).getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        }
      });
    }
  }

  /** An error about the request's content counts, because it follows the check of the caller. */
  private static boolean isServed(Row row, Object outcome) {
    if (outcome instanceof Status status) {
      return status.getCode() != Status.Code.PERMISSION_DENIED
          && status.getCode() != Status.Code.UNAUTHENTICATED
          && !String.valueOf(status.getDescription()).contains("not attached to the caller");
    }
    return row.access != Access.VOLUME_NODES || outcome.toString().contains("member");
  }

  @Test
  void anUnrelatedNodeCannotCoordinateADetachedVolume() {
    String detached = api.provision("shop", "detached");
    GetVolumeRequest question = GetVolumeRequest.newBuilder().setVolumeId(detached).build();
    boolean onMember = !member.volumes().get(question).getWithheld();
    FakeNode owner =
        api.cluster.nodes().stream()
            .filter(it -> it.id().equals(onMember ? "member" : "unrelated"))
            .findFirst()
            .orElseThrow();
    FakeNode other =
        api.cluster.nodes().stream()
            .filter(it -> it.id().equals(onMember ? "unrelated" : "member"))
            .findFirst()
            .orElseThrow();

    assertThat(open(other, owner.volumes().get(question)).getSwapped()).isFalse();
    assertThat(open(owner, owner.volumes().get(question)).getSwapped()).isTrue();
  }

  private static CompareAndSetReply open(FakeNode node, VolumeView view) {
    io.ashlar.control.v1.CoordinatorRef self =
        io.ashlar.control.v1.CoordinatorRef.newBuilder()
            .setNodeId(node.id())
            .setStateDirId(node.stateDirId())
            .setInstance(1)
            .build();
    return node.compareAndSet(
        CompareAndSetRequest.newBuilder()
            .setVolumeId(view.getVolumeId())
            .setExpectedRevision(view.getRevision())
            .setCaller(self)
            .setMembership(
                view.getMembership().toBuilder()
                    .setCoordinator(self)
                    .setEpoch(view.getMembership().getEpoch() + 1))
            .build());
  }

  @Test
  void onlyTheVolumesNodesLearnItsClaim() {
    for (String node : List.of("member", "unrelated")) {
      HeartbeatReply reply =
          NodesGrpc.newBlockingStub(channels.get(Caller.valueOf(node.toUpperCase(Locale.ROOT))))
              .heartbeat(
                  HeartbeatRequest.newBuilder().setNodeId(node).addClaimsWanted(volume).build());
      assertThat(reply.containsClaims(volume)).isEqualTo(node.equals("member"));
    }
  }
}
