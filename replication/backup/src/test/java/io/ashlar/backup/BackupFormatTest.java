package io.ashlar.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.BlockSeal;
import io.ashlar.block.Codec;
import io.ashlar.block.Payload;
import io.ashlar.block.Runs;
import io.ashlar.model.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fixtures are repositories of format 1, one object a line. They are never regenerated. */
final class BackupFormatTest {
  private final MemoryStore store = new MemoryStore();

  private void load(String name) throws IOException {
    for (String line :
        Files.readAllLines(Path.of("src/test/resources/backup/format-1-" + name + ".txt"))) {
      store.objects.put(line.split(" ")[0], Base64.getDecoder().decode(line.split(" ")[1]));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "encrypted"})
  void formatOneStaysRestorable(String name) throws IOException {
    ModelVolume volume = new ModelVolume(Compression.LZ4, name.equals("encrypted"));
    Manifest full = volume.fill(0, 3).fill(0, 1).fill(Pack.SECTION_BLOCKS, 1).snapshot();
    volume.fill(3, 1).zero(1, 1);
    Manifest increment = volume.snapshot();
    load(name);
    Repository repository = Repository.open(store);
    for (Manifest draft : List.of(full, increment)) {
      Manifest stored = repository.find(ModelVolume.ID, draft.id()).orElseThrow();
      assertThat(stored.with(Manifest.Content.NONE)).isEqualTo(draft);
      volume.assertRestores(repository, stored);
    }
  }

  /** These indexes record no sizes. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBackupBuildsOnAReleasedOneUnlessItsPackWasCutShort(boolean cut) throws IOException {
    ModelVolume volume = new ModelVolume(Compression.LZ4, false);
    Manifest full = volume.fill(0, 3).fill(0, 1).fill(Pack.SECTION_BLOCKS, 1).snapshot();
    volume.fill(3, 1).zero(1, 1);
    String parent = volume.snapshot().id();
    load("plain");
    List.copyOf(store.objects.keySet())
        .forEach(key -> store.put(key, ByteBuffer.wrap(store.objects.get(key))));
    store.now = store.now.plusSeconds(1);
    String pack =
        store.keys("data/" + ModelVolume.ID + "/1/").stream()
            .filter(key -> store.objects.get(key)[0] != '{')
            .findFirst()
            .orElseThrow();
    if (cut) {
      store.put(pack, ByteBuffer.wrap(store.objects.get(pack), 0, 9));
    }
    Repository repository = Repository.open(store);
    Manifest next =
        volume.backUp(
            repository,
            volume.fill(2, 1).snapshot(),
            repository.find(ModelVolume.ID, parent).orElseThrow());
    assertThat(store.reads.contains(pack)).isEqualTo(cut);
    assertThat(repository.findDamaged(ModelVolume.ID, new Meter(0)).keySet())
        .isEqualTo(cut ? Set.of(full.id(), parent) : Set.of());
    volume.assertRestores(repository, next);
  }

  @Test
  void theReleasedReaderIgnoresThePackSize() {
    record ReleasedEntry(String object, int blocks) {}
    byte[] json = Documents.encode(new SectionIndex.Entry("name", 2, 3));
    assertThat(Documents.decode("key", json, ReleasedEntry.class))
        .isEqualTo(new ReleasedEntry("name", 2));
    assertThat(Documents.decode("key", json, SectionIndex.Entry.class).bytes()).isEqualTo(3);
  }

  @Test
  void aNewerFormatIsRefused() {
    store.objects.put("ashlar-repository.json", "{\"format\":3}".getBytes(UTF_8));
    assertThatThrownBy(() -> Repository.openOrCreate(store)).hasMessageContaining("has format 3");
  }

  @Test
  void aMutatedPackIsRejectedOrStaysInItsSection() {
    ByteBuffer valid = ByteBuffer.allocate(100);
    Pack.append(valid, Runs.unmapped(10, 3));
    Pack.append(
        valid,
        new BlockRun(
            20,
            new BlockKind[] {BlockKind.DATA},
            new long[1],
            new int[1],
            new BlockSeal[] {new BlockSeal(Codec.LZ4, 5, 1, 2, 3)},
            Payload.unpooled(ByteBuffer.allocate(5))));
    Random random = new Random(1);
    for (int round = 0; round < 2000; round++) {
      byte[] bytes = new byte[valid.position() - random.nextInt(2)];
      valid.get(0, bytes);
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(-4, 70);
      try {
        assertThat(Pack.parse(ByteBuffer.wrap(bytes), 8, 32))
            .allMatch(run -> run.firstBlock() >= 8 && run.endBlock() <= 32);
      } catch (BackupException rejected) {
        assertThat(rejected.kind()).isEqualTo(BackupException.Kind.DAMAGED);
      }
    }
  }
}
