package io.ashlar.node.agent;

import static io.ashlar.model.FeatureLevel.FIRST;
import static io.ashlar.model.FeatureLevel.SUPPORTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterFeatureLevelTest {
  @TempDir Path dir;

  @Test
  void itOnlyRisesAndSurvivesARestart() throws IOException {
    Path file = dir.resolve("level");
    ClusterFeatureLevel level = new ClusterFeatureLevel(file);
    level.raiseTo(FeatureLevel.ofWire(0));
    assertThat(level.current()).isEqualTo(FIRST);
    assertThat(file).doesNotExist();
    level.raiseTo(SUPPORTED);
    level.raiseTo(FIRST);
    assertThat(level.current()).isEqualTo(SUPPORTED);
    assertThat(new ClusterFeatureLevel(file).current()).isEqualTo(SUPPORTED);
  }

  @Test
  void anUnsupportedAnnouncementDoesNotPreventARestart() throws IOException {
    Path file = dir.resolve("level");
    new ClusterFeatureLevel(file).raiseTo(FeatureLevel.ofWire(-1));
    assertThat(new ClusterFeatureLevel(file).current()).isEqualTo(SUPPORTED);
  }

  @Test
  void itTakesEffectOnlyOnceStored() throws IOException {
    Path parent = dir.resolve("state");
    ClusterFeatureLevel level = new ClusterFeatureLevel(parent.resolve("level"));
    Files.createFile(parent);
    level.raiseTo(SUPPORTED);
    assertThat(level.current()).isEqualTo(FIRST);
    Files.delete(parent);
    Files.createDirectory(parent);
    level.raiseTo(SUPPORTED);
    assertThat(level.current()).isEqualTo(SUPPORTED);
  }

  @Test
  void aDowngradeIsRefusedWithTheRemedy() throws IOException {
    Path file = Files.writeString(dir.resolve("level"), (SUPPORTED + 1) + "\n");
    assertThatThrownBy(() -> new ClusterFeatureLevel(file))
        .hasMessageContaining("Run a release that supports level " + (SUPPORTED + 1));
  }

  @Test
  void aCorruptFileIsRefused() throws IOException {
    Random random = new Random(1);
    for (int length = 0; length < 400; length += 4) {
      byte[] bytes = new byte[length];
      random.nextBytes(bytes);
      Path file = Files.write(dir.resolve("level"), bytes);
      assertThatThrownBy(() -> new ClusterFeatureLevel(file)).hasMessageContaining("is corrupt");
    }
  }

  @Test
  void aNodeOfAnOlderClusterWaitsForTheMinimumAndWritesNothing() throws Exception {
    Path file = Files.writeString(dir.resolve("level"), "5\n");
    ClusterFeatureLevel level = new ClusterFeatureLevel(file);
    FutureTask<Integer> opening =
        new FutureTask<>(() -> {
          level.awaitSufficient();
          return level.current();
        });
    Thread.startVirtualThread(opening);
    level.raiseTo(FeatureLevel.MINIMUM - 1);
    assertThat(level.isSufficient()).isFalse();
    assertThat(file).hasContent("5");

    level.raiseTo(FeatureLevel.MINIMUM);
    assertThat(opening.get(1, TimeUnit.MINUTES)).isEqualTo(FeatureLevel.MINIMUM);
  }
}
