package io.ashlar.node.qos;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.DeviceGeometry;
import io.ashlar.sim.SimEvents;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In simulated time: a QD1 and a QD64 volume share one FIFO server, followed by a fixed delay. */
final class FairSchedulerTest {
  private static final long SECOND = 1_000_000_000;

  private final SimEvents events = new SimEvents();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Volume shallow = new Volume();
  private final Volume deep = new Volume();
  private long serviceNanos = 200_000;
  private long delayNanos = 200_000;
  private long busyUntil;

  private final class Volume implements BlockDevice {
    final FairDevice fair = new FairDevice(this, events::after);
    boolean stalled;
    long thinkNanos;
    int inFlight;
    int completed;
    int failed;

    void issue() {
      fair.submit(
          1,
          new BlockRequest(
              BlockRequest.Kind.READ, 0, 4096, false, null, (status, _) -> done(status)));
    }

    private void done(BlockRequest.Status status) {
      if (status == BlockRequest.Status.OK) {
        inFlight--;
        completed++;
        events.after(random.nextLong(2 * thinkNanos + 1), this::issue);
      } else {
        failed++;
      }
    }

    @Override
    public void submit(long session, BlockRequest request) {
      inFlight++;
      if (!stalled) {
        busyUntil = Math.max(busyUntil, events.now()) + random.nextLong(2 * serviceNanos);
        events.after(
            busyUntil + delayNanos - events.now(),
            () -> request.completion().done(BlockRequest.Status.OK, null));
      }
    }

    @Override
    public long openSession() {
      return 1;
    }

    @Override
    public void endSession(long session) {}

    @Override
    public DeviceGeometry geometry() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void mapped(long session, long offset, long length, MappedCallback done) {
      throw new UnsupportedOperationException();
    }
  }

  private void start(boolean enabled) {
    FairScheduler scheduler = new FairScheduler(events::now, events::after, enabled);
    scheduler.add(shallow.fair);
    scheduler.add(deep.fair);
    shallow.issue();
    IntStream.range(0, 64).forEach(_ -> deep.issue());
    run(3 * SECOND);
  }

  private void run(long nanos) {
    shallow.completed = 0;
    deep.completed = 0;
    events.runUntil(events.now() + nanos);
  }

  @ParameterizedTest
  @CsvSource({"true,0.25,0.5", "false,0.01,0.02"})
  void aShallowVolumeGetsItsShareOfABottleneck(boolean enabled, double least, double most) {
    start(enabled);
    run(5 * SECOND);

    assertThat((double) shallow.completed / (shallow.completed + deep.completed))
        .isBetween(least, most);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 3_000_000})
  void aDeepQueueThatHarmsNoVolumeKeepsItsDepth(long thinkNanos) {
    serviceNanos = 1_000;
    delayNanos = 4_000_000;
    shallow.thinkNanos = thinkNanos;
    start(true);
    run(20 * SECOND);

    double meanDepth = (double) deep.completed * delayNanos / (20 * SECOND);
    assertThat(meanDepth).isGreaterThan(58);
  }

  @Test
  void theLimitEndsWithTheContention() {
    start(true);
    shallow.stalled = true;
    run(SECOND / 5);

    assertThat(deep.inFlight).isEqualTo(64);
  }

  @Test
  void aStalledVolumeIsNotLimited() {
    start(true);
    deep.stalled = true;
    run(SECOND / 5);

    assertThat(deep.inFlight).isEqualTo(64);
  }

  @Test
  void queuedRequestsNeverStartAfterTheirSessionEnds() {
    deep.stalled = true;
    deep.fair.limitTo(2);
    run(1);
    IntStream.range(0, 10).forEach(_ -> deep.issue());

    deep.fair.endSession(1);
    deep.fair.limitTo(DepthSearch.UNLIMITED);
    run(SECOND);

    assertThat(deep.failed).isEqualTo(8);
    assertThat(deep.inFlight).isEqualTo(2);
  }
}
