package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts the object requests of a backup with one changed block, and of pruning the oldest. */
public final class BackupCost {
  private static final int KEPT = 3;

  private final MemoryStore store = new MemoryStore();
  private final ModelVolume volume = new ModelVolume();
  private final Repository repository = Repository.openOrCreate(store);

  public record Requests(long backup, long pruning) {
    long total() {
      return backup + pruning;
    }
  }

  private BackupCost() {}

  /**
   * @param packs in each GiB; 256 if it is full
   */
  public static Requests measure(int gibibytes, int packs) {
    return new BackupCost().run(gibibytes, packs);
  }

  private Requests run(int gibibytes, int packs) {
    Deque<Manifest> kept = new ArrayDeque<>(List.of(fullBackup(gibibytes, packs)));
    for (int round = 1; ; round++) {
      store.now = store.now.plusSeconds(300);
      store.requests.set(0);
      volume.fill((long) round * Pack.SECTION_BLOCKS, 1);
      kept.add(volume.backUp(repository, volume.snapshot(), kept.getLast()));
      assertThat(repository.findDamaged(ModelVolume.ID, new Meter(0))).isEmpty();
      long backup = store.requests.getAndSet(0);
      if (kept.size() > KEPT) {
        Pruner.delete(repository, ModelVolume.ID, kept.remove().id());
        return new Requests(backup, store.requests.get());
      }
    }
  }

  /** Its packs hold no blocks, since neither job downloads an intact one. */
  private Manifest fullBackup(int gibibytes, int packs) {
    Manifest draft = volume.snapshot();
    VolumeObjects objects = repository.of(ModelVolume.ID);
    SortedMap<Integer, String> sections = new TreeMap<>();
    for (int section = 0; section < gibibytes; section++) {
      String folder = objects.section(section);
      List<SectionIndex.Entry> entries = new ArrayList<>();
      for (int pack = 0; pack < packs; pack++) {
        entries.add(
            new SectionIndex.Entry(
                objects.write(folder, draft.id(), new byte[] {(byte) pack}), Pack.BLOCKS_MAX, 1));
      }
      SectionIndex index = new SectionIndex(draft.id(), packs * Pack.BLOCKS_MAX, entries);
      sections.put(section, objects.write(folder, draft.id(), Documents.encode(index)));
    }
    String root =
        objects.write(
            objects.roots(), draft.id(), Documents.encode(new RootIndex(List.of(), sections)));
    Manifest full = draft.with(new Manifest.Content(root, "", 0));
    objects.write(objects.manifests(), full.id(), Documents.encode(full));
    return full;
  }
}
