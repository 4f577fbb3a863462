package io.ashlar.node.backup;

import io.ashlar.backup.ObjectStore.Listed;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds the packs in a listing that S3 Intelligent-Tiering has archived. Only a request for each
 * object shows that, so it probes a section's oldest pack. If that is archived, it also probes the
 * oldest of every other backup there: an index uses all of a backup's packs in a section, or none.
 */
final class TieringProbe {
  /** S3 archives nothing that is younger or smaller. */
  private static final Duration AGE_MIN = Duration.ofDays(90);

  private static final long BYTES_MIN = 128 << 10;

  private final Instant now;
  private final Predicate<String> isArchived;
  private final Consumer<Listed> visitor;

  /** Of one folder. */
  private final List<Listed> candidates = new ArrayList<>();

  TieringProbe(Instant now, Predicate<String> isArchived, Consumer<Listed> visitor) {
    this.now = now;
    this.isArchived = isArchived;
    this.visitor = visitor;
  }

  void accept(Listed object, String storageClass) {
    if (!"INTELLIGENT_TIERING".equals(storageClass)
        || object.bytes() < BYTES_MIN
        || object.modified().plus(AGE_MIN).isAfter(now)) {
      visitor.accept(object);
      return;
    }
    if (!candidates.isEmpty()
        && !keyUpTo('/', candidates.getFirst()).equals(keyUpTo('/', object))) {
      flush();
    }
    candidates.add(object);
  }

  /** Call at the end of the listing. */
  void flush() {
    candidates.sort(Comparator.comparing(Listed::modified));
    Set<String> probedBackups = new HashSet<>();
    boolean found = false;
    for (Listed object : candidates) {
      boolean archived =
          (found || probedBackups.isEmpty())
              && probedBackups.add(keyUpTo('.', object))
              && isArchived.test(object.key());
      found |= archived;
      visitor.accept(
          new Listed(object.key(), object.modified(), object.bytes(), object.revision(), archived));
    }
    candidates.clear();
  }

  private static String keyUpTo(char last, Listed object) {
    return object.key().substring(0, object.key().lastIndexOf(last) + 1);
  }
}
