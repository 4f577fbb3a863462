package io.ashlar.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the older tombstones of a volume in a few objects, so that a frequent schedule does not
 * make every deletion list a month of them. Only rare questions read a bundle.
 */
record TombstoneBundles(VolumeObjects objects) {
  static final int IDS = 1000;

  /** A younger tombstone is never bundled. */
  static final Duration AGE_MIN = Duration.ofHours(1);

  /** Component names are part of the repository format. */
  record Bundle(List<String> backups) {}

  private String folder() {
    return "bundles/" + objects.volume() + "/";
  }

  void add(List<String> backups) {
    var _ = objects.write(folder(), backups.getLast(), Documents.encode(new Bundle(backups)));
  }

  boolean contains(String backup) {
    List<ObjectStore.Listed> bundles = new ArrayList<>(objects.listing(folder()).values());
    bundles.sort(Comparator.comparing(ObjectStore.Listed::modified).reversed());
    for (ObjectStore.Listed listed : bundles) {
      Optional<Bundle> bundle = objects.tryRead(folder(), listed, Bundle.class);
      if (bundle.isPresent() && bundle.get().backups().contains(backup)) {
        return true;
      }
    }
    return false;
  }

  List<String> keysOlderThan(Instant limit) {
    return objects.listing(folder()).values().stream()
        .filter(it -> it.modified().isBefore(limit))
        .map(ObjectStore.Listed::key)
        .toList();
  }
}
