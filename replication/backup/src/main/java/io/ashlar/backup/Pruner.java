package io.ashlar.backup;

import static io.ashlar.model.Invariants.require;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a backup, then collects its volume's garbage by mark and sweep. It takes no lock, and is
 * safe beside any number of writers and pruners: see "Deletion" in docs/internals/backup-format.md.
 *
 * <p>Invariant: an object is removed only if its writer has a tombstone and no manifest or pin of a
 * backup without a tombstone reaches it. A tombstone does not count while its backup has a {@link
 * ReadLease}.
 *
 * <p>It holds the names of one {@link IndexWalk} window and of a few sections' packs.
 */
public final class Pruner {
  private static final Logger LOG = LoggerFactory.getLogger(Pruner.class);

  /** How long a tombstone keeps fencing a stale writer. */
  private static final Duration TOMBSTONE_LIFE = Duration.ofDays(30);

  /** S3 refuses the requests of a clock that is further off. */
  private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(15);

  private static final int SECTIONS_AT_ONCE = 16;

  /** Earlier releases read no bundle, so a schedule of ordinary pace never gets one. */
  private static final int UNBUNDLED = 500;

  /** Bounds the time of the first deletions after an upgrade. */
  private static final int BUNDLES_AT_ONCE = 5;

  private final VolumeObjects objects;
  private final Map<String, Instant> tombstones;

  /** By name, the manifests and roots that this job has listed. */
  private final Map<String, ObjectStore.Listed> listed = new HashMap<>();

  private final int namesMax;
  private final String backup;

  /** False if the store has refused the backup's tombstone, as a full one does. */
  private final boolean marked;

  /** Other deleted backups with an object that the bucket refused to delete. */
  private final Set<String> retained = ConcurrentHashMap.newKeySet();

  /** Deleted backups with objects that others still use. */
  private final Set<String> stillShared = ConcurrentHashMap.newKeySet();

  /**
   * A live root index.
   *
   * @param pin the name of the pin that keeps it; empty if a manifest does
   */
  private record Tree(String root, Optional<String> pin) {}

  private Pruner(VolumeObjects objects, String backup, boolean marked, int namesMax) {
    this.backup = backup;
    this.marked = marked;
    this.objects = objects;
    this.namesMax = namesMax;
    this.tombstones = listTombstones();
  }

  /** Idempotent. The backup may be unfinished, or still being written. */
  public static void delete(Repository repository, String volume, String backup) {
    delete(repository, volume, backup, IndexWalk.NAMES_MAX);
  }

  /** Deletes a finished backup, and leaves its garbage to the volume's next {@link #delete}. */
  public static void deleteWithoutSweep(Repository repository, String volume, String backup) {
    require(Manifest.isId(backup), "invalid backup id '%s'", backup);
    VolumeObjects objects = repository.of(volume);
    try {
      var _ = objects.markDeleted(backup);
    } catch (BackupException refused) {
      delete(repository, volume, backup);
      return;
    }
    // Even an expired lease is left to the full deletion, which reads the storage's clock.
    if (ReadLease.holders(objects.store(), Instant.MIN).contains(backup)) {
      delete(repository, volume, backup);
      return;
    }
    objects.store().list(objects.manifests() + backup, it -> objects.store().delete(it.key()));
  }

  static void delete(Repository repository, String volume, String backup, int namesMax) {
    require(Manifest.isId(backup), "invalid backup id '%s'", backup);
    VolumeObjects objects = repository.of(volume);
    try {
      boolean stamped = markDeleted(objects, backup, namesMax);
      Pruner pruner = new Pruner(objects, backup, true, namesMax);
      pruner.collect(stamped);
      pruner.bundleTombstones();
    } catch (BackupException failed) {
      throw failed.kind() == BackupException.Kind.DAMAGED
          ? BackupException.damaged(
              "no space is reclaimed while another backup of the volume is damaged; verify the"
                  + " others and delete the damaged ones: %s",
              failed.getMessage())
          : failed;
    }
  }

  /**
   * A full store refuses the tombstone too. The backup is then swept first, and the missing
   * manifest keeps writers from building on it. The deletion ends only with the tombstone, because
   * objects that other backups still share need it.
   */
  private static boolean markDeleted(VolumeObjects objects, String backup, int namesMax) {
    try {
      return objects.markDeleted(backup);
    } catch (BackupException refused) {
      if (Thread.currentThread().isInterrupted()) {
        throw refused;
      }
      LOG.warn("event=tombstone_refused backup={} reason=\"{}\"", backup, refused.getMessage());
    }
    requireClosed(objects, backup);
    objects.store().list(objects.manifests() + backup, it -> objects.store().delete(it.key()));
    new Pruner(objects, backup, false, namesMax).collect(true);
    try {
      return objects.markDeleted(backup);
    } catch (BackupException refused) {
      throw BackupException.retryable(
          "its space is reclaimed, but the target still takes no upload: %s", refused.getMessage());
    }
  }

