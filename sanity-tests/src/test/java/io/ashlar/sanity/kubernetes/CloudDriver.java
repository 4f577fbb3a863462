package io.ashlar.sanity.kubernetes;

import io.ashlar.csi.v1.ControllerExpandVolumeRequest;
import io.ashlar.csi.v1.ControllerExpandVolumeResponse;
import io.ashlar.csi.v1.ControllerGetCapabilitiesResponse;
import io.ashlar.csi.v1.ControllerGrpc;
import io.ashlar.csi.v1.ControllerPublishVolumeRequest;
import io.ashlar.csi.v1.ControllerPublishVolumeResponse;
import io.ashlar.csi.v1.ControllerServiceCapability;
import io.ashlar.csi.v1.ControllerUnpublishVolumeRequest;
import io.ashlar.csi.v1.ControllerUnpublishVolumeResponse;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.CreateVolumeResponse;
import io.ashlar.csi.v1.GetPluginCapabilitiesResponse;
import io.ashlar.csi.v1.GetPluginInfoResponse;
import io.ashlar.csi.v1.IdentityGrpc;
import io.ashlar.csi.v1.NodeGetCapabilitiesResponse;
import io.ashlar.csi.v1.NodeGetInfoResponse;
import io.ashlar.csi.v1.NodeGrpc;
import io.ashlar.csi.v1.NodePublishVolumeRequest;
import io.ashlar.csi.v1.NodePublishVolumeResponse;
import io.ashlar.csi.v1.NodeUnpublishVolumeRequest;
import io.ashlar.csi.v1.NodeUnpublishVolumeResponse;
import io.ashlar.csi.v1.PluginCapability;
import io.ashlar.csi.v1.ProbeResponse;
import io.ashlar.csi.v1.Topology;
import io.ashlar.pluginregistration.v1.PluginInfo;
import io.ashlar.pluginregistration.v1.RegistrationGrpc;
import io.ashlar.pluginregistration.v1.RegistrationStatusResponse;
import io.grpc.BindableService;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** The CSI services of a cloud with zonal {@link CloudDisk}s, as raw block volumes. */
final class CloudDriver {
  static final String NAME = "disks.example.com";

  private static final Topology TOPOLOGY =
      Topology.newBuilder()
          .putSegments("topology.kubernetes.io/zone", "one")
          .putSegments("disk-type.gke.io/pd-balanced", "true")
          .build();

  private final Kube kube;
  private final Path directory;
  private final Map<String, CloudDisk> disks = new ConcurrentHashMap<>();

  /** The next disk that is created holds a file system. */
  final AtomicBoolean nextHasData = new AtomicBoolean();

  CloudDriver(Kube kube, Path directory) {
    this.kube = kube;
    this.directory = directory;
  }

  Collection<CloudDisk> disks() {
    return disks.values();
  }

  CloudDisk disk(String volume) {
    return disks.computeIfAbsent(volume, name -> new CloudDisk(directory.resolve(name)));
  }

  List<BindableService> controllerPlugin() {
    return List.of(CloudDriver::identity, this::controller);
  }

  /** The kubelet uses the registration's socket for CSI too, if that names no other. */
  List<BindableService> nodePlugin(String node) {
    return List.of(CloudDriver::identity, CloudDriver::registration, () -> node(node));
  }

  private static ServerServiceDefinition identity() {
    var capabilities = GetPluginCapabilitiesResponse.newBuilder();
    for (var type :
        List.of(
            PluginCapability.Service.Type.CONTROLLER_SERVICE,
            PluginCapability.Service.Type.VOLUME_ACCESSIBILITY_CONSTRAINTS)) {
      capabilities.addCapabilitiesBuilder().getServiceBuilder().setType(type);
    }
    var info = GetPluginInfoResponse.newBuilder().setName(NAME).setVendorVersion("1").build();
    var offered = capabilities.build();
    return ServerServiceDefinition.builder(IdentityGrpc.SERVICE_NAME)
        .addMethod(IdentityGrpc.getGetPluginInfoMethod(), unary(_ -> info))
        .addMethod(IdentityGrpc.getGetPluginCapabilitiesMethod(), unary(_ -> offered))
        .addMethod(IdentityGrpc.getProbeMethod(), unary(_ -> ProbeResponse.getDefaultInstance()))
        .build();
  }

  private static ServerServiceDefinition registration() {
    var info =
        PluginInfo.newBuilder().setType("CSIPlugin").setName(NAME).addSupportedVersions("1.0.0");
    return ServerServiceDefinition.builder(RegistrationGrpc.SERVICE_NAME)
        .addMethod(RegistrationGrpc.getGetInfoMethod(), unary(_ -> info.build()))
        .addMethod(
            RegistrationGrpc.getNotifyRegistrationStatusMethod(),
            unary(_ -> RegistrationStatusResponse.getDefaultInstance()))
        .build();
  }

