package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Deletions in a bucket that refuses every upload. */
final class FullStoreTest {
  private final MemoryStore store = new MemoryStore();
  private final Repository repository = Repository.openOrCreate(store);
  private final ModelVolume volume = new ModelVolume();

  private void delete(Manifest backup) {
    Pruner.delete(repository, ModelVolume.ID, backup.id());
  }

  @Test
  void aDeletionFreesTheSpaceAndThenWritesItsTombstone() {
    Manifest first = volume.backUp(repository, volume.fill(0, 200).snapshot(), null);
    Manifest second = volume.backUp(repository, volume.fill(0, 200).snapshot(), null);
    store.capBytes = store.storedBytes() - 1;

    Pruner.deleteWithoutSweep(repository, ModelVolume.ID, first.id());
    assertThat(repository.isDeleted(ModelVolume.ID, first.id())).isTrue();
    assertThat(store.keys("data/")).noneMatch(it -> it.contains(first.id()));
    volume.assertRestores(repository, second);
    volume.assertRestores(
        repository, volume.backUp(repository, volume.fill(0, 1).snapshot(), second));
  }

  @Test
  void whatAnotherBackupSharesStaysUntilThatIsDeletedToo() {
    Manifest first = volume.backUp(repository, volume.fill(0, 200).snapshot(), null);
    Manifest second = volume.backUp(repository, volume.fill(200, 1).snapshot(), first);
    store.capBytes = store.storedBytes() / 2;

    assertThatThrownBy(() -> delete(first)).hasMessageContaining("still takes no upload");
    volume.assertRestores(repository, second);
    assertThatThrownBy(() -> delete(second)).hasMessageContaining("still takes no upload");
    delete(first);
    delete(second);
    assertThat(store.keys("data/")).isEmpty();
  }

  @Test
  void anOpenBackupStays() {
    store.now = Instant.now();
    Manifest backup = volume.backUp(repository, volume.fill(0, 200).snapshot(), null);
    try (ReadLease _ = new ReadLease(store, backup.id())) {
      store.capBytes = 0;
      assertThatThrownBy(() -> delete(backup)).hasMessageContaining("is open");
      assertThat(repository.find(ModelVolume.ID, backup.id())).isPresent();
      volume.assertRestores(repository, backup);
    }
  }
}