  /** Without a new object there is no reading of the storage's clock, so this node's counts. */
  private static void requireClosed(VolumeObjects objects, String backup) {
    if (ReadLease.holders(objects.store(), Instant.now().minus(CLOCK_SKEW_MAX)).contains(backup)) {
      throw stillOpen();
    }
  }

  private static BackupException stillOpen() {
    return BackupException.retryable(
        "the backup is open, and is deleted once its readers have closed it");
  }

  /**
   * @param stamped whether the backup's tombstone was just written, and so shows the storage's time
   */
  private void collect(boolean stamped) {
    Set<String> deleted = Set.copyOf(tombstones.keySet());
    // After the tombstones: a reader writes its lease, and then looks for a tombstone.
    Set<String> open =
        marked
            ? ReadLease.expire(objects.store(), Collections.max(tombstones.values()))
            : ReadLease.holders(objects.store(), Instant.now().minus(CLOCK_SKEW_MAX));
    if (!stamped && !Collections.disjoint(open, deleted)) {
      open = ReadLease.expire(objects.store(), ReadLease.storageTime(objects.store()));
    }
    if (open.contains(backup)) {
      throw stillOpen();
    }
    tombstones.keySet().removeAll(open);
    List<Tree> trees = new ArrayList<>();
    // Pins first: a writer removes its pin only after it has written its manifest.
    for (String name : survivors(objects.pins())) {
      objects
          .tryRead(objects.pins(), name, VolumeObjects.Pin.class)
          .ifPresent(pin -> trees.add(new Tree(pin.root(), Optional.of(name))));
    }
    for (String name : survivors(objects.manifests())) {
      Manifest manifest = objects.read(objects.manifests(), name, listed, Manifest.class);
      trees.add(new Tree(manifest.content().root(), Optional.empty()));
    }
    if (!deleted.containsAll(listTombstones().keySet())) {
      throw BackupException.retryable("another backup of the volume was deleted at the same time");
    }
    sweep(trees);
    sweep(objects.progress(), Set.of());
    expireTombstones();
  }

  private Map<String, Instant> listTombstones() {
    Map<String, Instant> found = new HashMap<>();
    objects
        .store()
        .list(objects.tombstones(), object -> found.put(object.name(), object.modified()));
    found.keySet().removeIf(name -> !Manifest.isId(name));
    if (!marked) {
      found.putIfAbsent(backup, Instant.EPOCH);
    }
    return found;
  }

  /** Removes the objects of deleted backups from a folder, and names the others. */
  private List<String> survivors(String folder) {
    List<String> names = new ArrayList<>();
    objects
        .store()
        .list(
            folder,
            object -> {
              if (tombstones.containsKey(ObjectNames.writer(object.name()))) {
                remove(object);
              } else if (ObjectNames.isValid(object.name())) {
                names.add(object.name());
                listed.put(object.name(), object);
              }
            });
    return names;
  }

  private void sweep(List<Tree> trees) {
    CheckRecord checks = CheckRecord.load(objects, survivors(objects.checks()));
    listed.putAll(objects.listingForCache(objects.roots()));
    List<String> deleted = tombstones.keySet().stream().sorted().toList();
    Map<Integer, BitSet> sections = sectionsToSweep(checks, deleted);
    IndexWalk<Tree> walk =
        new IndexWalk<>(
            trees,
            tree -> read(objects.roots(), tree.root(), RootIndex.class, List.of(tree)),
            namesMax);
    try (Workers workers = new Workers("prune-io", SECTIONS_AT_ONCE)) {
      walk.forEach(
          sections::containsKey,
          (section, users) -> {
            BitSet writers = sections.remove(section);
            String folder = objects.section(section);
            if (checks.confirm(CheckRecord.Fact.NO_GARBAGE, section, users.keySet())) {
              writers.stream().forEach(writer -> stillShared.add(deleted.get(writer)));
            } else {
              workers.run(() -> sweep(folder, mark(folder, users, trees)));
            }
          });
      sections
          .keySet()
          .forEach(unused -> workers.run(() -> sweep(objects.section(unused), Set.of())));
      workers.drain();
    }
    sweep(objects.roots(), trees.stream().map(Tree::root).collect(Collectors.toSet()));
  }

  /** Those with an object of a deleted backup, each with those backups' positions in the list. */
  private static Map<Integer, BitSet> sectionsToSweep(CheckRecord checks, List<String> deleted) {
    Map<Integer, BitSet> sections = new TreeMap<>();
    checks.list((object, section) -> {
      int writer = Collections.binarySearch(deleted, ObjectNames.writer(object.name()));
      if (writer >= 0) {
        sections.computeIfAbsent(section, _ -> new BitSet()).set(writer);
      }
    });
    return sections;
  }

