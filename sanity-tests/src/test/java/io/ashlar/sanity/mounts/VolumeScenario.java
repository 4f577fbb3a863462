package io.ashlar.sanity.mounts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.csi.v1.ControllerGrpc;
import io.ashlar.csi.v1.CreateVolumeGroupSnapshotRequest;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.DeleteSnapshotRequest;
import io.ashlar.csi.v1.GroupControllerGrpc;
import io.ashlar.csi.v1.Snapshot;
import io.ashlar.sanity.cluster.CsiClient;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.Leftovers;
import io.ashlar.sanity.fixture.Scenario;
import io.ashlar.sanity.fixture.TestCluster;
import io.ashlar.sanity.fixture.Waits;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes with 2G disks, and volumes with one replica that are removed after each test. */
@Scenario
abstract class VolumeScenario {
  static final String NODE = "node1";
  static final String OTHER = "node2";
  static final String POD = "pod";
  static final long MIB = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir static Path folder;
  static TestCluster cluster;

  private final Deque<Executable> cleanups = new ArrayDeque<>();

  @BeforeAll
  static void startCluster() throws Exception {

    cluster = TestCluster.start(2);
    cluster.cli("node", "cordon", OTHER); // or replicas would move away from a full pool
  }

  @AfterAll
  static void nothingIsLeft() throws Exception {
    if (cluster != null) {
      new Leftovers(cluster, List.of(NODE, OTHER)).requireNone();
    }
  }

  /** The controller learns with a heartbeat that the previous test has freed the pool. */
  @BeforeEach
  void awaitFreeSpace() throws Throwable {
    cluster.emptyTrash();
    eventually(() -> new PodVolume(cluster, claim(CsiVolume.BLOCK, MIB).build()).delete());
  }

  @AfterEach
  void cleanUp() {
    Assertions.assertAll(cleanups);
  }

  static CreateVolumeRequest.Builder claim(String type, long sizeBytes) {
    return PodVolume.request(uniqueName(), type, sizeBytes)
        .putParameters("ashlar.io/replicas", "0");
  }

  PodVolume create(CreateVolumeRequest.Builder claim) throws InterruptedException {
    PodVolume volume = new PodVolume(cluster, claim.build());
    cleanups.push(() -> {
      stop(volume, NODE);
      stop(volume, OTHER);
      volume.delete();
    });
    return volume;
  }

  /** Includes the comparison that external-provisioner makes first. */
  PodVolume restore(Snapshot snapshot, CreateVolumeRequest.Builder claim)
      throws InterruptedException {
    assertThat(snapshot.getSizeBytes())
        .as("restoreSize")
        .isBetween(1L, claim.getCapacityRange().getRequiredBytes());
    claim
        .getVolumeContentSourceBuilder()
        .getSnapshotBuilder()
        .setSnapshotId(snapshot.getSnapshotId());
    return create(claim);
  }

  PodVolume cloneOf(PodVolume source, CreateVolumeRequest.Builder claim)
      throws InterruptedException {
    claim.getVolumeContentSourceBuilder().getVolumeBuilder().setVolumeId(source.id());
    return create(claim);
  }

  Snapshot snapshot(PodVolume volume) throws InterruptedException {
    return deletedLater(volume.snapshot(uniqueName()));
  }

  /** By volume id. */
  Map<String, Snapshot> groupSnapshot(Collection<PodVolume> volumes) throws InterruptedException {
    var request = CreateVolumeGroupSnapshotRequest.newBuilder().setName(uniqueName());
    volumes.forEach(volume -> request.addSourceVolumeIds(volume.id()));
    return controller()
        .call(GroupControllerGrpc.getCreateVolumeGroupSnapshotMethod(), request.build())
        .getGroupSnapshot()
        .getSnapshotsList()
        .stream()
        .collect(Collectors.toMap(Snapshot::getSourceVolumeId, this::deletedLater));
  }

  Snapshot deletedLater(Snapshot snapshot) {
    var request =
        DeleteSnapshotRequest.newBuilder().setSnapshotId(snapshot.getSnapshotId()).build();
    cleanups.push(() -> controller().call(ControllerGrpc.getDeleteSnapshotMethod(), request));
    return snapshot;
  }

  static PodVolume start(PodVolume volume, String node) throws Exception {
    volume.attach(node);
    volume.stage(node);
    volume.publish(node, POD);
    return volume;
  }

  static void stop(PodVolume volume, String node) throws InterruptedException {
    volume.unpublish(node, POD);
    volume.unstage(node);
    volume.detach(node);
  }

  /** Runs a script on {@link #NODE}: $pod is the target path, and $device the volume's device. */
  static String sh(PodVolume volume, String script) throws IOException, InterruptedException {
    return cluster.exec(
        TIMEOUT,
        NODE,
        "env",
        "pod=" + volume.path(NODE, POD),
        "device=" + cluster.folder(NODE).resolve("dev", volume.id()),
        "bash",
        "-ec",
        script);
  }

  /** Replaces a tool in the mount namespace of {@link #NODE}. $real is the original. */
  static AutoCloseable wrapTool(String tool, String script) throws Exception {
    String path = cluster.exec(NODE, "sh", "-c", "realpath $(command -v " + tool + ")");
    Path real = Files.createTempDirectory(folder, "tool").resolve(tool);
    Files.copy(Path.of(path), real);
    Path wrapper =
        Files.writeString(
            real.resolveSibling("wrapper"), "#!/bin/bash\nreal=" + real + "\n" + script);
    Files.setPosixFilePermissions(wrapper, Files.getPosixFilePermissions(real));
    cluster.exec(NODE, "mount", "--bind", wrapper.toString(), path);
    return () -> cluster.exec(NODE, "umount", "--lazy", path);
  }

  /** Repeats a step until it succeeds, as the kubelet does. */
  static void eventually(Executable step) throws Throwable {
    Waits.within(TIMEOUT)
        .ignoreExceptionsMatching(
            failure -> failure instanceof IOException || failure instanceof StatusRuntimeException)
        .untilAsserted(step::execute);
  }

  private static CsiClient controller() {
    return new CsiClient(cluster.socket("controller"));
  }

  private static String uniqueName() {
    return UUID.randomUUID().toString();
  }
}
