package io.ashlar.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class PrunerTest {
  private final MemoryStore store = new MemoryStore();
  private final Repository repository = Repository.openOrCreate(store);
  private final ModelVolume volume = new ModelVolume();

  @Test
  @Tag("slow")
  void halfAMillionLiveIndexesFitASmallHeap() throws Exception {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx40m",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                LargeRepository.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(child.getInputStream().readAllBytes(), UTF_8);
    assertThat(child.waitFor()).as(output).isZero();
    assertThat(output).contains("deleted " + LargeRepository.GARBAGE);
  }

  /** 250 backups that each changed all of 2,000 sections. The roots are computed when read. */
  static final class LargeRepository implements ObjectStore {
    private static final String DELETED = "bak-%020x-00000000".formatted(999);
    private static final String GARBAGE = "data/vol-model/1999/" + DELETED + "." + "0".repeat(64);
    private static final byte[] INDEX = Documents.encode(new SectionIndex(DELETED, 0, List.of()));

    private final MemoryStore small = new MemoryStore();

    public static void main(String[] arguments) {
      LargeRepository store = new LargeRepository();
      Repository repository = Repository.openOrCreate(store);
      VolumeObjects objects = repository.of(ModelVolume.ID);
      ModelVolume volume = new ModelVolume();
      for (int i = 0; i < 250; i++) {
        Manifest draft = volume.snapshot();
        String root = ObjectNames.of(draft.id(), ByteBuffer.wrap(root(draft.id())));
        objects.write(
            objects.manifests(),
            draft.id(),
            Documents.encode(draft.with(new Manifest.Content(root, "", 0))));
      }
      store.put(GARBAGE, ByteBuffer.allocate(1));
      Pruner.delete(repository, ModelVolume.ID, DELETED);
    }

    private static byte[] root(String backup) {
      String index = ObjectNames.of(backup, ByteBuffer.wrap(INDEX));
      SortedMap<Integer, String> sections = new TreeMap<>();
      for (int section = 0; section < 2000; section++) {
        sections.put(section, index);
      }
      return Documents.encode(new RootIndex(List.of(), sections));
    }

    @Override
    public <T> Optional<T> get(String key, Reader<T> reader) {
      if (!key.startsWith("data/")) {
        return small.get(key, reader);
      }
      String writer = ObjectNames.writer(new Listed(key, Instant.EPOCH, -1, "", false).name());
      try {
        return Optional.of(
            reader.read(new ByteArrayInputStream(key.contains("/root/") ? root(writer) : INDEX)));
      } catch (IOException impossible) {
        throw new UncheckedIOException(impossible);
      }
    }

    @Override
    public void put(String key, ByteBuffer content) {
      small.put(key, content);
    }

    @Override
    public void list(String prefix, Consumer<Listed> visitor) {
      small.list(prefix, visitor);
    }

    @Override
    public void delete(String key) {
      System.out.println("deleted " + key);
    }
  }

  @Test
  void aWindowIsBoundedAndEverySectionIsVisitedOnceWithAllItsIndexes() {
    List<Integer> trees = List.of(0, 1, 2, 3);
    int[] rootReads = {0};
    IndexWalk<Integer> walk =
        new IndexWalk<>(
            trees,
            tree -> {
              rootReads[0]++;
              SortedMap<Integer, String> sections = new TreeMap<>();
              for (int section = 0; section < 10; section++) {
                sections.put(section, "index-" + tree / 2);
              }
              return Optional.of(new RootIndex(List.of(), sections));
            },
            4);
    Map<Integer, String> seen = new TreeMap<>();
    walk.forEach(
        _ -> true,
        (section, users) -> seen.merge(section, new TreeMap<>(users).toString(), String::concat));
    assertThat(seen).hasSize(10);
    assertThat(seen.values()).containsOnly("{index-0={0, 1}, index-1={2, 3}}");
    assertThat(rootReads[0]).isEqualTo(5 * trees.size());
  }

  /** The writer ends, and a second pruner removes the pinned indexes, under the first pruner. */
  @Test
  void aPinThatIsReleasedDuringTheSweepLosesNothing() {
    Manifest parent = volume.fill(0, 8).backUp(repository, volume.snapshot(), null);
    VolumeObjects objects = repository.of(ModelVolume.ID);
    Manifest child = volume.fill(1, 1).backUp(repository, volume.snapshot(), parent);
    String manifest = store.keys(objects.manifests() + child.id()).getFirst();
    byte[] content = store.objects.remove(manifest);
    String pin =
        objects.write(
            objects.pins(),
            child.id(),
            Documents.encode(new VolumeObjects.Pin(parent.content().root(), "attempt")));
    Runnable prune = () -> Pruner.delete(repository, ModelVolume.ID, parent.id());
    Map<String, byte[]> before = Map.copyOf(store.objects);
    for (int request = 1; ; request++) {
      store.objects.clear();
      store.objects.putAll(before);
      store.before(
          request,
          () -> {
            store.objects.put(manifest, content);
            store.objects.remove(objects.pins() + pin);
            prune.run();
          });
      try {
        prune.run();
      } catch (BackupException failed) {
        assertThat(failed.kind()).isEqualTo(BackupException.Kind.TRANSIENT);
      }
      if (!store.happened()) {
        assertThat(request).isGreaterThan(8);
        return;
      }
      volume.assertRestores(repository, child);
    }
  }
}
