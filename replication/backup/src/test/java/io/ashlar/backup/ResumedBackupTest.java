package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An interrupted backup continues where it was. */
final class ResumedBackupTest {
  private static final int SECTIONS = 64;
  private static final int BLOCKS_EACH = 64;
  private static final int BLOCKS = SECTIONS * BLOCKS_EACH;

  @TempDir Path directory;
  private final MemoryStore store = new MemoryStore();
  private final ModelVolume volume = new ModelVolume();
  private final AtomicLong blocksRead = new AtomicLong();
  private Repository repository = Repository.openOrCreate(store);

  private Manifest fill(boolean scattered) {
    List<Long> blocks = new ArrayList<>();
    for (int i = 0; i < BLOCKS; i++) {
      blocks.add((long) (i / BLOCKS_EACH) * Pack.SECTION_BLOCKS + i % BLOCKS_EACH);
    }
    if (scattered) {
      Collections.shuffle(blocks, new Random(1));
    }
    volume.runBlocksMax = BLOCKS_EACH;
    volume.sizeBytes = (long) SECTIONS << 30;
    blocks.forEach(block -> volume.fill(block, 1));
    return volume.snapshot();
  }

  /** Empty if it was killed, which it is once it has read so many blocks. */
  private Optional<Manifest> attempt(Manifest draft, Optional<Manifest> parent, long blocksMax) {
    long limit = blocksRead.get() + blocksMax;
    ModelVolume.Source source = volume.source(draft);
    source.beforeRead =
        blocks -> {
          if (blocksRead.get() >= limit) {
            throw BackupException.retryable("killed");
          }
          blocksRead.addAndGet(blocks);
        };
    try {
      return Optional.of(
          new BackupWriter(repository, draft, source, new Meter(0))
              .inDiskOrder(source, new ScratchSpace(directory, 1L << 30, () -> 1L << 30))
              .recordingAfter(1)
              .write(parent));
    } catch (BackupException failed) {
      assertThat(failed).hasMessage("killed");
      return Optional.empty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void killedEveryTenthOfTheWayItFinishesAndReadsLittleTwice(boolean scattered) {
    Manifest draft = fill(scattered);
    Optional<Manifest> made = Optional.empty();
    for (int attempts = 0; made.isEmpty() && attempts < 20; attempts++) {
      made = attempt(draft, Optional.empty(), BLOCKS / 10);
    }

    assertThat(blocksRead).hasValueBetween(BLOCKS, BLOCKS * 3 / 2);
    volume.assertRestores(repository, made.orElseThrow());
    assertThat(store.keys("progress/")).isEmpty();
    Repository other = Repository.openOrCreate(new MemoryStore());
    assertThat(made).contains(volume.backUp(other, draft, null));
  }

  @Test
  void aSectionIsResumedAfterItsLastRecordedPack() {
    int blocks = 8 * Pack.BLOCKS_MAX;
    Manifest draft = volume.fill(0, blocks).snapshot();
    assertThat(attempt(draft, Optional.empty(), blocks - 4 * Pack.BLOCKS_MAX)).isEmpty();
    blocksRead.set(0);

    volume.assertRestores(repository, attempt(draft, Optional.empty(), blocks).orElseThrow());
    assertThat(blocksRead).hasValueLessThan(blocks);
  }

  @Test
  void lostPacksAndCorruptRecordsAreReadAgain() {
    Manifest draft = fill(false);
    assertThat(attempt(draft, Optional.empty(), BLOCKS / 2)).isEmpty();
    store.keys("data/" + ModelVolume.ID + "/3/").forEach(store.objects::remove);
    store.keys("data/" + ModelVolume.ID + "/4/").forEach(it -> store.objects.put(it, new byte[9]));
    store.keys("progress/").subList(0, 5).forEach(it -> store.objects.get(it)[3] ^= 1);

    volume.assertRestores(repository, attempt(draft, Optional.empty(), BLOCKS).orElseThrow());
  }

  @Test
  void anIncrementThatLosesItsParentResumesAsAFullBackup() {
    Manifest parent = attempt(fill(false), Optional.empty(), BLOCKS).orElseThrow();
    for (long section = 0; section < SECTIONS; section++) {
      volume.fill(section * Pack.SECTION_BLOCKS, BLOCKS_EACH / 2);
    }
    Manifest draft = volume.snapshot();
    assertThat(attempt(draft, Optional.of(parent), BLOCKS / 4)).isEmpty();
    Pruner.delete(repository, ModelVolume.ID, parent.id());

    volume.assertRestores(repository, attempt(draft, Optional.of(parent), BLOCKS).orElseThrow());
  }

  @Test
  void deletingAnUnfinishedBackupDeletesItsProgress() {
    Manifest draft = fill(false);
    assertThat(attempt(draft, Optional.empty(), BLOCKS / 10)).isEmpty();
    assertThat(store.keys("progress/")).isNotEmpty();

    Pruner.delete(repository, ModelVolume.ID, draft.id());
    assertThat(store.keys("progress/")).isEmpty();
  }
}
