package io.ashlar.backup;

import io.ashlar.backup.ObjectStore.Listed;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Finds the backups of a volume that need a missing or corrupt object, from listings and indexes:
 * see "Damage" in docs/internals/backup-format.md. Writes nothing.
 */
final class DamageScan {
  private final VolumeObjects objects;
  private final CheckRecord checks;
  private final Meter meter;
  private final SortedMap<String, String> damage = new TreeMap<>();

  private Map<String, Listed> roots = Map.of();

  private record Tree(String backup, String root) {}

  DamageScan(VolumeObjects objects, CheckRecord checks, Meter meter) {
    this.checks = checks;
    this.objects = objects;
    this.meter = meter;
  }

  /** Returns the reason for each damaged backup's id. */
  SortedMap<String, String> run() {
    Map<String, Listed> byName = objects.listing(objects.manifests());
    Collection<Listed> manifests = byName.values();
    roots = objects.listingForCache(objects.roots());
    List<Tree> trees = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (Listed manifest : manifests) {
      String backup = ObjectNames.writer(manifest.name());
      if (seen.add(backup)) { // readers use a backup's first manifest
        read(
                backup,
                () -> objects.read(objects.manifests(), manifest.name(), byName, Manifest.class))
            .ifPresent(it -> trees.add(new Tree(backup, it.content().root())));
      }
    }
    Instant since = checks.checkedUntil(previousScan(manifests));
    checks.refresh();
    try (PackPipeline pipeline = new PackPipeline()) {
      new IndexWalk<>(trees, this::root, IndexWalk.NAMES_MAX)
          .forEach(
              _ -> true,
              (section, users) -> {
                if (!isUnchanged(section, users.keySet())) {
                  pipeline.submit(
                      buffers ->
                          damagedIndexes(
                              new SectionCheck(objects, section, since, buffers.stored(), meter),
                              users.keySet()),
                      found -> found.forEach((index, why) -> note(trees, users.get(index), why)));
                }
              });
      pipeline.drain();
    }
    // Last, because a pruner writes the tombstone before it removes anything.
    damage.keySet().removeIf(objects::isDeleted);
    return damage;
  }

  private boolean isUnchanged(int section, Set<String> indexes) {
    if (checks.isDue(section) || !checks.confirm(CheckRecord.Fact.INTACT, section, indexes)) {
      return false;
    }
    checks.confirm(CheckRecord.Fact.NO_GARBAGE, section, indexes); // for the pruner
    return true;
  }

  /** Each backup ends with a scan, so one followed the second newest manifest. */
  private static Instant previousScan(Collection<Listed> manifests) {
    return manifests.stream()
        .map(Listed::modified)
        .sorted(Comparator.reverseOrder())
        .skip(1)
        .findFirst()
        .orElse(Instant.MIN);
  }

  private Optional<RootIndex> root(Tree tree) {
    return read(
        tree.backup(), () -> objects.read(objects.roots(), tree.root(), roots, RootIndex.class));
  }

  private <T> Optional<T> read(String backup, Supplier<T> document) {
    try {
      return Optional.of(document.get());
    } catch (BackupException failed) {
      damage.putIfAbsent(backup, failed.damage());
      return Optional.empty();
    }
  }

  private void note(List<Tree> trees, BitSet users, String why) {
    users.stream().forEach(tree -> damage.putIfAbsent(trees.get(tree).backup(), why));
  }

  private Map<String, String> damagedIndexes(SectionCheck section, Set<String> indexes) {
    Map<String, String> found = damagedIndexes(section, indexes, true);
    // An index that passed or was skipped may list a pack that failed under another one.
    if (section.foundDamagedPack()) {
      found = damagedIndexes(section, indexes, false);
    }
    section.record(checks, indexes, found.isEmpty());
    return found;
  }

  /** An index lists the packs of those that it extends, which therefore need not be read. */
  private static Map<String, String> damagedIndexes(
      SectionCheck section, Set<String> indexes, boolean skipExtended) {
    Map<String, String> found = new HashMap<>();
    Set<String> extended = new HashSet<>();
    for (String name :
        indexes.stream().sorted(Comparator.comparing(section::modified).reversed()).toList()) {
      if (skipExtended
          && extended.contains(ObjectNames.writer(name))
          && section.isUnchanged(name)) {
        continue;
      }
      try {
        section.check(name).packs().forEach(it -> extended.add(ObjectNames.writer(it.object())));
      } catch (BackupException failed) {
        found.put(name, failed.damage());
      }
    }
    return found;
  }
}
