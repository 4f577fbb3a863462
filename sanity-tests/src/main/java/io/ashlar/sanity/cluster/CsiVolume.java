package io.ashlar.sanity.cluster;

import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.ControllerGrpc;
import io.ashlar.csi.v1.ControllerPublishVolumeRequest;
import io.ashlar.csi.v1.ControllerUnpublishVolumeRequest;
import io.ashlar.csi.v1.CreateSnapshotRequest;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.DeleteSnapshotRequest;
import io.ashlar.csi.v1.DeleteVolumeRequest;
import io.ashlar.csi.v1.NodeGrpc;
import io.ashlar.csi.v1.NodePublishVolumeRequest;
import io.ashlar.csi.v1.NodeStageVolumeRequest;
import io.ashlar.csi.v1.NodeUnpublishVolumeRequest;
import io.ashlar.csi.v1.NodeUnstageVolumeRequest;
import io.ashlar.csi.v1.Topology;
import io.ashlar.csi.v1.TopologyRequirement;
import io.ashlar.csi.v1.Volume;
import io.ashlar.csi.v1.VolumeCapability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/** A volume on its way through CSI, as kubelet and the sidecars would lead it. */
public final class CsiVolume {
  public static final String BLOCK = "block";
  public static final String EXT4 = "ext4";
  public static final String XFS = "xfs";

  private static final int KEY_BYTES = 32;

  private final DevCluster cluster;
  private final CsiClient controller;
  private final Volume volume;
  private final VolumeCapability capability;
  private final Map<String, String> secrets;
  private final Map<String, Map<String, String>> publishContexts = new HashMap<>();

  private CsiVolume(
      DevCluster cluster,
      CsiClient controller,
      Volume volume,
      VolumeCapability capability,
      Map<String, String> secrets) {
    this.cluster = cluster;
    this.controller = controller;
    this.volume = volume;
    this.capability = capability;
    this.secrets = secrets;
  }

  /** Provisions a volume, to be used as {@link #BLOCK} device or with a file system. */
  public static CsiVolume create(
      DevCluster cluster, String name, long sizeBytes, int replicas, String use)
      throws InterruptedException {
    return create(cluster, name, sizeBytes, replicas, use, Map.of());
  }

