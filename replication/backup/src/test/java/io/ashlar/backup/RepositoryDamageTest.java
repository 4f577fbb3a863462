package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.backup.BackupReader.Start;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Objects that vanish or change in the target. */
final class RepositoryDamageTest {
  private final MemoryStore store = new MemoryStore();
  private final Repository repository = Repository.openOrCreate(store);
  private final ModelVolume volume = new ModelVolume();

  enum Fault {
    DELETED,
    /** Keeps its modification time, like a partial copy. */
    TRUNCATED,
    OVERWRITTEN
  }

  private Manifest backUp(Manifest parent) {
    store.now = store.now.plusSeconds(60);
    Manifest backup = volume.backUp(repository, volume.snapshot(), parent);
    store.now = store.now.plusSeconds(60);
    return backup;
  }

  private void inflict(Fault fault, String key) {
    byte[] content = store.objects.get(key).clone();
    switch (fault) {
      case DELETED -> store.objects.remove(key);
      case TRUNCATED -> store.objects.put(key, Arrays.copyOf(content, content.length / 2));
      case OVERWRITTEN -> {
        content[content.length / 2] ^= 1;
        store.put(key, ByteBuffer.wrap(content));
      }
    }
  }

  private boolean isPack(String key) {
    return store.objects.containsKey(key) && store.objects.get(key)[0] != '{';
  }

  private List<String> packs(Manifest writer, int section) {
    return store.keys("data/%s/%d/%s".formatted(ModelVolume.ID, section, writer.id())).stream()
        .filter(this::isPack)
        .toList();
  }

  private Map<String, String> damaged() {
    return repository.findDamaged(ModelVolume.ID, new Meter(0));
  }

  private boolean verifies(Manifest backup) {
    try {
      new BackupReader(Repository.open(store), backup, new Meter(0)).verify();
      return true;
    } catch (BackupException failed) {
      return failed.damage().isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheSectionOfADamagedPackIsUploadedAgain(Fault fault) {
    volume.fill(0, 20).fill(Pack.SECTION_BLOCKS, 20);
    Manifest first = backUp(null);
    ModelVolume standby = new ModelVolume();
    new BackupReader(repository, first, new Meter(0))
        .restore(Start.BLANK, Optional.empty(), standby);
    volume.fill(1, 1).zero(2, 1);
    Manifest second = backUp(first);
    String pack = packs(second, 0).getFirst();
    inflict(fault, pack);

    Manifest third = backUp(second);

    volume.assertRestores(repository, third);
    assertThat(packs(third, 1)).isEmpty();
    assertThat(damaged()).containsOnlyKeys(second.id());
    assertThat(damaged().get(second.id())).contains(pack);
    new BackupReader(repository, third, new Meter(0))
        .restore(new Start(false, first.id(), 0), Optional.empty(), standby);
    assertThat(standby.versions).isEqualTo(volume.versions);
  }

  /** Damages each object of a random history in turn: packs, indexes, roots and manifests. */
  @ParameterizedTest
  @EnumSource
  void theNextBackupIsCompleteAndTheScanAgreesWithVerification(Fault fault) {
    Random random = new Random(fault.name().hashCode());
    List<Manifest> old = new ArrayList<>();
    volume.fill(Pack.SECTION_BLOCKS - 6, 12);
    for (int round = 0; round < 5; round++) {
      volume.fill(Pack.SECTION_BLOCKS - 6 + random.nextInt(10), 1 + random.nextInt(2));
      old.add(backUp(round == 0 || round == 2 ? null : old.getLast()));
    }
    Map<String, byte[]> intact = Map.copyOf(store.objects);
    Map<String, Instant> times = Map.copyOf(store.modified);
    for (String key : store.keys("").stream().filter(it -> it.contains("/")).toList()) {
      store.objects.clear();
      store.objects.putAll(intact);
      store.modified.putAll(times);
      // An index has no recorded size, so only its time shows that it was cut short.
      inflict(fault == Fault.TRUNCATED && !isPack(key) ? Fault.OVERWRITTEN : fault, key);
      volume.fill(Pack.SECTION_BLOCKS - 1, random.nextInt(2));

      volume.assertRestores(repository, backUp(old.getLast()));

      // The controller reports a lost manifest, since only it knows that there was one.
      boolean lostManifest = fault == Fault.DELETED && key.startsWith("manifests/");
      assertThat(damaged().keySet())
          .as(key)
          .containsExactlyElementsOf(
              old.stream().filter(it -> !lostManifest && !verifies(it)).map(Manifest::id).toList());
    }
  }

  @Test
  void corruptionThatAVerificationFindsIsTracedToEveryBackupThatSharesIt() {
    volume.fill(0, 20);
    Manifest first = backUp(null);
    volume.fill(1, 1);
    Manifest second = backUp(first);
    volume.fill(2, 1);
    Manifest third = backUp(second);
    store.objects.get(packs(second, 0).getFirst())[20] ^= 1;
    assertThat(damaged()).isEmpty();

    assertThatThrownBy(new BackupReader(repository, third, new Meter(0))::verify)
        .hasMessageContaining("is corrupt");

    assertThat(damaged()).containsOnlyKeys(second.id(), third.id());
  }

  @Test
  void anIntactChainCostsNoPackAndFewIndexes() {
    volume.fill(0, 100);
    Manifest last = backUp(null);
    for (int round = 0; round < 10; round++) {
      store.reads.clear();
      volume.fill(round, 1);
      last = backUp(last);
      assertThat(damaged()).isEmpty();
      assertThat(store.reads).noneMatch(this::isPack);
      assertThat(store.reads).filteredOn(key -> key.contains("/0/")).hasSizeLessThan(5);
    }
  }

  @Test
  void aPackThatWasCopiedBackIsCheckedOnceAndKept() {
    volume.fill(0, 20);
    Manifest first = backUp(null);
    String pack = packs(first, 0).getFirst();
    store.put(pack, ByteBuffer.wrap(store.objects.get(pack)));

    Manifest second = backUp(first);
    assertThat(store.reads).contains(pack);
    assertThat(packs(second, 0)).isEmpty();

    store.reads.clear();
    Manifest third = backUp(second);
    assertThat(damaged()).isEmpty();
    assertThat(store.reads).doesNotContain(pack);
    volume.assertRestores(repository, third);
  }

  @Test
  void aRepeatedAttemptReplacesItsOwnTruncatedPack() {
    Manifest draft = volume.fill(0, 20).snapshot();
    volume.backUp(repository, draft, null);
    store.keys("manifests/").forEach(store::delete);
    inflict(Fault.TRUNCATED, packs(draft, 0).getFirst());
    volume.assertRestores(repository, volume.backUp(repository, draft, null));
  }

  @Test
  void aBackupThatIsDeletedDuringTheScanIsNotDamaged() {
    volume.fill(0, 20);
    Manifest first = backUp(null);
    backUp(null);
    Map<String, byte[]> before = Map.copyOf(store.objects);
    int request = 0;
    do {
      store.objects.clear();
      store.objects.putAll(before);
      store.before(++request, () -> Pruner.delete(repository, ModelVolume.ID, first.id()));
      assertThat(damaged()).isEmpty();
    } while (store.happened());
    assertThat(request).isGreaterThan(6);
  }
}