  private Set<String> mark(String folder, Map<String, BitSet> indexes, List<Tree> trees) {
    Set<String> live = new HashSet<>(indexes.keySet());
    indexes.forEach((name, users) ->
        read(folder, name, SectionIndex.class, users.stream().mapToObj(trees::get).toList())
            .ifPresent(index -> index.packs().forEach(pack -> live.add(pack.object()))));
    return live;
  }

  /**
   * A pin that came too late dangles, and its writer does not use what is missing. But once a pin
   * is gone, another pruner may have removed an index whose packs the finished backup uses.
   */
  private <T> Optional<T> read(String folder, String name, Class<T> type, List<Tree> users) {
    List<String> pins = users.stream().flatMap(it -> it.pin().stream()).toList();
    if (pins.size() < users.size()) {
      return Optional.of(
          objects.read(folder, name, folder.equals(objects.roots()) ? listed : Map.of(), type));
    }
    Optional<T> found = objects.tryRead(folder, name, type);
    if (found.isEmpty() && !objects.listing(objects.pins()).keySet().containsAll(pins)) {
      throw BackupException.retryable("a backup of the volume ended while this one was deleted");
    }
    return found;
  }

  private void sweep(String folder, Set<String> marked) {
    objects
        .store()
        .list(
            folder,
            object -> {
              String writer = ObjectNames.writer(object.name());
              if (!tombstones.containsKey(writer)) {
                return;
              }
              if (marked.contains(object.name())) {
                stillShared.add(writer);
              } else {
                remove(object);
              }
            });
  }

  /** A younger backup that the bucket still retains must not hold up this deletion. */
  private void remove(ObjectStore.Listed object) {
    String writer = ObjectNames.writer(object.name());
    if (writer.equals(backup)) {
      objects.store().delete(object.key());
    } else if (!retained.contains(writer) && !tryDelete(object.key())) {
      retained.add(writer);
    }
  }

  /** False if the bucket refuses. The volume's next deletion tries again. */
  private boolean tryDelete(String key) {
    try {
      objects.store().delete(key);
      return true;
    } catch (BackupException failed) {
      if (failed.kind() != BackupException.Kind.PERMANENT) {
        throw failed;
      }
      LOG.info("event=object_retained reason=\"{}\"", failed.getMessage());
      return false;
    }
  }

  /** By the storage's clock, and oldest first: after one that is retained, the rest are too. */
  private void expireTombstones() {
    Instant limit = Collections.max(tombstones.values()).minus(TOMBSTONE_LIFE);
    List<String> expired =
        tombstones.keySet().stream()
            .filter(it -> tombstones.get(it).isBefore(limit))
            .filter(it -> !it.equals(backup) && !stillShared.contains(it) && !retained.contains(it))
            .sorted(Comparator.comparing(tombstones::get))
            .toList();
    for (String name : expired) {
      if (!tryDelete(objects.tombstones() + name)) {
        return;
      }
      tombstones.remove(name);
    }
  }

  /** Only those that no object needs any more, since a sweep reads no bundle. */
  private void bundleTombstones() {
    Instant now = Collections.max(tombstones.values());
    List<String> spent =
        tombstones.keySet().stream()
            .filter(it -> !it.equals(backup) && !stillShared.contains(it) && !retained.contains(it))
            .sorted(Comparator.comparing(tombstones::get))
            .toList();
    TombstoneBundles bundles = new TombstoneBundles(objects);
    int count = Math.min(BUNDLES_AT_ONCE, (spent.size() - UNBUNDLED) / TombstoneBundles.IDS);
    for (int i = 0; i < count; i++) {
      List<String> ids = spent.subList(i * TombstoneBundles.IDS, (i + 1) * TombstoneBundles.IDS);
      if (tombstones.get(ids.getLast()).isAfter(now.minus(TombstoneBundles.AGE_MIN))) {
        return;
      }
      try {
        bundles.add(ids);
        objects.store().delete(objects.tombstones() + ids.getLast());
      } catch (BackupException refused) {
        // As under a bucket's retention, or a policy that lists the folders of an older release.
        LOG.warn("event=tombstones_not_bundled reason=\"{}\"", refused.getMessage());
        return;
      }
      try (Workers workers = new Workers("prune-io", SECTIONS_AT_ONCE)) {
        ids.forEach(id -> workers.run(() -> tryDelete(objects.tombstones() + id)));
        workers.drain();
      }
      bundles.keysOlderThan(now.minus(TOMBSTONE_LIFE)).forEach(this::tryDelete);
    }
  }
}
