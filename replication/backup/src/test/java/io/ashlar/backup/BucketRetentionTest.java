package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A bucket that refuses to overwrite or delete an object for 90 days. */
final class BucketRetentionTest {
  private final MemoryStore store = new MemoryStore();
  private final Repository repository = Repository.openOrCreate(store);
  private final ModelVolume volume = new ModelVolume();

  BucketRetentionTest() {
    store.retention = Duration.ofDays(90);
  }

  private Manifest backUp() {
    return volume.fill(0, 2).backUp(repository, volume.snapshot(), null);
  }

  private void delete(Manifest backup) {
    Pruner.delete(repository, ModelVolume.ID, backup.id());
  }

  private void passDays(int days) {
    store.now = store.now.plus(Duration.ofDays(days));
  }

  private List<String> objectsOf(Manifest backup) {
    return store.keys("").stream().filter(it -> it.contains(backup.id() + ".")).toList();
  }

  @Test
  void backupsThatAreKeptLongerAreDeletedAtOnce() {
    Deque<Manifest> kept = new ArrayDeque<>();
    for (int day = 0; day < 300; day += 10) {
      kept.add(volume.fill(day % 7, 2).backUp(repository, volume.snapshot(), kept.peekLast()));
      if (kept.size() > 10) {
        delete(kept.remove());
      }
      passDays(10);
    }
    assertThat(store.keys("manifests/")).hasSize(10);
    assertThat(store.keys("deleted/")).hasSizeLessThan(15);
    kept.forEach(it -> volume.assertRestores(repository, it));
  }

  @Test
  void anEarlyDeletionEndsWithTheRetentionOfItsData() {
    Manifest backup = backUp();
    passDays(80);
    assertThatThrownBy(() -> delete(backup)).hasMessageContaining("under retention");
    passDays(10);
    delete(backup);
    assertThat(objectsOf(backup)).isEmpty();
  }

  @Test
  void aRetainedBackupHoldsUpNoOtherAndStaysDeleted() {
    Manifest old = backUp();
    passDays(50);
    Manifest young = backUp();
    assertThatThrownBy(() -> delete(young)).hasMessageContaining("under retention");
    store.modified.put(store.keys("deleted/").getFirst(), Instant.EPOCH); // free to expire
    passDays(50);
    delete(old);
    assertThat(objectsOf(old)).isEmpty();
    assertThat(objectsOf(young)).isNotEmpty();
    assertThat(repository.isDeleted(ModelVolume.ID, young.id())).isTrue();
  }

  @Test
  void aLeaseExpiresThoughTheTombstoneKeepsItsTime() {
    Manifest backup = backUp();
    passDays(100);
    new ReadLease(store, backup.id()).close();
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> delete(backup)).hasMessageContaining("is open");
    }
    store.now = store.now.plus(ReadLease.LIFE);
    delete(backup);
    assertThat(store.keys("data/")).isEmpty();
  }

  @Test
  void anInterruptedBackupResumesButAcceptsNoCorruptIndex() {
    Manifest draft = volume.fill(0, 2).snapshot();
    volume.backUp(repository, draft, null);
    store.keys("manifests/").forEach(store.objects::remove);
    volume.assertRestores(repository, volume.backUp(repository, draft, null));

    store.keys("manifests/").forEach(store.objects::remove);
    store.objects.get(store.keys(repository.of(ModelVolume.ID).roots()).getFirst())[0]++;
    assertThatThrownBy(() -> volume.backUp(repository, draft, null))
        .hasMessageContaining("under retention");
  }

  /** The guide's recovery from a soft delete. */
  @Test
  void anUndeletedBackupReturnsOnceItsTombstoneIsRemoved() {
    Manifest backup = backUp();
    Map<String, byte[]> softDeleted = Map.copyOf(store.objects);
    passDays(100);
    delete(backup);
    store.objects.putAll(softDeleted);
    assertThat(repository.find(ModelVolume.ID, backup.id())).isEmpty();
    store.objects.remove("deleted/" + ModelVolume.ID + "/" + backup.id());
    volume.assertRestores(repository, repository.find(ModelVolume.ID, backup.id()).orElseThrow());
  }
}
