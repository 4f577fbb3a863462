package io.ashlar.sanity.guest;

import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.ControllerExpandVolumeRequest;
import io.ashlar.csi.v1.ControllerGrpc;
import io.ashlar.csi.v1.ControllerPublishVolumeRequest;
import io.ashlar.csi.v1.NodeExpandVolumeRequest;
import io.ashlar.csi.v1.NodeGrpc;
import io.ashlar.sanity.cluster.CsiClient;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** A volume that is published in a guest. Closing unpublishes and deletes it. */
final class GuestVolume implements AutoCloseable {
  private final TestCluster cluster;
  private final String use;
  private final CsiVolume volume;
  private Guest guest;
  private String node;

  GuestVolume(
      TestCluster cluster,
      Guest guest,
      String node,
      String use,
      long sizeBytes,
      Map<String, String> parameters,
      String... mountFlags)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.guest = guest;
    this.node = node;
    this.use = use;
    int replicas = Integer.parseInt(parameters.getOrDefault("ashlar.io/replicas", "0"));
    this.volume =
        CsiVolume.create(
            cluster, "v" + System.nanoTime(), sizeBytes, replicas, use, parameters, mountFlags);
    guest.run("mkdir -p $1", path().resolveSibling("staging"));
    publish();
  }

  String id() {
    return volume.id();
  }

  CsiVolume csi() {
    return volume;
  }

  /** The device or the mount point, as a pod sees it. */
  Path path() {
    return volume.target(node);
  }

  /** Runs a script in the guest with {@link #path} as $1. */
  String run(String script) throws IOException, InterruptedException {
    return guest.run(script, path());
  }

  /** The current device's directory in sysfs. */
  Path sysfs() throws IOException, InterruptedException {
    return Path.of(guest.run("realpath -e /sys/dev/block/$(mountpoint -x /dev/ashlar/$1)", id()));
  }

  void set(String parameter, String value) {
    cluster.call(
        "PATCH", "/volumes/" + id(), Map.of("parameters", Map.of("ashlar.io/" + parameter, value)));
  }

  void publish() throws IOException, InterruptedException {
    volume.attach(node);
    volume.mount(node);
  }

  /** Fences the node that has it, and publishes it on another. */
  void failOverTo(Guest nextGuest, String nextNode) throws IOException, InterruptedException {
    volume.detach(node);
    guest = nextGuest;
    node = nextNode;
    guest.run("mkdir -p $1", path().resolveSibling("staging"));
    publish();
  }

  void publishReadOnly() throws IOException, InterruptedException {
    var _ =
        controller()
            .call(
                ControllerGrpc.getControllerPublishVolumeMethod(),
                ControllerPublishVolumeRequest.newBuilder()
                    .setVolumeId(id())
                    .setNodeId(node)
                    .setVolumeCapability(CsiVolume.capability(use))
                    .setReadonly(true)
                    .build());
    volume.mount(node);
  }

  void unpublish() throws InterruptedException {
    volume.unmount(node);
    volume.detach(node);
  }

  /** A forced detach, as after a node was declared lost. */
  void fence() throws IOException, InterruptedException {
    volume.detach(node);
    guest.await("[ ! -e /dev/ashlar/$1 ]", id());
  }

  void expandAtController(long sizeBytes) throws InterruptedException {
    var _ =
        controller()
            .call(
                ControllerGrpc.getControllerExpandVolumeMethod(),
                ControllerExpandVolumeRequest.newBuilder()
                    .setVolumeId(id())
                    .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(sizeBytes))
                    .build());
  }

  void expandAtNode() throws InterruptedException {
    var _ =
        new CsiClient(cluster.socket(node))
            .call(
                NodeGrpc.getNodeExpandVolumeMethod(),
                NodeExpandVolumeRequest.newBuilder()
                    .setVolumeId(id())
                    .setVolumePath(path().toString())
                    .build());
  }

  private CsiClient controller() {
    return new CsiClient(cluster.socket("controller"));
  }

  @Override
  public void close() {
    try {
      unpublish();
      volume.delete();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
