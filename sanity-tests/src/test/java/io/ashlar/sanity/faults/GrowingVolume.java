package io.ashlar.sanity.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.ControllerExpandVolumeRequest;
import io.ashlar.csi.v1.ControllerGrpc;
import io.ashlar.sanity.cluster.Beside;
import io.ashlar.sanity.cluster.CsiClient;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import io.ashlar.sanity.soak.FaultTimeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.FutureTask;

/** Expands an empty raw volume while a reader follows the end of its device. */
record GrowingVolume(DevCluster cluster, FaultTimeline faults, String name, String node) {
  private static final long MIB = 1 << 20;
  private static final int EXPANSIONS = 3;

  /** Creates the volume, and deletes it afterwards. */
  void run() throws Exception {
    CsiVolume volume = faults.call(() -> CsiVolume.create(cluster, name, MIB, 2, CsiVolume.BLOCK));
    faults.note("EXPAND %s (%s) under a reader on %s".formatted(name, volume.id(), node));
    Instant attachedAt = Instant.now();
    faults.retry(() -> volume.attach(node));
    faults.retry(() -> volume.mount(node));
    try (DirectDevice device = new DirectDevice(volume.device(node));
        FileChannel size = FileChannel.open(volume.device(node))) {
      for (int i = 1; i <= EXPANSIONS; i++) {
        long wanted = (1 + i) * MIB;
        FutureTask<Void> expansion = Beside.begin(() -> faults.retry(() -> expand(volume, wanted)));
        try {
          readEndUntil(wanted, device, size);
        } finally {
          expansion.get();
        }
      }
    } catch (IOException failed) {
      if (!faults.mayHaveEndedAttachment(node, attachedAt)) {
        throw failed;
      }
    }
    faults.retry(() -> volume.unmount(node));
    faults.retry(() -> volume.detach(node));
    faults.retry(volume::delete);
  }

  private void readEndUntil(long wanted, DirectDevice device, FileChannel size)
      throws IOException, InterruptedException {
    ByteBuffer block = DirectDevice.buffer(1);
    ByteBuffer zeros = ByteBuffer.allocate(Ledger.BLOCK_BYTES);
    Instant begun = Instant.now();
    for (long bytes = 0; bytes < wanted; ) {
      Duration waited = Duration.between(begun, Instant.now());
      assertThat(waited).as("the wait for %s to grow", name).isLessThan(FaultTimeline.TIMEOUT);
      Thread.sleep(waited.toSeconds() < 1 ? 1 : 50); // a fault can delay it for a minute
      bytes = size.size();
      device.read(block.clear().limit(Ledger.BLOCK_BYTES), (int) (bytes / Ledger.BLOCK_BYTES - 1));
      assertThat(block).as("the last block of %s", name).isEqualTo(zeros);
    }
  }

  private void expand(CsiVolume volume, long bytes) throws InterruptedException {
    ControllerExpandVolumeRequest request =
        ControllerExpandVolumeRequest.newBuilder()
            .setVolumeId(volume.id())
            .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(bytes))
            .build();
    var _ =
        new CsiClient(cluster.socket("controller"))
            .call(ControllerGrpc.getControllerExpandVolumeMethod(), request);
  }
}
