package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.model.Compression;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BackupImageTest {
  @TempDir Path scratch;
  private final MemoryStore store = new MemoryStore();
  private final Repository repository = Repository.openOrCreate(store);
  private ModelVolume volume = new ModelVolume();

  /**
   * @param extents false for indexes without them, as releases up to 0.3.0 wrote
   */
  private Manifest backUp(boolean extents, Manifest parent) {
    Manifest backup = volume.backUp(repository, volume.snapshot(), parent);
    return extents ? backup : OldIndexes.withoutExtents(repository, backup);
  }

  private BlockSource open(Manifest backup) {
    return new BackupReader(repository, backup, new Meter(0))
        .open(Optional.of(ModelVolume.KEY), scratch);
  }

  private void assertReads(BlockSource image, long first, int count) {
    ModelVolume read = new ModelVolume();
    image.read(first, count, read);
    assertThat(read.versions).isEqualTo(volume.versions.subMap(first, first + count));
  }

  /** More packs than the cache holds, with and without extents, around a section boundary. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void readsMatchTheVolumeAfterRandomIncrements(long seed) {
    Random random = new Random(seed);
    long from = Pack.SECTION_BLOCKS - 2200;
    volume = new ModelVolume(Compression.LZ4, seed == 2).fill(from, 3000);
    Manifest last = backUp(seed == 2, null);
    for (int round = 0; round < 40; round++) {
      random.ints(round % 10 == 0 ? 80 : 8, -50, 3050).forEach(it -> volume.fill(from + it, 1));
      volume.zero(from + random.nextInt(3000), 5);
      last = backUp(random.nextBoolean(), last);
    }
    try (BlockSource image = open(last)) {
      assertReads(image, from - 100, 3200);
      random
          .ints(20, -100, 3100)
          .forEach(it -> assertReads(image, from + it, random.nextInt(1, 100)));
      assertReads(image, 3L * Pack.SECTION_BLOCKS, 8);
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 4"})
  void aReadDownloadsFewPacks(boolean extents, int packs) {
    volume.fill(0, 7 * Pack.BLOCKS_MAX);
    Manifest full = backUp(extents, null);
    volume.fill(0, 1).fill(7000, 1);
    try (BlockSource image = open(backUp(extents, full))) {
      store.reads.clear();
      assertReads(image, 10, 20);
      assertReads(image, 30, 20);
      assertThat(store.reads).as("the index and the packs").hasSize(1 + packs);
    }
  }

  @Test
  void anUnavailableObjectIsAnErrorAndNeverZeros() {
    volume.fill(0, 4);
    Manifest backup = backUp(true, null);
    for (String key : store.keys("data/" + ModelVolume.ID + "/0/")) {
      try (BlockSource image = open(backup)) {
        byte[] content = store.objects.remove(key);
        assertThatThrownBy(() -> image.read(0, 4, new ModelVolume()))
            .hasMessageContaining("is missing");
        store.objects.put(key, content);
        assertReads(image, 0, 4);
      }
    }
  }

  @Test
  void aLeaseDelaysPruningUntilItExpires() {
    volume.fill(0, 8);
    Manifest parent = backUp(true, null);
    volume.fill(0, 1);
    Manifest backup = backUp(true, parent);
    try (var _ = new ReadLease(store, backup.id());
        BlockSource image = open(backup)) {
      assertThatThrownBy(() -> Pruner.delete(repository, ModelVolume.ID, backup.id()))
          .hasMessageContaining("is open");
      Pruner.delete(repository, ModelVolume.ID, parent.id());
      assertReads(image, 0, 8);
      assertThatThrownBy(() -> open(backup)).hasMessageContaining("was deleted");
      store.now = store.now.plus(ReadLease.LIFE);
      Pruner.delete(repository, ModelVolume.ID, backup.id());
      assertThat(store.keys("")).allMatch(key -> key.startsWith("deleted/") || !key.contains("/"));
    }
  }
}
