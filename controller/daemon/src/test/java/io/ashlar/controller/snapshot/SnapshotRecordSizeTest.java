package io.ashlar.controller.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.replica.CopyBench;
import io.ashlar.controller.state.FormatState;
import io.ashlar.controller.state.RecordCodec;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.model.FailureMode;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stored form of a volume with the 114 snapshots that the guide's schedule keeps. */
final class SnapshotRecordSizeTest {
  private static final RecordCodec<VolumeRecord> CODEC = new RecordCodec<>(VolumeRecord.class);
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Random random = new Random(1);
  private CopyBench bench;

  @BeforeEach
  void open(@TempDir Path folder) {
    bench = new CopyBench(folder);
    bench.hear(1, 2, 3);
    bench.create(FailureMode.SOFT);
    bench.change(this::withSnapshots);
  }

  @AfterEach
  void close() {
    bench.close();
  }

  private VolumeRecord withSnapshots(VolumeRecord empty) {
    VolumeRecord volume = empty;
    long coordinator = random.nextLong();
    long sequence = 0;
    int minute = 0;
    for (int i = 0; i < 114; i++) {
      int minutes = i < 30 ? 1440 : i < 54 ? 60 : 1;
      minute += minutes;
      sequence += (long) minutes * random.nextInt(1, 60_000);
      Instant due = Instant.parse("2027-01-01T00:00:00Z").plusSeconds(60L * minute);
      VolumeSnapshot snapshot =
          new VolumeSnapshot(
              minute,
              "recent-" + STAMP.format(due) + "-0a1b2c3d",
              4L << 40,
              due.toEpochMilli() + random.nextInt(1000),
              FormatState.FORMATTED,
              "ext4",
              coordinator,
              false,
              i == 7 ? "group-7" : "",
              i < 9 ? Optional.of(4_000_000_000_000L) : Optional.empty());
      volume =
          volume
              .withSnapshots(volume.snapshots().with(snapshot))
              .withMembership(
                  volume.membership().withSnapshot(new Snapshot(minute, Version.of(1, sequence))));
    }
    return volume;
  }

  private String stored() {
    return bench.store.get(Collection.VOLUMES, CopyBench.KEY).orElseThrow().value();
  }

  private String rewritten() {
    bench.cluster.volumes().swap(bench.volume(), bench.volume().value());
    return stored();
  }

  @Test
  void theListsArePacked() {
    String plain = CODEC.write(bench.volume().value());
    String packed = rewritten();
    System.out.printf(
        "record with 114 snapshots: %d bytes, packed %d%n", plain.length(), packed.length());
    assertThat(plain).isEqualTo(CODEC.write(CODEC.read(packed)));
    assertThat(packed.length()).isLessThan(plain.length() / 8);
  }

  @Test
  void unknownFieldsSurvive() {
    bench.store.compareAndSet(
        Collection.VOLUMES,
        CopyBench.KEY,
        bench.volume().revision(),
        RecordCodec.unpacked(stored()).replace("\"group-7\"", "\"group-7\",\"future\":[1]"));
    rewritten();
    assertThat(RecordCodec.unpacked(rewritten())).containsOnlyOnce("\"future\":[1]");
  }

  @Test
  void aCorruptListMakesTheRecordUnreadableAndNeverShorter() {
    String packed = rewritten();
    VolumeRecord volume = CODEC.read(packed);
    int from = packed.lastIndexOf("packedRows");
    for (int round = 0; round < 200; round++) {
      StringBuilder text = new StringBuilder(packed);
      text.setCharAt(
          random.nextInt(from, packed.indexOf('}', from)), (char) random.nextInt('0', 'z'));
      try {
        assertThat(CODEC.read(text.toString())).isEqualTo(volume);
      } catch (IllegalStateException unreadable) {
        assertThat(unreadable).hasMessageMatching("(malformed|invalid).*");
      }
    }
  }
}