  /** The same with more parameters, as a StorageClass would have them. */
  public static CsiVolume create(
      DevCluster cluster,
      String name,
      long sizeBytes,
      int replicas,
      String use,
      Map<String, String> parameters,
      String... mountFlags)
      throws InterruptedException {
    VolumeCapability.Builder capability = capability(use).toBuilder();
    for (String flag : mountFlags) {
      capability.getMountBuilder().addMountFlags(flag);
    }
    CreateVolumeRequest.Builder request =
        CreateVolumeRequest.newBuilder()
            .setName(name)
            .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(sizeBytes))
            .addVolumeCapabilities(capability)
            .putAllParameters(parameters)
            .putAllSecrets(secrets(parameters))
            .putParameters("ashlar.io/replicas", Integer.toString(replicas));
    return create(cluster, request);
  }

  /** A device with one copy, which is on this node. */
  public static CsiVolume createOn(DevCluster cluster, String name, long sizeBytes, String node)
      throws InterruptedException {
    Topology there = Topology.newBuilder().putSegments("topology.ashlar.io/node", node).build();
    CreateVolumeRequest.Builder request =
        CreateVolumeRequest.newBuilder()
            .setName(name)
            .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(sizeBytes))
            .addVolumeCapabilities(capability(BLOCK))
            .putParameters("ashlar.io/replicas", "0")
            .setAccessibilityRequirements(
                TopologyRequirement.newBuilder().addRequisite(there).addPreferred(there));
    return create(cluster, request);
  }

  /** A volume that already exists, as a PersistentVolume and its Secret describe it. */
  public static CsiVolume existing(
      DevCluster cluster, String id, String use, Map<String, String> secrets) {
    return new CsiVolume(
        cluster,
        new CsiClient(cluster.controllerSockets()),
        Volume.newBuilder().setVolumeId(id).build(),
        capability(use),
        secrets);
  }

  /** Provisions a volume from a complete request. */
  public static CsiVolume create(DevCluster cluster, CreateVolumeRequest.Builder request)
      throws InterruptedException {
    CsiClient controller = new CsiClient(cluster.controllerSockets());
    Volume made =
        controller.call(ControllerGrpc.getCreateVolumeMethod(), request.build()).getVolume();
    return new CsiVolume(
        cluster,
        controller,
        made,
        request.getVolumeCapabilities(0),
        Map.copyOf(request.getSecretsMap()));
  }

  /** What its Secret holds. */
  public Map<String, String> secrets() {
    return secrets;
  }

  /** An encrypted one has a key of its own. */
  private static Map<String, String> secrets(Map<String, String> parameters) {
    if (!"true".equals(parameters.get("ashlar.io/encryption"))) {
      return Map.of();
    }
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return Map.of("encryption-key", Base64.getEncoder().encodeToString(key));
  }

  /** A raw block volume for several nodes at once. */
  public static CsiVolume createShared(
      DevCluster cluster, String name, long sizeBytes, Map<String, String> parameters)
      throws InterruptedException {
    VolumeCapability.Builder capability = capability(BLOCK).toBuilder();
    capability
        .getAccessModeBuilder()
        .setMode(VolumeCapability.AccessMode.Mode.MULTI_NODE_MULTI_WRITER);
    return create(
        cluster,
        CreateVolumeRequest.newBuilder()
            .setName(name)
            .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(sizeBytes))
            .addVolumeCapabilities(capability)
            .putAllParameters(parameters)
            .putAllSecrets(secrets(parameters)));
  }

  /** The node's device, which this machine can open too. */
  public Path device(String node) {
    return cluster.folder(node).resolve("dev").resolve(id());
  }

  /** Single-writer access as a {@link #BLOCK} device or with the named file system. */
  public static VolumeCapability capability(String use) {
    VolumeCapability.Builder capability =
        VolumeCapability.newBuilder()
            .setAccessMode(
                VolumeCapability.AccessMode.newBuilder()
                    .setMode(VolumeCapability.AccessMode.Mode.SINGLE_NODE_WRITER));
    if (use.equals(BLOCK)) {
      capability.setBlock(VolumeCapability.BlockVolume.getDefaultInstance());
    } else {
      capability.setMount(VolumeCapability.MountVolume.newBuilder().setFsType(use));
    }
    return capability.build();
  }

  public String id() {
    return volume.getVolumeId();
  }

  /** Where a pod on the node would see the file system, or the device. */
  public Path target(String node) {
    return cluster.folder(node).resolve("pods").resolve(id()).resolve("target");
  }

  private Path staging(String node) {
    return cluster.folder(node).resolve("pods").resolve(id()).resolve("staging");
  }

  /** Gives the volume to a node. */
  public void attach(String node) throws InterruptedException {
    ControllerPublishVolumeRequest request =
        ControllerPublishVolumeRequest.newBuilder()
            .setVolumeId(id())
            .setNodeId(node)
            .setVolumeCapability(capability)
            .putAllVolumeContext(volume.getVolumeContextMap())
            .build();
    publishContexts.put(
        node,
        controller
            .call(ControllerGrpc.getControllerPublishVolumeMethod(), request)
            .getPublishContextMap());
  }

  /** Takes it away from a node, by a fence if that one does not answer. */
  public void detach(String node) throws InterruptedException {
    ControllerUnpublishVolumeRequest request =
        ControllerUnpublishVolumeRequest.newBuilder().setVolumeId(id()).setNodeId(node).build();
    var _ = controller.call(ControllerGrpc.getControllerUnpublishVolumeMethod(), request);
  }

  /** The first half of {@link #mount}, after which the node's NBD socket exports the volume. */
  public void stage(String node) throws IOException, InterruptedException {
    Files.createDirectories(staging(node));
    CsiClient client = new CsiClient(cluster.socket(node));
    NodeStageVolumeRequest stage =
        NodeStageVolumeRequest.newBuilder()
            .setVolumeId(id())
            .setStagingTargetPath(staging(node).toString())
            .setVolumeCapability(capability)
            .putAllPublishContext(publishContexts.get(node))
            .putAllVolumeContext(volume.getVolumeContextMap())
            .putAllSecrets(secrets)
            .build();
    var _ = client.call(NodeGrpc.getNodeStageVolumeMethod(), stage);
  }

  /** Makes the device and mounts it, where the node's pods would find it. */
  public void mount(String node) throws IOException, InterruptedException {
    stage(node);
    CsiClient client = new CsiClient(cluster.socket(node));
    NodePublishVolumeRequest publish =
        NodePublishVolumeRequest.newBuilder()
            .setVolumeId(id())
            .setStagingTargetPath(staging(node).toString())
            .setTargetPath(target(node).toString())
            .setVolumeCapability(capability)
            .putAllPublishContext(publishContexts.get(node))
            .putAllVolumeContext(volume.getVolumeContextMap())
            .build();
    var _ = client.call(NodeGrpc.getNodePublishVolumeMethod(), publish);
  }

  public void unmount(String node) throws InterruptedException {
    CsiClient client = new CsiClient(cluster.socket(node));
    NodeUnpublishVolumeRequest unpublish =
        NodeUnpublishVolumeRequest.newBuilder()
            .setVolumeId(id())
            .setTargetPath(target(node).toString())
            .build();
    var _ = client.call(NodeGrpc.getNodeUnpublishVolumeMethod(), unpublish);
    unstage(node);
  }

  public void unstage(String node) throws InterruptedException {
    CsiClient client = new CsiClient(cluster.socket(node));
    NodeUnstageVolumeRequest unstage =
        NodeUnstageVolumeRequest.newBuilder()
            .setVolumeId(id())
            .setStagingTargetPath(staging(node).toString())
            .build();
    var _ = client.call(NodeGrpc.getNodeUnstageVolumeMethod(), unstage);
  }

  /** Takes a snapshot, and returns its id when it is there. */
  public String takeSnapshot(String name) throws InterruptedException {
    CreateSnapshotRequest request =
        CreateSnapshotRequest.newBuilder().setName(name).setSourceVolumeId(id()).build();
    return controller
        .call(ControllerGrpc.getCreateSnapshotMethod(), request)
        .getSnapshot()
        .getSnapshotId();
  }

  public void deleteSnapshot(String snapshotId) throws InterruptedException {
    DeleteSnapshotRequest request =
        DeleteSnapshotRequest.newBuilder().setSnapshotId(snapshotId).build();
    var _ = controller.call(ControllerGrpc.getDeleteSnapshotMethod(), request);
  }

  public void delete() throws InterruptedException {
    DeleteVolumeRequest request = DeleteVolumeRequest.newBuilder().setVolumeId(id()).build();
    var _ = controller.call(ControllerGrpc.getDeleteVolumeMethod(), request);
  }
}