  private ServerServiceDefinition controller() {
    var capabilities = ControllerGetCapabilitiesResponse.newBuilder();
    for (var type :
        List.of(
            ControllerServiceCapability.RPC.Type.CREATE_DELETE_VOLUME,
            ControllerServiceCapability.RPC.Type.PUBLISH_UNPUBLISH_VOLUME,
            ControllerServiceCapability.RPC.Type.EXPAND_VOLUME)) {
      capabilities.addCapabilitiesBuilder().getRpcBuilder().setType(type);
    }
    var offered = capabilities.build();
    return ServerServiceDefinition.builder(ControllerGrpc.SERVICE_NAME)
        .addMethod(ControllerGrpc.getControllerGetCapabilitiesMethod(), unary(_ -> offered))
        .addMethod(ControllerGrpc.getCreateVolumeMethod(), unary(this::create))
        .addMethod(ControllerGrpc.getControllerExpandVolumeMethod(), unary(this::expand))
        .addMethod(ControllerGrpc.getControllerPublishVolumeMethod(), unary(this::attach))
        .addMethod(ControllerGrpc.getControllerUnpublishVolumeMethod(), unary(this::detach))
        .build();
  }

  private CreateVolumeResponse create(CreateVolumeRequest request) throws Exception {
    long bytes = request.getCapacityRange().getRequiredBytes();
    disk(request.getName()).growTo(bytes);
    if (nextHasData.getAndSet(false)) {
      disk(request.getName()).putFileSystem();
    }
    var response = CreateVolumeResponse.newBuilder();
    response
        .getVolumeBuilder()
        .setVolumeId(request.getName())
        .setCapacityBytes(bytes)
        .addAccessibleTopology(TOPOLOGY);
    return response.build();
  }

  private ControllerExpandVolumeResponse expand(ControllerExpandVolumeRequest request)
      throws Exception {
    long bytes = request.getCapacityRange().getRequiredBytes();
    disk(request.getVolumeId()).growTo(bytes);
    return ControllerExpandVolumeResponse.newBuilder().setCapacityBytes(bytes).build();
  }

  private ControllerPublishVolumeResponse attach(ControllerPublishVolumeRequest request)
      throws Exception {
    disk(request.getVolumeId()).attach(request.getNodeId());
    return ControllerPublishVolumeResponse.getDefaultInstance();
  }

  private ControllerUnpublishVolumeResponse detach(ControllerUnpublishVolumeRequest request)
      throws Exception {
    disk(request.getVolumeId()).detach(request.getNodeId());
    return ControllerUnpublishVolumeResponse.getDefaultInstance();
  }

  private ServerServiceDefinition node(String node) {
    var info = NodeGetInfoResponse.newBuilder().setNodeId(node).setAccessibleTopology(TOPOLOGY);
    return ServerServiceDefinition.builder(NodeGrpc.SERVICE_NAME)
        .addMethod(NodeGrpc.getNodeGetInfoMethod(), unary(_ -> info.build()))
        .addMethod(
            NodeGrpc.getNodeGetCapabilitiesMethod(),
            unary(_ -> NodeGetCapabilitiesResponse.getDefaultInstance()))
        .addMethod(NodeGrpc.getNodePublishVolumeMethod(), unary(it -> publish(node, it)))
        .addMethod(NodeGrpc.getNodeUnpublishVolumeMethod(), unary(it -> unpublish(node, it)))
        .build();
  }

  private NodePublishVolumeResponse publish(String node, NodePublishVolumeRequest request)
      throws Exception {
    String device = disk(request.getVolumeId()).deviceOn(node);
    String script = "[ -b $1 ] || { touch $1; mount --bind $0 $1; }";
    kube.machine("exec", node, "sh", "-ec", script, device, request.getTargetPath());
    return NodePublishVolumeResponse.getDefaultInstance();
  }

  private NodeUnpublishVolumeResponse unpublish(String node, NodeUnpublishVolumeRequest request)
      throws Exception {
    kube.machine(
        "exec", node, "sh", "-ec", "[ ! -b $0 ] || umount $0; rm -f $0", request.getTargetPath());
    return NodeUnpublishVolumeResponse.getDefaultInstance();
  }

  private interface Call<Q, R> {
    R respond(Q request) throws Exception;
  }

  private static <Q, R> ServerCallHandler<Q, R> unary(Call<Q, R> call) {
    return ServerCalls.asyncUnaryCall((request, observer) -> {
      try {
        observer.onNext(call.respond(request));
        observer.onCompleted();
      } catch (Exception failed) {
        observer.onError(
            Status.fromThrowable(failed).withDescription(failed.getMessage()).asException());
      }
    });
  }
}
