package io.ashlar.sanity.mounts;

import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.ControllerExpandVolumeRequest;
import io.ashlar.csi.v1.ControllerGrpc;
import io.ashlar.csi.v1.ControllerPublishVolumeRequest;
import io.ashlar.csi.v1.ControllerUnpublishVolumeRequest;
import io.ashlar.csi.v1.CreateSnapshotRequest;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.DeleteVolumeRequest;
import io.ashlar.csi.v1.NodeGetVolumeHealthRequest;
import io.ashlar.csi.v1.NodeGrpc;
import io.ashlar.csi.v1.NodePublishVolumeRequest;
import io.ashlar.csi.v1.NodeStageVolumeRequest;
import io.ashlar.csi.v1.NodeUnpublishVolumeRequest;
import io.ashlar.csi.v1.NodeUnstageVolumeRequest;
import io.ashlar.csi.v1.Snapshot;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.sanity.cluster.CsiClient;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** A volume with each of the kubelet's CSI calls as a step of its own, and pods that use it. */
final class PodVolume {
  private static final long SIZE_BYTES = 320L << 20;

  private final DevCluster cluster;
  private final String name;
  private final VolumeCapability capability;
  private final Map<String, String> secrets;
  private final String id;
  private final long capacityBytes;

  PodVolume(DevCluster cluster, String type, boolean encrypted) throws InterruptedException {
    this(
        cluster,
        request(type + (encrypted ? "-encrypted" : "-plain"), type, SIZE_BYTES)
            .putParameters("ashlar.io/replicas", "2")
            .putParameters("ashlar.io/encryption", Boolean.toString(encrypted))
            .putAllSecrets(encrypted ? Map.of("encryption-key", newKey()) : Map.of())
            .build());
  }

  PodVolume(DevCluster cluster, CreateVolumeRequest request) throws InterruptedException {
    this.cluster = cluster;
    this.name = request.getName();
    this.capability = request.getVolumeCapabilities(0);
    this.secrets = request.getSecretsMap();
    var created =
        csi("controller").call(ControllerGrpc.getCreateVolumeMethod(), request).getVolume();
    this.id = created.getVolumeId();
    this.capacityBytes = created.getCapacityBytes();
  }

