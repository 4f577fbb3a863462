package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.backup.internal.Lineage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ManifestLineageTest {
  private static final Manifest PLAIN =
      new Manifest(
          "bak-%020x-%08x".formatted(1, 1),
          "name",
          "",
          "group",
          1,
          new Manifest.Volume("vol-1", "data", "", "", "", Map.of(), "", "", List.of()),
          new Manifest.Point(1, 1, 1, 1, 1, "FORMATTED", "ext4"),
          Manifest.Content.NONE);

  @Test
  void aManifestWithoutALineageHasTheReleasedFields() {
    assertThat(PLAIN.toJson()).doesNotContain("lineage", "intervalSeconds");
    assertThat(Manifest.parse(PLAIN.toJson())).isEqualTo(PLAIN);
  }

  @Test
  void anyLineageRoundTripsAndStaysBounded() {
    Random random = new Random(1);
    Lineage lineage = Lineage.root("cluster");
    for (int round = 0; round < 200; round++) {
      String volume = "vol-" + random.nextInt(60);
      int snapshot = random.nextInt(1000);
      long sequence = random.nextInt(round + 1);
      lineage =
          lineage
              .superseding(volume, sequence, snapshot)
              .from(volume, snapshot, random.nextBoolean(), "other")
              .since(random.nextLong());
      Manifest manifest = PLAIN.withHistory(Optional.of(lineage), Optional.of(random.nextLong()));
      assertThat(Manifest.parse(manifest.toJson())).isEqualTo(manifest);
      assertThat(lineage.sequence()).isGreaterThan(sequence);
      assertThat(lineage.supersededUpTo(volume)).isEqualTo(snapshot);
      assertThat(lineage.supersedes()).hasSizeLessThanOrEqualTo(32);
    }
  }
}
