package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The requests of a backup, its scan and a deletion, as a mirror makes them every ten seconds. */
final class MirrorCostTest {
  private final MemoryStore store = new MemoryStore();
  private final ModelVolume volume = new ModelVolume();
  private final Repository repository =
      Repository.openOrCreate(store).caching(new DocumentCache(32 << 20));
  private final Deque<Manifest> kept = new ArrayDeque<>();

  private void backUp() {
    store.now = store.now.plusSeconds(10);
    Manifest draft = volume.fill(kept.size() % 8, 1).snapshot();
    Manifest.Point at = draft.snapshot();
    Manifest.Point now =
        new Manifest.Point(
            at.number(),
            at.version(),
            System.currentTimeMillis(),
            at.sizeBytes(),
            at.requestedBytes(),
            at.format(),
            at.fsType());
    kept.add(volume.backUp(repository, draft.with(now), kept.peekLast()));
    assertThat(repository.findDamaged(ModelVolume.ID, new Meter(0))).isEmpty();
  }

  private void addTombstones(int count) {
    for (int i = 0; i < count; i++) {
      var _ = repository.of(ModelVolume.ID).markDeleted(oldId(i));
    }
    store.now = store.now.plusSeconds(7200);
  }

  private static String oldId(int number) {
    return "bak-%020x-ffffffff".formatted(number);
  }

  private long requestsOfARound(int keep) {
    volume.fill(0, 100).fill(Pack.SECTION_BLOCKS, 100);
    for (int i = 0; i < keep; i++) {
      backUp();
    }
    for (int i = 0; i < 2; i++) { // these bundle the tombstones
      Pruner.delete(repository, ModelVolume.ID, kept.remove().id());
      backUp();
    }
    store.requests.set(0);
    for (int round = 1; round <= keep; round++) {
      backUp();
      if (round % (keep / 2) == 0) {
        Pruner.delete(repository, ModelVolume.ID, kept.remove().id());
      } else {
        Pruner.deleteWithoutSweep(repository, ModelVolume.ID, kept.remove().id());
      }
    }
    long requests = store.requests.get() / keep;
    volume.assertRestores(repository, kept.getFirst());
    assertThat(store.keys("data/" + ModelVolume.ID + "/root/")).hasSize(keep);
    return requests;
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"20, 0", "60, 10000"})
  void aRoundCostsTheSameWhateverIsKeptOrWasDeleted(int keep, int tombstones) {
    addTombstones(tombstones);
    assertThat(requestsOfARound(keep)).isLessThanOrEqualTo(40);
    assertThat(store.keys("deleted/")).hasSizeLessThan(1600);
  }

  @Test
  void aBundledTombstoneStillTellsDeletedFromLostAndStopsAStaleWriter() {
    Manifest stale = volume.fill(0, 1).snapshot();
    Pruner.delete(repository, ModelVolume.ID, stale.id());
    store.now = store.now.plusSeconds(1);
    addTombstones(1600);
    backUp();
    Pruner.delete(repository, ModelVolume.ID, kept.remove().id());
    assertThat(repository.of(ModelVolume.ID).isDeleted(stale.id())).isFalse();
    assertThat(repository.isDeleted(ModelVolume.ID, stale.id())).isTrue();
    assertThat(repository.isDeleted(ModelVolume.ID, oldId(9999))).isFalse();
    assertThatThrownBy(() -> volume.backUp(repository, stale, null))
        .hasMessageContaining("was deleted");
  }

  @Test
  void anOverwrittenIndexIsFoundThoughItIsCached() {
    backUp();
    String root = store.keys("data/" + ModelVolume.ID + "/root/").getFirst();
    store.put(root, ByteBuffer.allocate(store.objects.get(root).length));
    assertThat(repository.findDamaged(ModelVolume.ID, new Meter(0)))
        .containsKey(kept.getFirst().id());
  }
}
