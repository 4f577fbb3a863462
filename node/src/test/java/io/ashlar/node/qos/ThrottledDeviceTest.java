package io.ashlar.node.qos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.DeviceGeometry;
import io.ashlar.model.IoLimits;
import io.ashlar.model.ParameterType;
import io.ashlar.sim.SimEvents;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In simulated time, with timers that fire up to 5 ms late. */
final class ThrottledDeviceTest {
  private final SimEvents events = new SimEvents();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<Kind, Integer> served = new EnumMap<>(Kind.class);
  private IoLimits limits = IoLimits.NONE;
  private int failed;
  private final BlockDevice device =
      new ThrottledDevice(
          new MillisecondDevice(),
          () -> limits,
          events::now,
          (delay, task) -> events.after(delay + random.nextLong(5_000_000), task));

  private final class MillisecondDevice implements BlockDevice {
    @Override
    public void submit(long session, BlockRequest request) {
      served.merge(request.kind(), 1, Integer::sum);
      events.after(1_000_000, () -> request.completion().done(BlockRequest.Status.OK, null));
    }

    @Override
    public void endSession(long session) {}

    @Override
    public long openSession() {
      return 1;
    }

    @Override
    public DeviceGeometry geometry() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void mapped(long session, long offset, long length, MappedCallback done) {
      throw new UnsupportedOperationException();
    }
  }

  private void limit(String name, String value) {
    limits = IoLimits.of(Map.of("ashlar.io/" + name, value));
  }

  private void load(Kind kind, long bytes, int depth) {
    for (int i = 0; i < depth; i++) {
      device.submit(
          1,
          new BlockRequest(
              kind,
              0,
              bytes,
              false,
              null,
              (status, _) -> {
                if (status == BlockRequest.Status.OK) {
                  load(kind, bytes, 1);
                } else {
                  failed++;
                }
              }));
    }
  }

  private void runTenSeconds() {
    served.clear();
    events.runUntil(events.now() + 10_000_000_000L);
  }

  private void assertRate(Kind kind, int perSecond) {
    assertThat(served.get(kind)).as("%s", kind).isCloseTo(10 * perSecond, withinPercentage(2));
  }

  @ParameterizedTest
  @CsvSource({
    "iops-limit,200,4096,1,200",
    "iops-limit,5k,4096,32,5000",
    "bandwidth-limit,10MiB/s,1048576,4,10",
    "bandwidth-write-limit,1Mi,4096,8,256",
    "iops-read-limit,10,4096,1,1000",
    "iops-limit,none,4096,2,2000"
  })
  void holdsTheRate(String name, String value, long bytes, int depth, int expected) {
    limit(name, value);
    load(Kind.WRITE, bytes, depth);
    runTenSeconds();
    assertRate(Kind.WRITE, expected);
  }

  @Test
  void readsAndWritesShareALimitThatChangesLive() {
    limit("iops-limit", "200");
    load(Kind.WRITE, 4096, 64);
    load(Kind.READ, 4096, 4);
    load(Kind.FLUSH, 0, 1);
    runTenSeconds();
    assertRate(Kind.READ, 100);
    assertRate(Kind.WRITE, 100);
    assertRate(Kind.FLUSH, 1000);
    limit("iops-write-limit", "20");
    runTenSeconds();
    assertRate(Kind.READ, 4000);
    assertRate(Kind.WRITE, 20);
  }

  @Test
  void trimsUseNoBandwidth() {
    limit("bandwidth-limit", "1Mi");
    load(Kind.TRIM, 1L << 30, 1);
    runTenSeconds();
    assertRate(Kind.TRIM, 1000);
  }

  @Test
  void anEndedSessionStartsNothingMore() {
    limit("iops-limit", "10");
    load(Kind.WRITE, 4096, 5);
    events.runUntil(10_000_000);
    device.endSession(1);
    runTenSeconds();
    assertThat(failed).isEqualTo(5);
    assertThat(served).isEmpty();
  }

  @Test
  void anySpellingIsRefusedOrStable() {
    assertThat(ParameterType.BANDWIDTH.canonical("100")).isEmpty();
    assertThat(ParameterType.IOPS.canonical("-50")).isEmpty();
    String[] parts = {"0", "1", "999999999", "k", "Mi", "P", ".", "-", "/s", " "};
    for (int round = 0; round < 2000; round++) {
      String text =
          random
              .ints(random.nextInt(5), 0, parts.length)
              .mapToObj(i -> parts[i])
              .collect(Collectors.joining());
      for (ParameterType type : List.of(ParameterType.IOPS, ParameterType.BANDWIDTH)) {
        type.canonical(text)
            .ifPresent(value -> assertThat(type.canonical(value)).as(text).contains(value));
      }
    }
  }
}
