package io.ashlar.node.csi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.csi.v1.NodeGetCapabilitiesRequest;
import io.ashlar.csi.v1.NodeGetVolumeHealthRequest;
import io.ashlar.csi.v1.NodeGetVolumeStatsRequest;
import io.ashlar.csi.v1.NodeGetVolumeStatsResponse;
import io.ashlar.csi.v1.NodePublishVolumeRequest;
import io.ashlar.csi.v1.NodeStageVolumeRequest;
import io.ashlar.csi.v1.NodeUnpublishVolumeRequest;
import io.ashlar.csi.v1.NodeUnstageVolumeRequest;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.IoStatusSource;
import io.ashlar.node.frontend.fuse.FuseAttacher;
import io.ashlar.node.mount.ChildProcess;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.MountTable;
import io.ashlar.node.mount.Mounter;
import io.ashlar.node.mount.ShutdownProbe;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Dead and leaked mounts on real FUSE-backed devices: detection, repair and health. Needs root. */
@Tag("kernel")
final class DeadMountsKernelTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String ID = "mounts-1";
  private static final VolumeId VOLUME = new VolumeId(ID);

  @TempDir Path folder;
  private final List<Process> users = new ArrayList<>();
  private FuseAttacher attacher;
  private NodeService service;
  private VolumeCapability capability;

  @BeforeEach
  void start() throws IOException {
    attacher = new FuseAttacher(folder);
    Files.createDirectory(folder.resolve("staging"));
    startService();
  }

  @AfterEach
  void stop() throws Exception {
    service.close();
    endUsers();
    for (MountEntry entry : MountTable.read().under(folder)) {
      new Mounter(LIMIT).unmountDead(Path.of(entry.mountPoint()));
    }
    attacher.close();
  }

  @ParameterizedTest
  @CsvSource({
    "ext4,fence,DeviceLost",
    "xfs,fence,DeviceLost",
    "block,fence,DeviceLost",
    "ext4,abort,DeviceLost",
    "block,abort,DeviceLost",
    "ext4,errors,FileSystem",
    "xfs,errors,FileSystemShutDown",
    "ext4,remount,FileSystemReadOnly",
    "xfs,remount,FileSystemReadOnly"
  })
  void publishRepairsWhileAnotherPodHoldsTheDeadMount(String type, String fault, String reason)
      throws Exception {
    stage(type);
    publish("old");
    write("old", "first");
    inject(fault);
    await(() -> service.deadMounts().containsKey(VOLUME));
    assertThat(health("old")).singleElement().asString().startsWith(reason);
    assertThat(stats("old").getVolumeCondition().getAbnormal()).isTrue();
    assertThat(stats("old").getUsageList()).isNotEmpty();

    publish("new");
    assertThat(read("new")).isEqualTo("first");
    write("new", "later");
    assertThatThrownBy(() -> write("old", "stale")).isInstanceOf(IOException.class);
    assertThat(health("new")).isEmpty();
    assertThat(stats("new").getVolumeCondition().getAbnormal()).isFalse();
    assertThat(service.deadMounts()).containsOnlyKeys(VOLUME);
    unpublish("old");
    assertThat(service.deadMounts()).isEmpty();
    assertThat(read("new")).isEqualTo("later");
    unpublish("new");
    unstageAndFindNothingLeft();
  }

  @ParameterizedTest
  @CsvSource({"ext4,errors", "xfs,errors", "ext4,remount", "block,fence"})
  void publishRepairsAfterTheLastPodHasGone(String type, String fault) throws Exception {
    stage(type);
    publish("old");
    write("old", "first");
    inject(fault);
    unpublish("old");
    assertThat(scanAsNewDaemon()).isEmpty();
    publish("new");
    assertThat(read("new")).isEqualTo("first");
    write("new", "later");
  }

  @ParameterizedTest
  @CsvSource({"ext4,errors", "xfs,errors", "xfs,abort", "block,abort"})
  void deadMountIsUnstaged(String type, String fault) throws Exception {
    stage(type);
    publish("old");
    inject(fault);
    unpublish("old");
    unstageAndFindNothingLeft();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ext4", "block"})
  void volumeStagedByAnOlderReleaseHeals(String type) throws Exception {
    stage(type);
    publish("old");
    write("old", "first");
    new StageRecords(folder.resolve("dev")).unstaged(VOLUME);
    inject("fence");
    assertThat(scanAsNewDaemon()).containsOnlyKeys(VOLUME);
    unpublish("old");
    assertThat(scanAsNewDaemon()).isEmpty();
    publish("new");
    assertThat(read("new")).isEqualTo("first");
  }

  @Test
  void failedRepairPublishesNothingAndIsRetriedByTheNextDaemon() throws Exception {
    stage("ext4");
    publish("old");
    write("old", "first");
    inject("fence");
    attacher.failIo(true);
    assertThatThrownBy(() -> publish("new")).isInstanceOf(RuntimeException.class);
    assertThat(folder.resolve("new")).doesNotExist();
    assertThat(health("new")).contains("MountFailed");
    assertThat(scanAsNewDaemon()).containsOnlyKeys(VOLUME);
    attacher.failIo(false);
    service.close();
    startService();
    publish("new");
    assertThat(read("new")).isEqualTo("first");
  }

  /** A restarted kubelet stages and publishes again for pods that keep running. */
  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs", "block"})
  void reboundTargetStaysDeadForItsRunningContainer(String type) throws Exception {
    stage(type);
    publish("old");
    hold("exec 3<old");
    inject("fence");
    stage(type);
    publish("old");
    write("old", "later");
    assertThat(scanAsNewDaemon()).containsOnlyKeys(VOLUME);
    unpublish("old");
    publish("old");
    assertThat(scanAsNewDaemon()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs", "block"})
  void stalledAndResumingVolumesAreNotDead(String type) throws Exception {
    stage(type);
    publish("old");
    CompletableFuture<Void> stall = attacher.stall();
    try {
      attacher.status = new IoStatusSource.IoStatus("too few replicas", 1, 2);
      assertThat(scanAsNewDaemon()).isEmpty();
      assertThat(health("old")).containsExactly("IoStalled", "ReplicasOutOfSync");
      attacher.resuming = true;
      assertThat(scanAsNewDaemon()).isEmpty();
      assertThat(health("old")).containsExactly("Resuming");
    } finally {
      stall.complete(null);
    }
  }

  @Test
  void readOnlyOnPurposeIsNotDeadAndSurvivesARepair() throws Exception {
    stage("ext4");
    call(service::nodePublishVolume, publishRequest("old").setReadonly(true).build());
    assertThat(scanAsNewDaemon()).isEmpty();
    inject("remount");
    assertThat(scanAsNewDaemon()).isEmpty();
    assertThatThrownBy(() -> publish("new")).hasMessageContaining("remounted read-only");
    unpublish("old");
    unstage();

    stage("ext4", "ro");
    publish("old");
    assertThat(scanAsNewDaemon()).isEmpty();
    inject("fence");
    publish("new");
    assertThatThrownBy(() -> write("new", "later")).hasMessageContaining("Read-only");
  }

  @Test
  void lostStagingMountIsRestoredWithoutDisturbingPods() throws Exception {
    stage("ext4");
    publish("old");
    new Mounter(LIMIT).unmount(folder.resolve("staging"));
    publish("new");
    write("old", "first");
    assertThat(read("new")).isEqualTo("first");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs"})
  void probeFindsAShutdownWithoutHelpFromTheMountTable(String type) throws Exception {
    stage(type);
    MountEntry mount = MountTable.read().at(folder.resolve("staging")).orElseThrow();
    assertThat(ShutdownProbe.shutDown(List.of(mount))).isEmpty();
    shell("xfs_io -x -c shutdown staging");
    assertThat(ShutdownProbe.shutDown(List.of(mount))).containsExactly(mount.device());
  }

  @ParameterizedTest
  @CsvSource({
    "ext4,! dumpe2fs -h disk.img | grep needs_recovery && e2fsck -fn disk.img",
    "xfs,xfs_repair -nf disk.img"
  })
  void leakedMountIsLeftCleanAndDoesNotPinTheVolume(String type, String cleanCheck)
      throws Exception {
    stage(type);
    hold("true");
    shell("printf dirty >staging/data");
    unstage();
    shell(cleanCheck);
    stage(type);
    assertThat(read("staging")).isEqualTo("dirty");
    endUsers();
    unstageAndFindNothingLeft();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs", "block"})
  void leakedWriterIsFlushedAndCutOff(String type) throws Exception {
    stage(type);
    Process writer =
        hold(
            "exec 3<>"
                + (capability.hasBlock() ? "dev/" + ID : "staging/data")
                + "; printf dirty >&3");
    unstage();
    long writes = attacher.writes();
    assertThatThrownBy(
            () -> shell("printf stale | dd of=/proc/" + writer.pid() + "/fd/3 conv=notrunc,fsync"))
        .isInstanceOf(IOException.class);
    assertThat(attacher.writes()).isEqualTo(writes);
    stage(type);
    publish("new");
    endUsers();
    assertThat(read("new")).isEqualTo("dirty");
    unpublish("new");
    unstageAndFindNothingLeft();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stageFollowsAnInterruptedUnstageOfALeakedMount(boolean detachBegun) throws Exception {
    stage("ext4");
    hold("true");
    shell("printf dirty >staging/data");
    new Mounter(LIMIT).unmount(folder.resolve("staging"));
    if (detachBegun) {
      assertThatThrownBy(() -> attacher.detach(VOLUME)).hasMessageContaining("still open");
    }
    stage("ext4");
    assertThat(read("staging")).isEqualTo("dirty");
  }

  @Test
  void recordOfAVolumeThatMovedDuringARebootIsRemoved() throws Exception {
    StageRecords records = new StageRecords(folder.resolve("dev"));
    service.close();
    records.staged(VOLUME, StageRecords.Stage.BLOCK);
    assertThat(records.volumes()).containsExactly(VOLUME);
    startService();
    await(() -> records.volumes().isEmpty());
  }

  @Test
  void healthIsAdvertisedAndChecksItsRequest() {
    assertThat(
            call(service::nodeGetCapabilities, NodeGetCapabilitiesRequest.getDefaultInstance())
                .getCapabilitiesList())
        .extracting(it -> it.getRpc().getType().name())
        .contains("VOLUME_CONDITION", "GET_VOLUME_HEALTH");
    var request = NodeGetVolumeHealthRequest.newBuilder();
    assertThatThrownBy(() -> call(service::nodeGetVolumeHealth, request.build()))
        .hasMessageContaining("volume_id");
    request.setVolumeId(ID).setStagingTargetPath("relative");
    assertThatThrownBy(() -> call(service::nodeGetVolumeHealth, request.build()))
        .hasMessageContaining("absolute");
    assertThatThrownBy(() -> health("old")).hasMessageContaining("not staged on this node");
  }

  private void inject(String fault) throws Exception {
    switch (fault) {
      case "fence" -> attacher.fence(VOLUME);
      case "abort" -> {
        attacher.abortConnection(VOLUME);
        await(() -> attacher.find(VOLUME).isEmpty());
      }
      case "remount" -> shell("mount -o remount,ro staging");
      case "errors" -> {
        attacher.failIo(true);
        shell("touch old/a; sync old/a; ! touch old/b");
        attacher.failIo(false);
      }
      default -> throw new IllegalArgumentException(fault);
    }
  }

  /** Starts a process with a private copy of all mounts, which runs the script and then idles. */
  private Process hold(String script) throws IOException {
    Process user =
        new ProcessBuilder(
                "unshare",
                "-m",
                "--propagation",
                "private",
                "sh",
                "-ec",
                script + "; echo; exec sleep 600")
            .directory(folder.toFile())
            .start();
    users.add(user);
    assertThat(user.getInputStream().read()).isEqualTo('\n');
    return user;
  }

  private void endUsers() throws InterruptedException {
    for (Process user : users) {
      user.destroyForcibly().waitFor();
    }
  }

  private void startService() {
    service =
        new NodeService(
            CsiNodeOptions.of(new NodeId("node-1"), folder.resolve("dev"), Map.of(), 8), attacher);
  }

  private Map<VolumeId, String> scanAsNewDaemon() throws IOException {
    NodeMounts mounts = new NodeMounts(folder.resolve("dev"));
    try (var monitor =
        new MountMonitor(
            mounts, new MountInspector(attacher, mounts), new StageRecords(mounts.deviceDir()))) {
      monitor.update();
      return monitor.deadTargets();
    }
  }

  private void stage(String type, String... flags) {
    VolumeCapability.Builder wanted = VolumeCapability.newBuilder();
    wanted.getAccessModeBuilder().setMode(VolumeCapability.AccessMode.Mode.SINGLE_NODE_WRITER);
    if (type.equals("block")) {
      wanted.setBlock(VolumeCapability.BlockVolume.getDefaultInstance());
    } else {
      wanted.getMountBuilder().setFsType(type).addAllMountFlags(List.of(flags));
    }
    capability = wanted.build();
    call(
        service::nodeStageVolume,
        NodeStageVolumeRequest.newBuilder()
            .setVolumeId(ID)
            .setStagingTargetPath(path("staging"))
            .setVolumeCapability(capability)
            .build());
  }

  private NodePublishVolumeRequest.Builder publishRequest(String pod) {
    return NodePublishVolumeRequest.newBuilder()
        .setVolumeId(ID)
        .setStagingTargetPath(path("staging"))
        .setTargetPath(path(pod))
        .setVolumeCapability(capability);
  }

  private void publish(String pod) {
    call(service::nodePublishVolume, publishRequest(pod).build());
  }

  private void unpublish(String pod) {
    call(
        service::nodeUnpublishVolume,
        NodeUnpublishVolumeRequest.newBuilder().setVolumeId(ID).setTargetPath(path(pod)).build());
  }

  private void unstage() {
    call(
        service::nodeUnstageVolume,
        NodeUnstageVolumeRequest.newBuilder()
            .setVolumeId(ID)
            .setStagingTargetPath(path("staging"))
            .build());
  }

  private void unstageAndFindNothingLeft() throws Exception {
    unstage();
    assertThat(MountTable.read().under(folder)).isEmpty();
    assertThat(folder.resolve("dev")).isEmptyDirectory();
    await(() -> attacher.boundLoopDevices() == 0);
  }

  private NodeGetVolumeStatsResponse stats(String pod) {
    return call(
        service::nodeGetVolumeStats,
        NodeGetVolumeStatsRequest.newBuilder().setVolumeId(ID).setVolumePath(path(pod)).build());
  }

  private List<String> health(String pod) {
    var request =
        NodeGetVolumeHealthRequest.newBuilder().setVolumeId(ID).setVolumePublishPath(path(pod));
    return call(service::nodeGetVolumeHealth, request.build())
        .getVolumeHealth()
        .getHealthStatusesList()
        .stream()
        .map(it -> it.getReason())
        .toList();
  }

  private void write(String pod, String text) throws IOException {
    shell("printf " + text + " | dd conv=notrunc,fsync of=" + data(pod));
  }

  private String read(String pod) throws IOException {
    return shell("dd iflag=direct bs=4k count=1 if=" + data(pod) + " | head -c5");
  }

  private String data(String pod) {
    return capability.hasBlock() ? pod : pod + "/data";
  }

  private String path(String name) {
    return folder.resolve(name).toString();
  }

  private String shell(String script) throws IOException {
    return ChildProcess.require(LIMIT, List.of("env", "-C", folder.toString(), "sh", "-c", script))
        .output();
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (!condition.call()) {
      assertThat(System.nanoTime()).as("timeout").isLessThan(deadline);
      Thread.sleep(50);
    }
  }

  private static <Q, A> A call(BiConsumer<Q, StreamObserver<A>> method, Q request) {
    CompletableFuture<A> response = new CompletableFuture<>();
    method.accept(
        request,
        new StreamObserver<>() {
          @Override
          public void onNext(A value) {
            response.complete(value);
          }

          @Override
          public void onError(Throwable cause) {
            response.completeExceptionally(cause);
          }

          @Override
          public void onCompleted() {}
        });
    return response.join();
  }
}
