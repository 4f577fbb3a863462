package io.ashlar.node.frontend.fuse;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.queue.RequestBudget;
import io.ashlar.node.holder.Holder;
import io.ashlar.node.holder.HolderClient;
import io.ashlar.node.mount.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts as on a kernel that cannot resend requests. Each front-end stands for one process. */
@Tag("kernel")
final class FuseHandoverKernelTest {
  private static final Duration LIMIT = Duration.ofSeconds(40);
  private static final long SIZE_BYTES = 8L << 20;
  private static final VolumeId VOLUME = new VolumeId("vol-1");
  private static final VolumeId OTHER = new VolumeId("vol-2");

  @TempDir Path folder;

  private final String tag = "handover-" + ProcessHandle.current().pid();
  private Holder holder;
  private HolderClient client;

  @BeforeEach
  void start() throws IOException {
    Path socket = folder.resolve("holder.sock");
    holder = new Holder(socket);
    Thread.ofPlatform().daemon().start(holder::serve);
    client = new HolderClient(socket, Duration.ofSeconds(5));
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    holder.close();
    DeviceCleaner.clean(tag, folder.resolve("run"));
  }

  private FuseOptions options() {
    return FuseOptions.of(tag, folder.resolve("run"), folder.resolve("dev"));
  }

  private FuseFrontend process(Duration drainTimeout) {
    return new FuseFrontend(
        options(), client, new FuseHandover(client, false, drainTimeout), new RequestBudget());
  }

  private MemoryDevice memory(VolumeId volume, long delayMicros) throws IOException {
    return new MemoryDevice(folder.resolve(volume + ".img"), SIZE_BYTES, delayMicros);
  }

  private static FuseVolume attach(FuseFrontend process, VolumeId volume, MemoryDevice device)
      throws IOException {
    return process.attach(
        TestFuseFrontendExposures.of(volume, 1, SIZE_BYTES, false, device, device.loop));
  }

  private static CompletableFuture<ChildProcess.Result> inBackground(String command) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return ChildProcess.run(LIMIT, List.of(command.split(" ")));
          } catch (IOException failed) {
            throw new UncheckedIOException(failed);
          }
        },
        task -> Thread.ofPlatform().daemon().start(task));
  }

  private static CompletableFuture<ChildProcess.Result> read(FuseVolume volume) {
    return inBackground("dd of=/dev/null bs=4k count=1 iflag=direct if=" + volume.devicePath());
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(deadline - System.nanoTime()).as("the time left to wait").isPositive();
      Thread.sleep(2);
    }
  }

  private List<String> heldMetadata() throws IOException {
    return client.list().stream()
        .map(held -> new String(held.metadata(), StandardCharsets.UTF_8))
        .toList();
  }

  @Test
  void gracefulRestartsUnderLoadCauseNoError() throws Exception {
    try (MemoryDevice device = memory(VOLUME, 100_000)) {
      FuseFrontend process = process(LIMIT);
      FuseVolume first = attach(process, VOLUME, device);
      CompletableFuture<ChildProcess.Result> load =
          inBackground(
              "fio --name=v --direct=1 --rw=randwrite --bs=4k --ioengine=libaio --iodepth=32"
                  + " --size=2M --verify=crc32c --filename="
                  + first.devicePath());
      for (int restart = 0; restart < 3; restart++) {
        long before = device.writes.get();
        await(() -> device.writes.get() > before + 20);
        process.stop();
        process.find(VOLUME).orElseThrow().server().end(); // drops later replies, as an exit does
        process = process(LIMIT);
        assertThat(attach(process, VOLUME, device).loop()).isEqualTo(first.loop());
      }
      assertThat(load.get().exitCode()).as(load.get().said()).isZero();
      process.detach(VOLUME);
    }
  }

  @Test
  void aCrashAfterAHandoverFailsTheRequestsThatItLost() throws Exception {
    try (MemoryDevice device = memory(VOLUME, 0);
        MemoryDevice crashing = memory(VOLUME, 0)) {
      FuseFrontend first = process(LIMIT);
      attach(first, VOLUME, device);
      first.stop();
      FuseVolume old = attach(process(LIMIT), VOLUME, crashing);
      crashing.hang();
      CompletableFuture<ChildProcess.Result> lost = read(old);
      await(() -> crashing.dropped.get() > 0);

      FuseVolume replacement = attach(process(LIMIT), VOLUME, device);
      assertThat(lost.get().said()).contains("Input/output error");
      assertThat(read(replacement).get().exitCode()).isZero();
    }
  }

  @Test
  void aStalledVolumeIsNotHandedOverButTheOthersAre() throws Exception {
    try (MemoryDevice stalled = memory(VOLUME, 0);
        MemoryDevice device = memory(OTHER, 0)) {
      FuseFrontend first = process(Duration.ofSeconds(2));
      FuseVolume old = attach(first, VOLUME, stalled);
      attach(first, OTHER, device);
      stalled.hang();
      CompletableFuture<ChildProcess.Result> lost = read(old);
      await(() -> stalled.dropped.get() > 0);
      first.stop();
      assertThat(heldMetadata()).containsExactly("contract=1", "contract=1 drained");

      attach(process(LIMIT), VOLUME, device);
      assertThat(lost.get().said()).contains("Input/output error");
    }
  }

  /** Release 0.4.0 would refuse a marked device after a rollback. */
  @Test
  void aKernelThatResendsNeedsNoMark() throws Exception {
    try (MemoryDevice device = memory(VOLUME, 0)) {
      FuseFrontend process = new FuseFrontend(options(), client);
      attach(process, VOLUME, device);
      process.stop();
      assertThat(heldMetadata()).containsExactly("contract=1");
    }
  }
}
