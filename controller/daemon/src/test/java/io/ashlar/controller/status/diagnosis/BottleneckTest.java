package io.ashlar.controller.status.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.platform.FileSystemUse;
import io.ashlar.controller.status.diagnosis.Diagnosis.Competitor;
import io.ashlar.controller.status.diagnosis.Diagnosis.Device;
import io.ashlar.controller.status.diagnosis.Diagnosis.Measurement;
import io.ashlar.controller.status.diagnosis.Diagnosis.Replica;
import io.ashlar.model.IoLimits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BottleneckTest {
  private static final long MILLI = 1_000_000;

  /** A hundred requests of 20 ms in two seconds. Times are in milliseconds. */
  @ParameterizedTest
  @CsvSource({
    "limit,      18,  0,  0,  2,  2,    0, false",
    "link,        0,  0, 18,  2,  2, 9000, false",
    "disk,        0,  0,  1, 19, 19,  100, false",
    "disk,        0,  0,  1, 19, 19,  900, true",
    "neighbour,   0,  0,  1, 19, 19,  900, false",
    "neighbour,   0,  0, 12,  8, 19,  900, false",
    "neighbour,   0, 18,  0,  2,  1,    0, false",
    "background,  0,  0,  1, 19, 19, 9000, true",
    "none,        0,  0,  0, 20,  1, 9000, false"
  })
  void namesTheLargestShare(
      String expected,
      long limit,
      long fair,
      long link,
      long store,
      long disk,
      long otherRequests,
      boolean background) {
    Replica fast = new Replica("node1", 100, 0, MILLI, List.of(), List.of());
    Replica slow =
        new Replica(
            "node2",
            100,
            link * MILLI,
            store * MILLI,
            List.of(new Device("/dev/sdb", 100, disk * MILLI, 0)),
            List.of(new Competitor("other", background, otherRequests, 0)));
    Measurement seen =
        new Measurement(
            2000 * MILLI,
            100,
            409_600,
            20 * MILLI,
            limit * MILLI,
            fair * MILLI,
            0,
            0,
            List.of(fast, slow));
    assertThat(Bottleneck.of(seen).bottleneck()).isEqualTo(expected);
    assertThat(Bottleneck.of(seen).summary()).doesNotContain("node1");
  }

  @ParameterizedTest
  @CsvSource({
    "data, 0.5, 1, none, application",
    "data, 0.95, 1, cpu, node.dataLoops",
    "store-fast, 0.95, 8, cpu, disk classes",
    "data3, 0.95, 8, cpu, thread data3 of node2"
  })
  void namesASaturatedThreadAndItsSetting(
      String name, double share, int loops, String expected, String text) {
    List<LoopLoad> loads = List.of(new LoopLoad("node2", name, share, loops, true));
    Diagnosis found = Bottleneck.of(fast(100), loads, Optional.empty());

    assertThat(found.bottleneck()).isEqualTo(expected);
    assertThat(found.summary()).contains(text);
    assertThat(Bottleneck.of(fast(0), loads, Optional.empty()).bottleneck()).isEqualTo("idle");
  }

  @Test
  void aLimitIsNamedWithItsLabelAndValue() {
    Measurement seen =
        new Measurement(2000 * MILLI, 100, 0, 20 * MILLI, 18 * MILLI, 0, 0, 0, List.of());
    IoLimits limits = IoLimits.of(Map.of("ashlar.io/iops-limit", "50"));
    assertThat(Bottleneck.of(seen).with(limits).summary()).contains("ashlar.io/iops-limit=50");
    assertThat(Bottleneck.of(fast(100)).with(limits).summary()).doesNotContain("iops-limit");
  }

  private static Measurement fast(long requests) {
    Replica replica = new Replica("node2", requests, 0, MILLI, List.of(), List.of());
    return new Measurement(2000 * MILLI, requests, 0, MILLI, 0, 0, 0, 0, List.of(replica));
  }

  @Test
  void aLinkThatTheStatusReportsIsNeverCleared() {
    Optional<String> lossy = Optional.of("link is unreliable: 4.0% packet loss");
    assertThat(Bottleneck.of(fast(100), List.of(), lossy).bottleneck()).isEqualTo("link");
    assertThat(Bottleneck.of(fast(100), List.of(), lossy).summary())
        .contains("4.0%")
        .doesNotContain("No ");
    assertThat(Bottleneck.of(fast(0), List.of(), lossy).summary()).contains("no I/O", "4.0%");
  }

  @Test
  void aFullFileSystemExplainsAVolumeWithoutIo() {
    Diagnosis idle = Bottleneck.of(fast(0));
    assertThat(idle.with(new FileSystemUse(8 << 20, 48 << 20, 16_384, 0)).summary())
        .isEqualTo("The file system is out of inodes, with 0 of 16384 free.");
    assertThat(idle.with(new FileSystemUse(236 << 20, 20_480, 64, 2)).summary())
        .contains("out of space");
    assertThat(idle.with(new FileSystemUse(4000L << 30, 60L << 30, 64, 9999)).bottleneck())
        .isEqualTo("idle");
  }
}
