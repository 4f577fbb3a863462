package io.ashlar.backup;

import io.ashlar.block.BlockRun;
import io.ashlar.codec.DataKey;
import io.ashlar.model.Blocks;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Restores, verifies or opens one backup. Writes nothing to the repository. */
public final class BackupReader {
  private final VolumeObjects objects;
  private final Manifest manifest;
  private final Meter meter;

  /**
   * What the volume held when this restore was first attempted, and how far that got.
   *
   * @param blank it had never been written
   * @param applied the backup that it held exactly, or empty
   * @param section an earlier attempt's {@link Meter#nextSection}, or 0
   */
  public record Start(boolean blank, String applied, int section) {
    public static final Start BLANK = new Start(true, "", 0);
  }

  /** The packs to apply to a section, and whether its old content has to go first. */
  private record Change(boolean replaces, List<SectionIndex.Entry> packs) {
    long blocks() {
      return packs.stream().mapToLong(SectionIndex.Entry::blocks).sum();
    }
  }

  public BackupReader(Repository repository, Manifest manifest, Meter meter) {
    this.objects = repository.of(manifest.volume().id());
    this.manifest = manifest;
    this.meter = meter;
  }

  /** Downloads and checks every object that a restore needs. Needs no key. */
  public void verify() {
    read((root, pipeline) -> {
      root.sections().forEach((section, name) -> meter.expect(index(section, name).packedBlocks()));
      root.sections()
          .forEach(
              (section, name) -> fetch(pipeline, section, index(section, name).packs(), _ -> {}));
    });
  }

  /** Makes the volume equal to the backup, durably. Until it returns the volume is inconsistent. */
  public void restore(Start start, Optional<DataKey> key, VolumeSink sink) {
    PackDecoder decoder = decoder(key);
    read((root, pipeline) -> restore(root, start, pipeline, decoder, sink));
  }

  private void restore(
      RootIndex root, Start start, PackPipeline pipeline, PackDecoder decoder, VolumeSink sink) {
    int distance = root.ancestors().indexOf(start.applied());
    boolean incremental = distance >= 0;
    Set<String> newer = new HashSet<>(root.ancestors().subList(0, Math.max(0, distance)));
    newer.add(manifest.id());
    Predicate<String> lacks = backup -> !incremental || newer.contains(backup);
    SortedMap<Integer, String> sections = new TreeMap<>(root.sections());
    sections.values().removeIf(name -> !lacks.test(ObjectNames.writer(name)));
    sections.forEach((section, name) -> {
      long blocks = change(section, name, lacks).blocks();
      meter.expect(blocks);
      meter.advance(section < start.section() ? blocks : 0);
    });
    if (!incremental && !start.blank()) {
      clear(sink, start.section(), Integer.MAX_VALUE);
    }
    sections
        .tailMap(start.section())
        .forEach((section, name) -> {
          Change change = change(section, name, lacks);
          if (incremental && change.replaces()) {
            clear(sink, section, section + 1);
          }
          // Newest first, so that each block is written once.
          BitSet written = new BitSet();
          long first = firstBlock(section);
          fetch(
              pipeline,
              section,
              change.packs().reversed(),
              run -> {
                decoder.decode(run, block -> !written.get((int) (block - first)), sink);
                written.set((int) (run.firstBlock() - first), (int) (run.endBlock() - first));
              });
          sink.flush();
          meter.checkpoint(section + 1);
        });
  }

  /**
   * Opens the backup for random access.
   *
   * @param scratch a directory for the cache
   */
  public BlockSource open(Optional<DataKey> key, Path scratch) {
    AtomicReference<RootIndex> found = new AtomicReference<>();
    read((root, _) -> found.set(root));
    return new BackupImage(objects, found.get(), decoder(key), scratch);
  }

  private PackDecoder decoder(Optional<DataKey> key) {
    return new PackDecoder(
        manifest
            .volume()
            .key()
            .map(wrapped ->
                manifest
                    .volume()
                    .unlock(
                        key.filter(it -> it.check().equals(wrapped.check()))
                            .orElseThrow(() ->
                                BackupException.permanent(
                                    "backup %s was encrypted with another data key",
                                    manifest.id())))));
  }

  private Change change(int section, String name, Predicate<String> lacks) {
    SectionIndex index = index(section, name);
    return new Change(
        lacks.test(index.base()),
        index.packs().stream().filter(it -> lacks.test(ObjectNames.writer(it.object()))).toList());
  }

  private void clear(VolumeSink sink, int fromSection, int endSection) {
    sink.zero(firstBlock(fromSection), firstBlock(endSection) - firstBlock(fromSection));
    sink.flush();
  }

  /** Capped at the end of the volume. */
  private long firstBlock(int section) {
    return Math.min(
        (long) section * Pack.SECTION_BLOCKS, Blocks.blocksIn(manifest.snapshot().sizeBytes()));
  }

  private SectionIndex index(int section, String name) {
    return objects.read(objects.section(section), name, SectionIndex.class);
  }

  private void fetch(
      PackPipeline pipeline,
      int section,
      List<SectionIndex.Entry> packs,
      Consumer<BlockRun> consumer) {
    for (SectionIndex.Entry pack : packs) {
      pipeline.submit(
          buffers -> {
            objects.download(objects.section(section), pack.object(), buffers.stored());
            buffers.decompress(objects.section(section) + pack.object());
            meter.throttle(buffers.raw().remaining());
            return Pack.parse(buffers.raw(), firstBlock(section), firstBlock(section + 1));
          },
          runs -> {
            runs.forEach(consumer);
            meter.advance(pack.blocks());
          });
    }
    pipeline.drain();
  }

  private void read(BiConsumer<RootIndex, PackPipeline> action) {
    try (PackPipeline pipeline = new PackPipeline()) {
      if (objects.find(manifest.id()).isEmpty()) {
        throw BackupException.damaged("the manifest of backup %s is missing", manifest.id());
      }
      action.accept(
          objects.read(objects.roots(), manifest.content().root(), RootIndex.class), pipeline);
    } catch (BackupException failed) {
      if (failed.kind() == BackupException.Kind.DAMAGED && objects.isDeleted(manifest.id())) {
        throw BackupException.permanent(
            "backup %s was deleted from the target: use another one", manifest.id());
      }
      throw failed;
    }
  }
}