  static CreateVolumeRequest.Builder request(String name, String type, long sizeBytes) {
    return CreateVolumeRequest.newBuilder()
        .setName(name)
        .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(sizeBytes))
        .addVolumeCapabilities(capability(type));
  }

  String id() {
    return id;
  }

  /** At creation. */
  long capacityBytes() {
    return capacityBytes;
  }

  Snapshot snapshot(String snapshotName) throws InterruptedException {
    var request = CreateSnapshotRequest.newBuilder().setSourceVolumeId(id).setName(snapshotName);
    return csi("controller")
        .call(ControllerGrpc.getCreateSnapshotMethod(), request.build())
        .getSnapshot();
  }

  void expand(long sizeBytes) throws InterruptedException {
    var request = ControllerExpandVolumeRequest.newBuilder().setVolumeId(id);
    request.getCapacityRangeBuilder().setRequiredBytes(sizeBytes);
    csi("controller").call(ControllerGrpc.getControllerExpandVolumeMethod(), request.build());
  }

  private static VolumeCapability capability(String type) {
    VolumeCapability.Builder wanted = VolumeCapability.newBuilder();
    wanted.getAccessModeBuilder().setMode(VolumeCapability.AccessMode.Mode.SINGLE_NODE_WRITER);
    if (type.equals(CsiVolume.BLOCK)) {
      wanted.setBlock(VolumeCapability.BlockVolume.getDefaultInstance());
    } else {
      wanted.getMountBuilder().setFsType(type);
    }
    return wanted.build();
  }

  private static String newKey() {
    byte[] key = new byte[32];
    new SecureRandom().nextBytes(key);
    return Base64.getEncoder().encodeToString(key);
  }

  boolean isEncrypted() {
    return !secrets.isEmpty();
  }

  boolean isBlock() {
    return capability.hasBlock();
  }

  void attach(String node) throws InterruptedException {
    attach(node, false);
  }

  void attach(String node, boolean readOnly) throws InterruptedException {
    var request =
        ControllerPublishVolumeRequest.newBuilder()
            .setVolumeId(id)
            .setNodeId(node)
            .setReadonly(readOnly)
            .setVolumeCapability(capability);
    csi("controller").call(ControllerGrpc.getControllerPublishVolumeMethod(), request.build());
  }

  void detach(String node) throws InterruptedException {
    var request = ControllerUnpublishVolumeRequest.newBuilder().setVolumeId(id).setNodeId(node);
    csi("controller").call(ControllerGrpc.getControllerUnpublishVolumeMethod(), request.build());
  }

  void delete() throws InterruptedException {
    csi("controller")
        .call(
            ControllerGrpc.getDeleteVolumeMethod(),
            DeleteVolumeRequest.newBuilder().setVolumeId(id).build());
  }

  void stage(String node) throws IOException, InterruptedException {
    Files.createDirectories(Path.of(path(node, "staging")));
    var request =
        NodeStageVolumeRequest.newBuilder()
            .setVolumeId(id)
            .setStagingTargetPath(path(node, "staging"))
            .setVolumeCapability(capability)
            .putAllSecrets(secrets);
    csi(node).call(NodeGrpc.getNodeStageVolumeMethod(), request.build());
  }

  void unstage(String node) throws InterruptedException {
    var request =
        NodeUnstageVolumeRequest.newBuilder()
            .setVolumeId(id)
            .setStagingTargetPath(path(node, "staging"));
    csi(node).call(NodeGrpc.getNodeUnstageVolumeMethod(), request.build());
  }

  void publish(String node, String pod) throws InterruptedException {
    publish(node, pod, Map.of(), false);
  }

  private void publish(String node, String pod, Map<String, String> given, boolean readOnly)
      throws InterruptedException {
    var request =
        NodePublishVolumeRequest.newBuilder()
            .setVolumeId(id)
            .setStagingTargetPath(path(node, "staging"))
            .setTargetPath(path(node, pod))
            .setVolumeCapability(capability)
            .setReadonly(readOnly)
            .putAllSecrets(given);
    csi(node).call(NodeGrpc.getNodePublishVolumeMethod(), request.build());
  }

  /** As for a StorageClass that names a node-publish secret. */
  void publishWithSecrets(String node, String pod) throws InterruptedException {
    publish(node, pod, secrets, false);
  }

  void publishReadOnly(String node, String pod) throws InterruptedException {
    publish(node, pod, Map.of(), true);
  }

  void unpublish(String node, String pod) throws InterruptedException {
    var request =
        NodeUnpublishVolumeRequest.newBuilder().setVolumeId(id).setTargetPath(path(node, pod));
    csi(node).call(NodeGrpc.getNodeUnpublishVolumeMethod(), request.build());
  }

  /** The reasons of the volume's health entries. */
  List<String> health(String node) throws InterruptedException {
    var request = NodeGetVolumeHealthRequest.newBuilder().setVolumeId(id).build();
    return csi(node)
        .call(NodeGrpc.getNodeGetVolumeHealthMethod(), request)
        .getVolumeHealth()
        .getHealthStatusesList()
        .stream()
        .map(entry -> entry.getReason())
        .toList();
  }

  /** Writes a line durably. It names the volume, so that a misdirected write shows. */
  void write(String node, String pod, String word) throws IOException, InterruptedException {
    cluster.exec(
        node,
        "sh",
        "-c",
        "echo %s %s | dd conv=notrunc,fsync of=%s".formatted(name, word, data(node, pod)));
  }

  String read(String node, String pod) throws IOException, InterruptedException {
    return cluster.exec(
        node,
        "sh",
        "-c",
        "dd iflag=direct bs=4k count=1 status=none if=%s | head -n1".formatted(data(node, pod)));
  }

  /** The pod's device, or its one file. */
  String data(String node, String pod) {
    return path(node, pod) + (isBlock() ? "" : "/data");
  }

  String path(String node, String pod) {
    return cluster.folder(node).resolve("pods", name, pod).toString();
  }

  private CsiClient csi(String machine) {
    return new CsiClient(cluster.socket(machine));
  }

  @Override
  public String toString() {
    return name;
  }
}
