package io.ashlar.backup;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.backup.BackupReader.Start;
import io.ashlar.model.Compression;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RepositoryTest {
  private final MemoryStore store = new MemoryStore();
  private final Repository repository = Repository.openOrCreate(store);
  private final ModelVolume volume = new ModelVolume();

  private Manifest backUp(Manifest parent) {
    return volume.backUp(repository, volume.snapshot(), parent);
  }

  private void delete(Manifest backup) {
    Pruner.delete(repository, ModelVolume.ID, backup.id(), 2); // several windows
  }

  private BackupReader reader(Manifest backup) {
    return new BackupReader(repository, backup, new Meter(0));
  }

  private static void crash() {
    throw BackupException.retryable("crash");
  }

  private static boolean succeeds(Runnable work) {
    try {
      work.run();
      return true;
    } catch (BackupException failed) {
      assertThat(failed).hasMessageMatching(".*(crash|deleted|no space is reclaimed).*");
      return false;
    }
  }

  /** Writes and trims around section boundaries, forks chains, and crashes every kind of work. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void everyBackupAndAStandbyStayExactThroughRandomHistories(long seed) {
    Random random = new Random(seed);
    List<Manifest> live = new ArrayList<>();
    ModelVolume standby = new ModelVolume();
    String applied = "";
    for (int round = 0; round < 20; round++) {
      volume.fill(
          (1L + random.nextInt(2)) * Pack.SECTION_BLOCKS - random.nextInt(30), random.nextInt(40));
      volume.zero(
          (1L + random.nextInt(2)) * Pack.SECTION_BLOCKS - random.nextInt(30), random.nextInt(30));
      Manifest draft = volume.snapshot();
      Manifest parent = live.isEmpty() ? null : live.getLast();
      crashThenRepeat(random, () -> volume.backUp(repository, draft, parent));
      live.add(repository.find(ModelVolume.ID, draft.id()).orElseThrow());
      if (random.nextBoolean()) {
        Meter meter = new Meter(0);
        String from = applied;
        crashThenRepeat(
            random,
            () ->
                new BackupReader(repository, live.getLast(), meter)
                    .restore(
                        new Start(false, from, meter.nextSection()), Optional.empty(), standby));
        assertThat(standby.versions).isEqualTo(volume.versions);
        applied = draft.id();
      }
      if (live.size() > 2) {
        Manifest victim = live.remove(random.nextInt(live.size()));
        crashThenRepeat(random, () -> delete(victim));
        live.forEach(backup -> volume.assertRestores(repository, backup));
        assertThat(repository.findDamaged(ModelVolume.ID, new Meter(0))).isEmpty();
      }
    }
    live.forEach(this::delete);
    assertThat(store.keys("")).allMatch(key -> key.startsWith("deleted/") || !key.contains("/"));
  }

  private void crashThenRepeat(Random random, Runnable work) {
    store.before(1 + random.nextInt(20), RepositoryTest::crash);
    var _ = succeeds(work);
    var _ = store.happened();
    work.run();
  }

  /** Puts the second piece of work before each request of the first, in turn. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "write/parent",
        "write/self",
        "write/twin parent",
        "grandparent/write parent",
        "parent/write"
      })
  void concurrentWritersAndPrunersLoseNothing(String race) {
    Manifest grandparent = volume.fill(0, 8).backUp(repository, volume.snapshot(), null);
    Manifest parent = volume.fill(1, 1).backUp(repository, volume.snapshot(), grandparent);
    Manifest child = volume.fill(2, 1).snapshot();
    Map<String, Runnable> work =
        Map.of(
            "write",
            () -> volume.backUp(repository, child, parent),
            "twin",
            () -> volume.backUp(repository, child, null),
            "self",
            () -> delete(child),
            "parent",
            () -> delete(parent),
            "grandparent",
            () -> delete(grandparent));
    Map<String, byte[]> before = Map.copyOf(store.objects);
    for (int request = 1; ; request++) {
      store.objects.clear();
      store.objects.putAll(before);
      store.before(
          request,
          () -> Stream.of(race.split("/")[1].split(" ")).forEach(it -> work.get(it).run()));
      var _ = succeeds(work.get(race.split("/")[0]));
      if (!store.happened()) {
        assertThat(request).isGreaterThan(8);
        return;
      }
      assertThat(repository.find(ModelVolume.ID, child.id()).isEmpty())
          .isEqualTo(race.contains("self"));
      store.keys("manifests/").stream()
          .map(key -> Manifest.parse(new String(store.objects.get(key), UTF_8)))
          .filter(it -> repository.find(ModelVolume.ID, it.id()).isPresent())
          .forEach(it -> volume.assertRestores(repository, it));
    }
  }

  @Test
  void aScatteredChangeTransfersLittleMoreThanItself() {
    volume.fill(0, 3000);
    Manifest full = backUp(null);
    long fullBytes = store.uploaded.getAndSet(0);
    new Random(1).ints(30, 0, 3000).forEach(block -> volume.fill(block, 1));
    Manifest next = backUp(full);
    assertThat(store.uploaded.get()).isLessThan(fullBytes / 50);
    delete(full);
    reader(next).restore(new Start(false, full.id(), 0), Optional.empty(), new ModelVolume());
    assertThat(store.downloaded.get()).isLessThan(fullBytes / 50);
    volume.assertRestores(repository, next);
  }

  @Test
  void aRepeatedAttemptUploadsNoPackAgain() {
    Manifest draft = volume.fill(0, 100).snapshot();
    // Each attempt gets one request further, until one has stored the pack.
    for (int request = 1; store.uploaded.get() < BLOCK_BYTES; request++) {
      store.before(request, RepositoryTest::crash);
      assertThat(succeeds(() -> volume.backUp(repository, draft, null))).isFalse();
    }
    assertThat(repository.find(ModelVolume.ID, draft.id())).isEmpty();
    store.uploaded.set(0);
    volume.assertRestores(repository, volume.backUp(repository, draft, null));
    assertThat(store.uploaded.get()).isLessThan(BLOCK_BYTES);
  }

  @Test
  void overwrittenDataAndOldTombstonesAreReclaimed() {
    Manifest last = volume.fill(0, 40).backUp(repository, volume.snapshot(), null);
    for (int round = 0; round < 20; round++) {
      Manifest next = volume.fill(0, 15).backUp(repository, volume.snapshot(), last);
      store.now = store.now.plus(Duration.ofDays(20));
      delete(last);
      last = next;
      assertThat(store.objects.values().stream().mapToInt(it -> it.length).sum())
          .isLessThan(80 * BLOCK_BYTES);
      assertThat(store.keys("deleted/")).hasSizeLessThan(4);
    }
  }

  @Test
  void verifyFindsEveryMissingOrCorruptObject() {
    volume.fill(Pack.SECTION_BLOCKS - 2, 4);
    Manifest backup = backUp(null);
    for (String key : store.keys("").stream().filter(it -> it.contains("/")).toList()) {
      byte[] content = store.objects.remove(key);
      assertThatThrownBy(reader(backup)::verify).hasMessageContaining("is missing");
      store.objects.put(key, content);
      content[content.length / 2] ^= 1;
      assertThatThrownBy(reader(backup)::verify).hasMessageContaining(key + " is corrupt");
      content[content.length / 2] ^= 1;
    }
    reader(backup).verify();
    store.before(5, () -> delete(backup));
    assertThatThrownBy(reader(backup)::verify).hasMessageContaining("was deleted from the target");
  }

  @Test
  void nothingIsSweptWhileAnotherManifestIsUnreadable() {
    Manifest parent = volume.fill(0, 8).backUp(repository, volume.snapshot(), null);
    backUp(parent);
    store.objects.get(store.keys("manifests/").getLast())[0] ^= 1;
    List<String> data = store.keys("data/");
    assertThatThrownBy(() -> delete(parent)).hasMessageContaining("no space is reclaimed");
    assertThat(store.keys("data/")).isEqualTo(data);
  }

  @Test
  void anEncryptedBackupInADirectoryNeedsItsKey(@TempDir Path directory) {
    assertThatThrownBy(() -> Repository.open(new DirectoryStore(directory)))
        .hasMessageContaining("no backup repository");
    Repository files = Repository.openOrCreate(new DirectoryStore(directory));
    ModelVolume secret = new ModelVolume(Compression.ZSTD, true).fill(3, 20);
    Manifest first = secret.backUp(files, secret.snapshot(), null);
    Manifest second = secret.backUp(files, secret.fill(5, 2).snapshot(), first);
    Pruner.delete(files, ModelVolume.ID, first.id());
    secret.assertRestores(files, second);
    assertThatThrownBy(() ->
            new BackupReader(files, second, new Meter(0))
                .restore(Start.BLANK, Optional.empty(), volume))
        .hasMessageContaining("another data key");
  }
}
