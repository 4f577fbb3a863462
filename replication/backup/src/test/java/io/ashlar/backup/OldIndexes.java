package io.ashlar.backup;

import java.util.SortedMap;
import java.util.TreeMap;

/** Rewrites a backup's indexes into the forms of earlier releases, which must stay readable. */
final class OldIndexes {
  private OldIndexes() {}

  /** The packs that this backup has uploaded get no extents, as up to 0.3.0. */
  static Manifest withoutExtents(Repository repository, Manifest backup) {
    VolumeObjects objects = repository.of(backup.volume().id());
    RootIndex root = objects.read(objects.roots(), backup.content().root(), RootIndex.class);
    SortedMap<Integer, String> sections = new TreeMap<>();
    root.sections()
        .forEach((number, name) -> {
          SectionIndex index = objects.read(objects.section(number), name, SectionIndex.class);
          SectionIndex old =
              new SectionIndex(
                  index.base(),
                  index.liveBlocks(),
                  index.packs().stream()
                      .map(it ->
                          it.object().contains(backup.id())
                              ? new SectionIndex.Entry(it.object(), it.blocks(), it.bytes())
                              : it)
                      .toList());
          sections.put(
              number, objects.write(objects.section(number), backup.id(), Documents.encode(old)));
        });
    String name =
        objects.write(
            objects.roots(),
            backup.id(),
            Documents.encode(new RootIndex(root.ancestors(), sections)));
    Manifest rewritten = Manifest.parse(backup.toJson().replace(backup.content().root(), name));
    objects
        .listing(objects.manifests() + backup.id())
        .values()
        .forEach(it -> objects.store().delete(it.key()));
    var _ = objects.write(objects.manifests(), backup.id(), Documents.encode(rewritten));
    return rewritten;
  }
}
