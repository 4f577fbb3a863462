package io.ashlar.backup;

import io.ashlar.backup.SnapshotSource.Section;
import io.ashlar.model.Blocks;
import io.ashlar.model.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt at a backup. Attempts may repeat and overlap; each skips the packs that are already
 * stored, and does not read those in its {@link ProgressLog}. It inherits only sections that pass a
 * {@link SectionCheck}, and uploads the others again.
 */
public final class BackupWriter {
  private static final Logger LOG = LoggerFactory.getLogger(BackupWriter.class);

  /** Four times what a full section needs. Bounds the requests of a restore. */
  private static final int SECTION_PACKS_MAX = 1024;

  /** Of the indexes that are kept between planning a section and uploading it. */
  private static final int HELD_ENTRIES_MAX = 8192;

  /** In storage that does not verify its content, each inherited section is read this often. */
  private static final long REREAD_MILLIS = Duration.ofDays(28).toMillis();

  private final Repository repository;
  private final VolumeObjects objects;
  private final Manifest draft;
  private final SnapshotSource source;
  private final Meter meter;
  private final AtomicLong storedBytes = new AtomicLong();
  private Optional<PackReader.Bulk> bulk = Optional.empty();
  private ProgressLog progress;
  private int heldEntries;

  private record Parent(Manifest manifest, RootIndex root, CheckRecord checks) {}

  /**
   * @param draft the manifest without its content
   */
  public BackupWriter(Repository repository, Manifest draft, SnapshotSource source, Meter meter) {
    this.objects = repository.of(draft.volume().id());
    this.repository = repository;
    this.draft = draft;
    this.source = source;
    this.meter = meter;
    this.progress = new ProgressLog(objects, draft.id(), ProgressLog.RECORD_BLOCKS_MIN);
  }

  /** Lets a small backup record its progress as often as a large one. */
  BackupWriter recordingAfter(int blocks) {
    progress = new ProgressLog(objects, draft.id(), blocks);
    return this;
  }

  /** Lets it read scattered blocks in disk order. The packs stay the same. */
  public BackupWriter inDiskOrder(BulkSource sameSnapshot, ScratchSpace scratch) {
    bulk = Optional.of(new PackReader.Bulk(sameSnapshot, scratch));
    return this;
  }

  /**
   * @param candidate an older backup of the volume; if it or its snapshot is gone, this one is full
   */
  public Manifest write(Optional<Manifest> candidate) {
    requireNotDeleted();
    Optional<Manifest> finished = objects.find(draft.id());
    if (finished.isPresent()) {
      return finished.get();
    }
    Optional<Manifest> comparable = candidate.filter(it -> source.has(snapshot(it)));
    // Pin first, check afterwards: a pruner sees the pin, or the check sees its tombstone.
    Optional<String> pin = comparable.map(this::pin);
    Manifest manifest = draft.with(writeTree(comparable.flatMap(this::load)));
    requireNotDeleted();
    objects.write(objects.manifests(), draft.id(), Documents.encode(manifest));
    requireNotDeleted();
    // After a failure the pin stays, because a timed-out manifest may still arrive.
    pin.ifPresent(this::unpin);
    progress.delete();
    return manifest;
  }

  /** A bucket's retention may refuse this. The pin then goes when the backup is deleted. */
  private void unpin(String pin) {
    try {
      objects.store().delete(objects.pins() + pin);
    } catch (BackupException refused) {
      LOG.warn("event=pin_not_removed backup={} reason=\"{}\"", draft.id(), refused.getMessage());
    }
  }

  private String pin(Manifest parent) {
    return objects.write(
        objects.pins(),
        draft.id(),
        Documents.encode(
            new VolumeObjects.Pin(parent.content().root(), UUID.randomUUID().toString())));
  }

  private Optional<Parent> load(Manifest parent) {
    return unlessDamaged(() ->
        objects
            .find(parent.id())
            .flatMap(
                _ -> objects.tryRead(objects.roots(), parent.content().root(), RootIndex.class))
            .map(root ->
                new Parent(parent, root, repository.checks(objects, root.sections().size()))));
  }

  /** What cannot be inherited is uploaded again. */
  private static <T> Optional<T> unlessDamaged(Supplier<Optional<T>> read) {
    try {
      return read.get();
    } catch (BackupException failed) {
      if (failed.kind() != BackupException.Kind.DAMAGED) {
        throw failed;
      }
      return Optional.empty();
    }
  }

