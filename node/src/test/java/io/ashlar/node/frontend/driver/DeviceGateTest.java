package io.ashlar.node.frontend.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.AlignedPool;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.BlockRequest.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DeviceGateTest {
  private final StalledVolume volume = new StalledVolume();
  private final AlignedPool pool = new AlignedPool(0);
  private final List<Status> results = new ArrayList<>();

  private void submit(DeviceGate gate, Kind kind) {
    gate.submit(
        gate.openSession(),
        new BlockRequest(
            kind,
            0,
            4096,
            false,
            kind == Kind.WRITE ? pool.lease(4096) : null,
            (status, data) -> results.add(status)));
  }

  @Test
  void closingFailsStalledAndLaterRequestsOnce() {
    DeviceGate gate = new DeviceGate(volume, false, Runnable::run);
    submit(gate, Kind.READ);
    gate.close();
    submit(gate, Kind.WRITE);
    volume.requests.getFirst().completion().done(Status.OK, pool.lease(4096));
    assertThat(results).containsExactly(Status.SHUT_DOWN, Status.IO_ERROR);
    assertThat(volume.requests).hasSize(1);
    assertThat(volume.sessions).isEmpty();
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void readOnlyPassesOnlyReadsAndFlushes() {
    DeviceGate gate = new DeviceGate(volume, true, Runnable::run);
    Stream.of(Kind.values()).forEach(kind -> submit(gate, kind));
    assertThat(volume.requests)
        .extracting(BlockRequest::kind)
        .containsExactly(Kind.READ, Kind.FLUSH);
  }

  @Test
  void probeWaitsForEarlierRequestsOnly() {
    DeviceGate gate = new DeviceGate(volume, false, Runnable::run);
    submit(gate, Kind.TRIM);
    CompletableFuture<Void> probe = gate.probe();
    submit(gate, Kind.READ);
    volume.requests.get(1).completion().done(Status.OK, null);
    assertThat(probe).isNotDone();
    volume.requests.getFirst().completion().done(Status.NO_SPACE, null);
    assertThat(probe).isCompleted();
  }
}
