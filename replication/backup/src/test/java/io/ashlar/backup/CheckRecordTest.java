package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sections that an earlier scan has covered are skipped, and nothing is missed for it. */
final class CheckRecordTest {
  private final MemoryStore store = new MemoryStore();
  private final ModelVolume volume = new ModelVolume();
  private final List<Manifest> live = new ArrayList<>();

  CheckRecordTest() {
    volume.sizeBytes = (long) CheckRecord.SECTIONS_MIN << 30;
    for (long section = 0; section < CheckRecord.SECTIONS_MIN; section++) {
      volume.fill(section * Pack.SECTION_BLOCKS, 3);
    }
  }

  private Repository repository() {
    return Repository.openOrCreate(store);
  }

  /** One job. Returns the ids of the damaged backups. */
  private Set<String> backUp() {
    Repository repository = repository();
    store.now = store.now.plusSeconds(60);
    live.add(volume.backUp(repository, volume.snapshot(), live.isEmpty() ? null : live.getLast()));
    Set<String> damaged = repository.findDamaged(ModelVolume.ID, new Meter(0)).keySet();
    store.now = store.now.plusSeconds(60);
    return damaged;
  }

  private boolean isDamaged(Manifest backup) {
    try {
      new BackupReader(repository(), backup, new Meter(0)).verify();
      return false;
    } catch (BackupException failed) {
      return !failed.damage().isEmpty();
    }
  }

  /** Tombstones first, because a damaged backup would stop the pruning of another. */
  private void delete(List<Manifest> backups) {
    backups.forEach(
        it -> store.put("deleted/" + ModelVolume.ID + "/" + it.id(), ByteBuffer.allocate(1)));
    backups.forEach(it -> Pruner.delete(repository(), ModelVolume.ID, it.id()));
    live.removeAll(backups);
  }

  @Test
  void requestsFollowTheChanges() {
    int sections = 200;
    assertThat(BackupCost.measure(sections, 1).total()).isLessThan(sections / 2);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void damageAndGarbageAreFoundInRandomHistories(long seed) {
    Random random = new Random(seed);
    backUp();
    for (int round = 0; round < 15; round++) {
      volume.fill((long) random.nextInt(4) * Pack.SECTION_BLOCKS, 1);
      List<String> keys = store.keys(round % 5 == 4 ? "checks/" : "data/");
      String key = keys.get(random.nextInt(keys.size()));
      switch (random.nextInt(3)) {
        case 0 -> store.delete(key);
        case 1 -> store.put(key, ByteBuffer.allocate(store.objects.get(key).length));
        default -> {}
      }
      Set<String> reported = backUp();
      List<Manifest> damaged = live.stream().filter(this::isDamaged).toList();
      assertThat(reported).as(key).hasSameElementsAs(damaged.stream().map(Manifest::id).toList());
      assertThat(damaged).doesNotContain(live.getLast());
      delete(damaged.isEmpty() && live.size() > 2 ? List.of(live.getFirst()) : damaged);
      assertThat(store.keys("checks/")).hasSize(1);
      store.reads.clear();
      live.forEach(it -> volume.assertRestores(repository(), it));
      assertThat(store.reads).as("every object is in use").containsAll(store.keys("data/"));
    }
    delete(List.copyOf(live));
    assertThat(store.keys("")).allMatch(key -> key.startsWith("deleted/") || !key.contains("/"));
  }

  @Test
  void anIndexThatRotsUnseenIsReplacedWithinARotation() {
    backUp();
    store.keys("data/" + ModelVolume.ID + "/15/").forEach(key -> store.objects.get(key)[9] ^= 1);
    for (int round = 0; backUp().isEmpty(); round++) {
      assertThat(round).isLessThan(CheckRecord.ROTATION);
      delete(List.of(live.getFirst()));
    }
    volume.assertRestores(repository(), live.getLast());
  }

  @Test
  void anIndexThatIsOverwrittenWithItsSizeAndTimeIsReplacedAtOnce() {
    backUp();
    for (String key : store.keys("data/" + ModelVolume.ID + "/15/")) {
      Instant written = store.modified.get(key);
      store.put(key, ByteBuffer.allocate(store.objects.get(key).length));
      store.modified.put(key, written);
    }
    assertThat(backUp()).containsExactly(live.getFirst().id());
    volume.assertRestores(repository(), live.getLast());
  }

  @Test
  void anArchivedPackIsReportedAndNotInherited() {
    backUp();
    store.keys("data/" + ModelVolume.ID + "/15/").stream()
        .filter(key -> store.objects.get(key)[0] != '{')
        .forEach(store.archived::add);
    assertThat(backUp()).containsExactly(live.getFirst().id());
    volume.assertRestores(repository(), live.getLast());
    assertThat(store.reads).doesNotContainAnyElementsOf(store.archived);
  }

  @Test
  void aBucketThatRefusesDeletesStillTakesIncrements() {
    store.refusesDeletes = true;
    backUp();
    assertThat(backUp()).isEmpty();
    assertThat(live.getLast().content().parent()).isEqualTo(live.getFirst().id());
    store.refusesDeletes = false;
    delete(List.copyOf(live));
    assertThat(store.keys("pins/")).isEmpty();
  }
}
