package io.ashlar.store.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.env.Disk;
import io.ashlar.sim.DiskProfile;
import io.ashlar.sim.SimDisk;
import io.ashlar.sim.SimEvents;
import io.ashlar.sim.SimMedium;
import io.ashlar.sim.SimRng;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** The scheduler on a hard disk whose writes go to an SSD, in virtual time. */
final class WriteCacheSchedulingTest {
  private static final long SECOND = 1_000_000_000L;

  private final SimEvents events = new SimEvents();
  private final SimRng rng = new SimRng(1);
  private final ByteBuffer page = ByteBuffer.allocate(4096);
  private final Disk cached =
      new ForwardingDisk(
          new SimDisk(new SimMedium(64 << 20), events, rng).profile(DiskProfile.HDD)) {
        @Override
        public void write(long offsetBytes, ByteBuffer from, Disk.Callback done) {
          events.after(200_000, () -> done.done(0));
        }
      };
  private final DiskScheduler scheduler = DiskScheduler.of(cached, events::after);

  private void readForever(IoClass ioClass) {
    scheduler
        .diskFor(ioClass)
        .read(4096L * rng.nextInt(16_384), page.duplicate(), _ -> readForever(ioClass));
  }

  private void resyncForever() {
    scheduler.admit(
        IoClass.RESYNC,
        256 << 10,
        end ->
            scheduler
                .direct()
                .write(
                    0,
                    page,
                    _ -> {
                      end.run();
                      resyncForever();
                    }));
  }

  @Test
  void fastWritesDoNotMakeReadsLookCheap() {
    scheduler.device().measureCost(events::now);
    resyncForever();
    readForever(IoClass.CLIENT);
    events.runUntil(3 * SECOND);
    assertThat(scheduler.device().requestCost().pages()).isGreaterThan(128);
  }

  @Test
  void fastWritesDoNotLengthenTheQueueOfReads() {
    resyncForever();
    for (int i = 0; i < 500; i++) {
      readForever(IoClass.COPY);
    }
    events.runUntil(5 * SECOND);
    assertThat(scheduler.device().oldestNanos()).isLessThan(SECOND / 5);
  }
}