  private void requireNotDeleted() {
    // A backup cannot have been deleted before its snapshot was taken.
    boolean mayBeBundled =
        Math.abs(System.currentTimeMillis() - draft.snapshot().createdMillis())
            > TombstoneBundles.AGE_MIN.toMillis() / 2;
    if (mayBeBundled ? objects.wasEverDeleted(draft.id()) : objects.isDeleted(draft.id())) {
      if (mayBeBundled) {
        var _ =
            objects.markDeleted(
                draft.id()); // so that a pruner removes what this attempt has stored
      }
      throw BackupException.permanent("backup %s was deleted", draft.id());
    }
  }

  private static Snapshot snapshot(Manifest manifest) {
    return new Snapshot(manifest.snapshot().number(), manifest.snapshot().version());
  }

  private Manifest.Content writeTree(Optional<Parent> parent) {
    ChangeList changes = new ChangeList(source, parent.map(it -> snapshot(it.manifest())));
    SortedMap<Integer, String> sections = new TreeMap<>();
    // The pipeline closes first, since its threads use the reader's file.
    try (PackReader reader = new PackReader(source, bulk);
        PackPipeline pipeline = new PackPipeline()) {
      Set<Integer> damaged = new TreeSet<>();
      parent.ifPresent(it -> inherit(pipeline, it, sections, damaged));
      damaged.forEach(section -> meter.expect(live(section).blocks().cardinality()));
      changes.except(damaged).forEach(it -> meter.expect(it.blocks().cardinality()));
      progress.open(meter.totalBytes() / Blocks.BLOCK_BYTES);
      reader.limitWindows(progress.windowBlocksMax());
      Consumer<SectionUpload> write =
          upload ->
              sections.put(
                  upload.section(),
                  writeIndex(objects.section(upload.section()), upload(upload, reader, pipeline)));
      reader.forEach(damaged.stream().map(it -> rewrite(live(it))).iterator(), write);
      reader.forEach(
          changes
              .except(damaged)
              .map(it -> planUpload(it, Optional.ofNullable(sections.get(it.number()))))
              .iterator(),
          write);
    }
    repository.written(
        draft,
        sections.size(),
        parent.map(Parent::checks).orElseGet(() -> repository.checks(objects, sections.size())));
    List<String> ancestors =
        parent.stream()
            .flatMap(
                it -> Stream.concat(Stream.of(it.manifest().id()), it.root().ancestors().stream()))
            .limit(RootIndex.ANCESTORS_MAX)
            .toList();
    String root = writeIndex(objects.roots(), new RootIndex(ancestors, sections));
    return new Manifest.Content(
        root, parent.map(it -> it.manifest().id()).orElse(""), storedBytes.get());
  }

  /** Sorts the parent's sections into intact and damaged ones. */
  private void inherit(
      PackPipeline pipeline, Parent parent, Map<Integer, String> intact, Set<Integer> damaged) {
    CheckRecord checks = parent.checks();
    checks.refresh();
    for (Map.Entry<Integer, String> each : parent.root().sections().entrySet()) {
      int section = each.getKey();
      String name = each.getValue();
      boolean reread = isDueForReread(parent.manifest(), section);
      if (!reread
          && !checks.isDue(section)
          && checks.confirm(CheckRecord.Fact.INHERITABLE, section, Set.of(name))) {
        intact.put(section, name);
      } else {
        pipeline.submit(
            buffers -> unlessDamaged(() -> Optional.of(checked(section, name, reread, buffers))),
            index ->
                index.ifPresentOrElse(it -> intact.put(section, it), () -> damaged.add(section)));
      }
    }
    pipeline.drain();
  }

  /** Each section has its own day of the month, so that the reads spread over the backups. */
  private boolean isDueForReread(Manifest parent, int section) {
    if (objects.store().verifiesContent()) {
      return false;
    }
    long phase =
        Math.floorMod(
            (draft.volume().id().hashCode() + (long) section) * 0x9E3779B97F4A7C15L, REREAD_MILLIS);
    return Math.floorDiv(draft.snapshot().createdMillis() + phase, REREAD_MILLIS)
        != Math.floorDiv(parent.snapshot().createdMillis() + phase, REREAD_MILLIS);
  }

  /** Returns the index to inherit: a new one if that spares the next backup a download. */
  private String checked(int section, String name, boolean reread, PackPipeline.Buffers buffers) {
    SectionCheck check = new SectionCheck(objects, section, Instant.MIN, buffers.stored(), meter);
    SectionIndex index = check.check(name);
    if (reread) {
      check.reread(index);
    }
    return check.renewed(index).map(it -> writeIndex(objects.section(section), it)).orElse(name);
  }

  private String writeIndex(String folder, Object index) {
    byte[] json = Documents.encode(index);
    storedBytes.addAndGet(json.length);
    return objects.write(folder, draft.id(), json);
  }

