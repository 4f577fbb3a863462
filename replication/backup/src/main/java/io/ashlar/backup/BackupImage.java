package io.ashlar.backup;

import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads blocks of a backup on demand, and downloads only the packs that may have them. */
final class BackupImage implements BlockSource {
  private static final int SECTIONS_CACHED = 16;

  private final VolumeObjects objects;
  private final RootIndex root;
  private final PackDecoder decoder;
  private final PackCache cache;
  private final LinkedHashMap<Integer, Section> sections =
      new LinkedHashMap<>(SECTIONS_CACHED, 0.75f, true);

  BackupImage(VolumeObjects objects, RootIndex root, PackDecoder decoder, Path scratch) {
    this.objects = objects;
    this.root = root;
    this.decoder = decoder;
    this.cache = new PackCache(objects, new ScratchFile(scratch));
  }

  @Override
  public void read(long firstBlock, int blocks, VolumeSink sink) {
    for (SnapshotSource.Section part : SnapshotSource.Section.covering(firstBlock, blocks)) {
      if (root.sections().containsKey(part.number())) {
        Section section = sections.computeIfAbsent(part.number(), Section::new);
        if (sections.size() > SECTIONS_CACHED) {
          sections.pollFirstEntry();
        }
        section.read(part.blocks(), sink);
      }
    }
  }

  @Override
  public void close() {
    cache.close();
  }

  private final class Section {
    private final int number;

    /**
     * The packs of each backup, oldest backup first. One backup's packs ascend and do not overlap.
     */
    private final List<List<SectionIndex.Entry>> layers;

    /** For the entries without extents. */
    private final Map<String, PackExtents> learned = new HashMap<>();

    Section(int number) {
      this.number = number;
      SectionIndex index =
          objects.read(objects.section(number), root.sections().get(number), SectionIndex.class);
      layers =
          List.copyOf(
              index.packs().stream()
                  .collect(
                      Collectors.groupingBy(
                          it -> ObjectNames.writer(it.object()),
                          LinkedHashMap::new,
                          Collectors.toList()))
                  .values());
    }

    void read(BitSet wanted, VolumeSink sink) {
      layers.reversed().forEach(layer -> search(layer, wanted, sink));
    }

    /**
     * A binary search, since each probe of an entry without extents is a download. Clears the
     * blocks that it finds.
     */
    private void search(List<SectionIndex.Entry> packs, BitSet wanted, VolumeSink sink) {
      if (packs.isEmpty() || wanted.isEmpty()) {
        return;
      }
      int middle = packs.size() / 2;
      SectionIndex.Entry pack = packs.get(middle);
      PackExtents extents =
          pack.extents().isKnown()
              ? pack.extents()
              : learned.computeIfAbsent(pack.object(), it -> cache.extents(number, it));
      if (extents.intersects(wanted)) {
        long base = (long) number * Pack.SECTION_BLOCKS;
        cache.forEachRun(
            number,
            pack.object(),
            wanted,
            run -> {
              decoder.decode(run, block -> wanted.get((int) (block - base)), sink);
              wanted.clear((int) (run.firstBlock() - base), (int) (run.endBlock() - base));
            });
      }
      if (wanted.nextSetBit(0) < extents.first()) {
        search(packs.subList(0, middle), wanted, sink);
      }
      if (wanted.length() > extents.end()) {
        search(packs.subList(middle + 1, packs.size()), wanted, sink);
      }
    }
  }
}
