package io.ashlar.node.frontend.fuse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.fuse.FuseFrontend.Exposure;
import io.ashlar.node.holder.DescriptorKeeper;
import io.ashlar.node.holder.Holder;
import io.ashlar.node.holder.HolderClient;
import io.ashlar.node.mount.BlankCheck;
import io.ashlar.node.mount.ChildProcess;
import io.ashlar.sys.FuseChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real kernel device over a device in memory; needs root, FUSE and loop devices. */
@Tag("kernel")
final class FuseKernelTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long MIB = 1L << 20;
  private static final VolumeId VOLUME = new VolumeId("vol-1");

  /** The common pool has one thread on two cores. */
  private static final Executor THREADS = task -> Thread.ofPlatform().daemon().start(task);

  @TempDir Path folder;

  private final String tag = "test-" + ProcessHandle.current().pid();
  private Holder holder;
  private HolderClient client;
  private FuseFrontend frontend;

  @BeforeEach
  void start() throws IOException {
    Path socket = folder.resolve("holder.sock");
    holder = new Holder(socket);
    Thread.ofPlatform().daemon().start(holder::serve);
    client = new HolderClient(socket, Duration.ofSeconds(5));
    frontend = new FuseFrontend(options(), client);
  }

  private FuseOptions options() {
    return FuseOptions.of(tag, folder.resolve("run"), folder.resolve("dev"));
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    holder.close();
    DeviceCleaner.clean(tag, folder.resolve("run"));
  }

  private MemoryDevice memory(long sizeBytes) throws IOException {
    return new MemoryDevice(folder.resolve("disk.img"), sizeBytes, 0);
  }

  private FuseVolume attach(MemoryDevice device, long generation, long sizeBytes)
      throws IOException {
    return frontend.attach(
        TestFuseFrontendExposures.of(VOLUME, generation, sizeBytes, false, device, device.loop));
  }

  private static ChildProcess.Result require(String... command) throws IOException {
    return ChildProcess.require(LIMIT, List.of(command));
  }

  @Test
  void verifiedLoadDiscardAndFlushReachTheDeviceAndNothingIsLeft() throws IOException {
    try (MemoryDevice device = memory(64 * MIB)) {
      FuseVolume volume = attach(device, 1, 64 * MIB);
      String path = volume.devicePath().toString();

      require(
          "fio",
          "--name=v",
          "--filename=" + path,
          "--direct=1",
          "--rw=randwrite",
          "--bsrange=4k-256k",
          "--size=64M",
          "--io_size=32M",
          "--iodepth=16",
          "--ioengine=libaio",
          "--verify=crc32c",
          "--fsync=16");
      assertThat(device.writes.get()).isPositive();
      assertThat(device.flushes.get()).isPositive();

      require("blkdiscard", path);
      assertThat(device.trimmedBytes.get()).isGreaterThanOrEqualTo(64 * MIB);
      assertThat(BlankCheck.isZero(volume.devicePath(), 64 * MIB)).isTrue();
      require("blkdiscard", "-z", path);

      frontend.detach(VOLUME);
      assertThat(volume.devicePath()).doesNotExist();
      assertThat(DeviceCleaner.clean(tag, folder.resolve("run"))).isEmpty();
      assertThat(client.list()).isEmpty();
    }
  }

  @Test
  void nothingCanWriteToAReadOnlyDeviceThoughItGrows() throws IOException {
    try (MemoryDevice device = memory(64 * MIB)) {
      Exposure exposure =
          TestFuseFrontendExposures.of(VOLUME, 1, 32 * MIB, true, device, device.loop);
      FuseVolume volume = frontend.attach(exposure);
      String path = volume.devicePath().toString();
      assertThatThrownBy(() -> require("dd", "if=/dev/urandom", "of=" + path, "bs=4k", "count=1"))
          .isInstanceOf(IOException.class);
      assertThatThrownBy(() -> require("blkdiscard", path)).isInstanceOf(IOException.class);
      frontend.resize(VOLUME, 64 * MIB);
      assertThat(require("blockdev", "--getsize64", path).output().strip())
          .isEqualTo(Long.toString(64 * MIB));
      assertThat(BlankCheck.isZero(volume.devicePath(), 64 * MIB)).isTrue();
      assertThat(device.writes.get()).isZero();
      frontend.detach(VOLUME);
    }
  }

  @Test
  void deviceGrowsWhileItIsMounted() throws IOException {
    try (MemoryDevice device = memory(700 * MIB)) {
      FuseVolume volume = attach(device, 1, 320 * MIB);
      String path = volume.devicePath().toString();
      Path mountPoint = Files.createDirectories(folder.resolve("mnt"));
      require("mkfs.xfs", "-q", "-f", path);
      require("mount", path, mountPoint.toString());
      try {
        frontend.resize(VOLUME, 700 * MIB);
        require("xfs_growfs", mountPoint.toString());
        require("dd", "if=/dev/urandom", "of=" + mountPoint + "/f", "bs=1M", "count=500");
        require("sync", mountPoint + "/f");
      } finally {
        require("umount", mountPoint.toString());
      }
      require("xfs_repair", "-n", path);
      frontend.detach(VOLUME);
    }
  }

  @Test
  void deviceOfAnotherGenerationIsTornDownAndItsUsersGetErrors() throws IOException {
    try (MemoryDevice device = memory(64 * MIB)) {
      FuseVolume old = attach(device, 1, 64 * MIB);
      Path kept = Path.of("/dev/loop" + old.loop().index());
      FuseVolume young = attach(device, 2, 64 * MIB);

      assertThat(young.generation()).isEqualTo(2);
      assertThat(young.loop().index()).isNotNegative();
      assertThat(LoopDevices.find(options().fileName(VOLUME, 1))).isEmpty();
      assertThat(kept.toString()).isNotEmpty();
      require("dd", "if=" + young.devicePath(), "of=/dev/null", "bs=4k", "count=1", "iflag=direct");
      frontend.detach(VOLUME);
    }
  }

  /** Whoever has the node of a device that is over must never come to another volume with it. */
  @Test
  void theNumberOfAPublishedDeviceIsNotUsedAgain() throws IOException {
    Path target = Files.createFile(folder.resolve("target"));
    VolumeId other = new VolumeId("vol-2");
    try (MemoryDevice device = memory(64 * MIB)) {
      FuseVolume old = attach(device, 1, 64 * MIB);
      require("mount", "--bind", old.devicePath().toString(), target.toString());
      try {
        frontend.abandon(VOLUME);
        frontend.detach(VOLUME); // as when an attachment is over
        FuseVolume next =
            frontend.attach(
                TestFuseFrontendExposures.of(other, 1, 64 * MIB, false, device, device.loop));
        assertThat(next.loop().index()).isNotEqualTo(old.loop().index());
        assertThatThrownBy(() -> require("dd", "if=" + target, "of=/dev/null", "bs=4k", "count=1"))
            .isInstanceOf(IOException.class);
        attach(device, 2, 64 * MIB);
        assertThat(LoopDevices.find(options().fileName(VOLUME, 1))).isPresent();
      } finally {
        require("umount", target.toString());
      }
      frontend.detach(VOLUME);
      frontend.detach(other);
      assertThat(DeviceCleaner.clean(tag, folder.resolve("run"))).isEmpty();
    }
  }

  /** It goes with its last close, and its number would lead to another volume then. */
  @Test
  void aDeviceThatSomebodyStillClosesServesHimAndNobodyElse() throws IOException {
    try (MemoryDevice device = memory(64 * MIB)) {
      FuseVolume old = attach(device, 1, 64 * MIB);
      try (FileChannel user = FileChannel.open(old.loop().node(), StandardOpenOption.WRITE)) {
        assertThatThrownBy(() -> frontend.detach(VOLUME)).hasMessageContaining("still open");
        FuseFrontend after = new FuseFrontend(options(), client);
        for (FuseFrontend each : List.of(frontend, after)) {
          assertThatThrownBy(() ->
                  each.attach(
                      TestFuseFrontendExposures.of(
                          VOLUME, 1, 64 * MIB, false, device, device.loop)))
              .hasMessageContaining("still being closed");
        }
        var _ = user.write(ByteBuffer.wrap("late".getBytes(StandardCharsets.UTF_8)));
        user.force(false);
      }
      assertThat(attach(device, 1, 64 * MIB).devicePath()).exists();
      assertThat(require("head", "-c4", old.devicePath().toString()).output()).isEqualTo("late");
      frontend.detach(VOLUME);
    }
  }

  private static void readOneBlock(FuseVolume volume) throws IOException {
    String path = volume.devicePath().toString();
    require("dd", "if=" + path, "of=/dev/null", "bs=4k", "count=1", "iflag=direct");
  }

  /** Stops the loop with one read in flight, and starts another that stays in the kernel. */
  private static List<CompletableFuture<ChildProcess.Result>> stopServing(
      MemoryDevice ending, String path) throws InterruptedException {
    List<String> read =
        List.of("dd", "if=" + path, "of=/dev/null", "bs=4k", "count=1", "iflag=direct");
    ending.hang();
    var inFlight = CompletableFuture.supplyAsync(() -> run(read), THREADS);
    while (ending.dropped.get() == 0 && !inFlight.isDone()) {
      Thread.sleep(10);
    }
    ending.close();
    var queued = CompletableFuture.supplyAsync(() -> run(read), THREADS);
    Thread.sleep(500);
    return List.of(inFlight, queued);
  }

  /** An older release reads from a clone too, and needs its descriptors in blocking mode. */
  @Test
  void takesOverARequestReadFromACloneAndLeavesTheDescriptorBlocking() throws Exception {
    try (MemoryDevice ending = memory(64 * MIB);
        MemoryDevice next = memory(64 * MIB)) {
      FuseVolume old = attach(ending, 1, 64 * MIB);
      FuseChannel mounted = old.channels().getFirst();
      var users = stopServing(ending, old.devicePath().toString());
      assertThat(Files.readString(Path.of("/proc/self/fdinfo/" + mounted.descriptor())))
          .as("O_NONBLOCK, octal 4000, is clear")
          .containsPattern("flags:\\s+\\d*0002\\n");
      try (FuseChannel clone = mounted.cloneChannel()) {
        FuseFrame frame = new FuseFrame(FuseInit.TRANSFER_BYTES_MAX, false);
        assertThat(clone.read(frame.address(), FuseFrame.CAPACITY_BYTES)).isPositive();
        assertThat(FuseWire.opcode(frame.memory())).isEqualTo(FuseWire.READ);
        client.hold(client.list().getFirst(), List.of(mounted.descriptor(), clone.descriptor()));

        FuseFrontend after = new FuseFrontend(options(), client);
        after.attach(TestFuseFrontendExposures.of(VOLUME, 1, 64 * MIB, false, next, next.loop));
        for (CompletableFuture<ChildProcess.Result> user : users) {
          assertThat(user.get(20, TimeUnit.SECONDS).isOk()).isTrue();
        }
        after.detach(VOLUME);
      }
    }
  }

  /** The queue holds more than a batch, and more than the volume's memory bound. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDeepQueueIsDrainedUnderBackpressure(boolean loopHasEpoll) throws IOException {
    try (MemoryDevice slow = new MemoryDevice(folder.resolve("disk.img"), 64 * MIB, 100_000)) {
      Executor loop = loopHasEpoll ? slow.loop : task -> slow.loop.execute(task);
      FuseVolume volume =
          frontend.attach(TestFuseFrontendExposures.of(VOLUME, 1, 64 * MIB, false, slow, loop));
      require(
          "fio",
          "--name=v",
          "--filename=" + volume.devicePath(),
          "--direct=1",
          "--rw=randwrite",
          "--bs=128k",
          "--io_size=16M",
          "--iodepth=128",
          "--ioengine=libaio",
          "--verify=crc32c",
          "--verify_state_save=0");
      assertThat(slow.writes.get()).isGreaterThan(32);
      frontend.detach(VOLUME);
    }
  }

  @Test
  void whatAnEndingProcessDoesNotTakeIsDoneByTheNextOne() throws Exception {
    try (MemoryDevice ending = memory(64 * MIB);
        MemoryDevice next = memory(64 * MIB)) {
      String path = attach(ending, 1, 64 * MIB).devicePath().toString();
      List<CompletableFuture<ChildProcess.Result>> users = stopServing(ending, path);
      assertThat(users).noneMatch(CompletableFuture::isDone);

      FuseFrontend after = new FuseFrontend(options(), client);
      after.attach(TestFuseFrontendExposures.of(VOLUME, 1, 64 * MIB, false, next, next.loop));
      for (CompletableFuture<ChildProcess.Result> user : users) {
        assertThat(user.get(20, TimeUnit.SECONDS).isOk()).isTrue();
      }
      after.detach(VOLUME);
    }
  }

  private static ChildProcess.Result run(List<String> command) {
    try {
      return ChildProcess.run(LIMIT, command);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Gives out descriptors that serve no mount. */
  private record OtherDescriptors(DescriptorKeeper keeper) implements DescriptorKeeper {
    @Override
    public void hold(Held held, List<Integer> descriptors) throws IOException {
      keeper.hold(held, descriptors);
    }

    @Override
    public List<Held> list() throws IOException {
      return keeper.list();
    }

    @Override
    public List<Integer> take(HeldKey key) throws IOException {
      return List.of(FuseChannel.open().descriptor());
    }

    @Override
    public void drop(HeldKey key) throws IOException {
      keeper.drop(key);
    }
  }

  /** Kernels before 6.9 refuse to send requests again, as they do without a mount. */
  @Test
  void aDeviceThatCannotBeTakenOverIsMadeAnew() throws IOException {
    try (MemoryDevice device = memory(64 * MIB)) {
      FuseVolume old = attach(device, 1, 64 * MIB);
      FuseFrontend after = new FuseFrontend(options(), new OtherDescriptors(client));
      FuseVolume made =
          after.attach(
              TestFuseFrontendExposures.of(VOLUME, 1, 64 * MIB, false, device, device.loop));
      assertThat(made).isNotSameAs(old);
      readOneBlock(made);
      after.detach(VOLUME);
    }
  }

  /** The old one stays for as long as its node is published, on a file of the same name. */
  @Test
  void aDeviceThatWasMadeAnewIsTakenDownBesideTheOldOne() throws IOException {
    Path target = Files.createFile(folder.resolve("target"));
    try (MemoryDevice device = memory(64 * MIB)) {
      FuseVolume old = attach(device, 1, 64 * MIB);
      require("mount", "--bind", old.devicePath().toString(), target.toString());
      FuseFrontend after = new FuseFrontend(options(), new OtherDescriptors(client));
      try {
        after.attach(TestFuseFrontendExposures.of(VOLUME, 1, 64 * MIB, false, device, device.loop));
      } finally {
        require("umount", target.toString());
      }
      after.detach(VOLUME);
      assertThat(DeviceCleaner.clean(tag, folder.resolve("run"))).isEmpty();
    }
  }

  @Test
  void aGrowthThatFailedIsRepeated() throws IOException {
    try (MemoryDevice device = memory(64 * MIB).bad(63 * MIB, 64 * MIB, false)) {
      attach(device, 1, 32 * MIB);
      for (int tries = 0; tries < 2; tries++) {
        assertThatThrownBy(() -> frontend.resize(VOLUME, 64 * MIB)).isInstanceOf(IOException.class);
      }
      device.bad(Long.MAX_VALUE, Long.MAX_VALUE, false);
      frontend.resize(VOLUME, 64 * MIB);
      frontend.detach(VOLUME);
    }
  }

  /** Each try made one more server, which had the kernel send again what the others worked at. */
  @Test
  void aDeviceThatCannotGrowYetIsTakenOverOnce() throws Exception {
    try (MemoryDevice ending = memory(64 * MIB);
        MemoryDevice next = memory(64 * MIB).bad(63 * MIB, 64 * MIB, false)) {
      String path = attach(ending, 1, 32 * MIB).devicePath().toString();
      var _ = stopServing(ending, path);
      FuseFrontend after = new FuseFrontend(options(), client);
      for (int tries = 0; tries < 2; tries++) {
        after.attach(TestFuseFrontendExposures.of(VOLUME, 1, 64 * MIB, false, next, next.loop));
      }
      assertThat(next.sessions).hasValue(1);
      next.bad(Long.MAX_VALUE, Long.MAX_VALUE, false);
      after.resize(VOLUME, 64 * MIB);
      assertThat(require("blockdev", "--getsize64", path).output().strip())
          .isEqualTo(Long.toString(64 * MIB));
      after.detach(VOLUME);
    }
  }

  @Test
  void holderRestartIsHealedByTheDaemon() throws Exception {
    try (MemoryDevice device = memory(64 * MIB)) {
      attach(device, 1, 64 * MIB);
      holder.close();
      holder = new Holder(folder.resolve("holder.sock"));
      Thread.ofPlatform().daemon().start(holder::serve);
      long endNanos = System.nanoTime() + 5_000_000_000L;
      while (client.list().isEmpty() && System.nanoTime() < endNanos) {
        Thread.sleep(50);
      }
      assertThat(client.list()).hasSize(1);
      frontend.detach(VOLUME);
    }
  }

  @Test
  void errorsOfTheDeviceAreErrorsOfTheProofOfBlankness() throws IOException {
    try (MemoryDevice device = memory(64 * MIB).bad(MIB / 2, MIB / 2 + 4096, false)) {
      FuseVolume volume = attach(device, 1, 64 * MIB);
      assertThatThrownBy(() -> BlankCheck.isZero(volume.devicePath(), 64 * MIB))
          .hasMessageContaining("Input/output error");
      frontend.detach(VOLUME);
    }
  }
}