  private SectionUpload planUpload(Section changed, Optional<String> inherited) {
    if (inherited.isEmpty()) {
      return rewrite(changed);
    }
    Supplier<Optional<SectionIndex>> read =
        () ->
            unlessDamaged(() ->
                objects.tryRead(
                    objects.section(changed.number()), inherited.get(), SectionIndex.class));
    Optional<SectionIndex> old = read.get();
    if (old.isPresent() && mayExtend(old.get(), changed, old.get().liveBlocks())) {
      return extend(held(old.get(), read), changed, old.get().liveBlocks());
    }
    // The section may only have grown, so count again.
    Section live = live(changed.number());
    int liveBlocks = live.blocks().cardinality();
    if (old.isPresent() && mayExtend(old.get(), changed, liveBlocks)) {
      return extend(held(old.get(), read), changed, liveBlocks);
    }
    meter.expect(liveBlocks - changed.blocks().cardinality());
    return rewrite(live);
  }

  /** The reader may look thousands of sections ahead, so most indexes are then read again. */
  private Supplier<SectionIndex> held(SectionIndex index, Supplier<Optional<SectionIndex>> again) {
    if (heldEntries >= HELD_ENTRIES_MAX) {
      return () ->
          again
              .get()
              .orElseThrow(
                  () -> BackupException.retryable("an index of the previous backup was damaged"));
    }
    heldEntries += index.packs().size();
    return () -> {
      heldEntries -= index.packs().size();
      return index;
    };
  }

  private Section live(int section) {
    return source
        .next(section, Optional.empty())
        .filter(it -> it.number() == section)
        .orElseGet(() -> new Section(section, new BitSet()));
  }

  /** Bounds overwritten data. The bound varies, so that sections are not all rewritten at once. */
  private static boolean mayExtend(SectionIndex old, Section changed, int liveBlocks) {
    double factor = 2 + (changed.number() % 32) / 64.0;
    return old.packs().size() < SECTION_PACKS_MAX
        && old.packedBlocks() + changed.blocks().cardinality() < factor * liveBlocks;
  }

  private SectionUpload rewrite(Section live) {
    return extend(
        () -> new SectionIndex(draft.id(), 0, List.of()), live, live.blocks().cardinality());
  }

  private SectionUpload extend(Supplier<SectionIndex> old, Section added, int liveBlocks) {
    List<BlockRanges> packs = BlockRanges.split(added, Pack.BLOCKS_MAX);
    return new SectionUpload(
        added.number(), old, liveBlocks, packs, progress.finished(added.number(), packs));
  }

  private SectionIndex upload(SectionUpload upload, PackReader reader, PackPipeline pipeline) {
    SectionIndex old = upload.old().get();
    SortedMap<Long, SectionIndex.Entry> added = new TreeMap<>(upload.finished());
    added.values().forEach(this::count);
    List<BlockRanges> unfinished = upload.unfinished();
    Map<String, ObjectStore.Listed> stored =
        unfinished.isEmpty()
            ? Map.of()
            : objects.listing(objects.section(upload.section()) + draft.id());
    for (BlockRanges pack : unfinished) {
      Consumer<PackPipeline.Buffers> read = reader.open(pack, pipeline);
      pipeline.submit(
          buffers -> uploadPack(pack.expand(), read, stored, buffers),
          entry -> {
            added.put(pack.firstBlock(), entry);
            progress.add(pack, entry);
          });
    }
    pipeline.drain();
    List<SectionIndex.Entry> packs = new ArrayList<>(old.packs());
    packs.addAll(added.values());
    return new SectionIndex(old.base(), upload.liveBlocks(), packs);
  }

  private SectionIndex.Entry uploadPack(
      Section part,
      Consumer<PackPipeline.Buffers> read,
      Map<String, ObjectStore.Listed> stored,
      PackPipeline.Buffers buffers) {
    buffers.raw().clear();
    read.accept(buffers);
    int rawBytes = buffers.raw().flip().remaining();
    buffers.compress();
    String name = objects.seal(objects.section(part.number()), draft.id(), buffers.stored());
    int bytes = buffers.stored().remaining();
    if (!stored.containsKey(name)
        || !stored.get(name).mayHaveSize(bytes)
        || stored.get(name).archived()) {
      meter.throttle(rawBytes);
      objects.store().put(objects.section(part.number()) + name, buffers.stored());
    }
    SectionIndex.Entry entry =
        new SectionIndex.Entry(
            name, part.blocks().cardinality(), bytes, PackExtents.of(part.blocks()));
    count(entry);
    return entry;
  }

  private void count(SectionIndex.Entry pack) {
    storedBytes.addAndGet(pack.bytes());
    meter.advance(pack.blocks());
  }
}
