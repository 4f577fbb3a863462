package io.ashlar.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.backup.ObjectStore.Listed;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjIntConsumer;

/**
 * The results of a backup's damage scan, which spare later jobs the sections that have not changed:
 * see "Check records" in docs/internals/backup-format.md. Thread-safe.
 *
 * <p>Invariant: a result counts only while the name, size, modification time and revision of every
 * object in its section are as they were. Losing a record costs only requests.
 */
final class CheckRecord {
  /** Smaller volumes are checked in full each time. */
  static final int SECTIONS_MIN = 16;

  /** Every section is checked once in this many backups, even if it looks unchanged. */
  static final int ROTATION = 128;

  /** After a longer upload, the scan does not rely on the writer's listing. */
  private static final Duration LISTING_LIFE = Duration.ofMinutes(5);

  /** What is known of some indexes of a section. The names are part of the format. */
  enum Fact {
    /** The index and its packs are beyond doubt. */
    INHERITABLE,
    /** The scan found no damage under these indexes. */
    INTACT,
    /** These indexes use every object of the section. */
    NO_GARBAGE
  }

  /**
   * Component names are part of the repository format.
   *
   * @param listedMillis the newest modification time in the listing that the job relied on, or 0
   */
  record Stored(int round, long listedMillis, List<Long> facts) {}

  private final VolumeObjects objects;
  private final Set<String> replaced;
  private final int round;
  private final long previousMillis;
  private final long[] known;
  private final Set<Long> confirmed = ConcurrentHashMap.newKeySet();
  private final Map<Integer, Long> fingerprints = new ConcurrentHashMap<>();
  private final AtomicLong listedMillis = new AtomicLong();
  private volatile long listedNanos;

  private CheckRecord(VolumeObjects objects, Set<String> replaced, Stored stored) {
    this.objects = objects;
    this.replaced = replaced;
    this.round = stored.round + 1;
    this.previousMillis = stored.listedMillis;
    this.known = stored.facts.stream().mapToLong(Long::longValue).sorted().toArray();
  }

  /** Knows nothing, so every section is checked. */
  static CheckRecord empty(VolumeObjects objects) {
    return load(objects, List.of());
  }

  /** Reads one of these records. There are several only after an interrupted job. */
  static CheckRecord load(VolumeObjects objects, Collection<String> names) {
    Optional<Stored> stored;
    try {
      stored =
          names.stream()
              .findFirst()
              .flatMap(name -> objects.tryRead(objects.checks(), name, Stored.class));
    } catch (BackupException failed) {
      if (failed.kind() == BackupException.Kind.TRANSIENT) {
        throw failed;
      }
      stored = Optional.empty();
    }
    return new CheckRecord(objects, Set.copyOf(names), stored.orElse(new Stored(0, 0, List.of())));
  }

  /** Lists all of the volume's data, unless that was just done or could confirm nothing. */
  void refresh() {
    if (known.length > 0
        && (fingerprints.isEmpty() || System.nanoTime() - listedNanos > LISTING_LIFE.toNanos())) {
      list((_, _) -> {});
    }
  }

  /** Lists the objects of all sections, a thousand for each request. */
  void list(ObjIntConsumer<Listed> visitor) {
    fingerprints.clear();
    objects
        .store()
        .list(
            objects.data(),
            object -> {
              String folder = object.key().substring(objects.data().length()).split("/", 2)[0];
              if (folder.matches("[0-9]{1,9}")) {
                int section = Integer.parseInt(folder);
                fingerprints.merge(section, fingerprint(object), Long::sum);
                listedMillis.accumulateAndGet(object.modified().toEpochMilli(), Math::max);
                visitor.accept(object, section);
              }
            });
    listedNanos = System.nanoTime();
  }

  /** A section's fingerprint is the sum of these, because listings need not be ordered. */
  static long fingerprint(Listed object) {
    return hash(
        object.key()
            + " "
            + object.bytes()
            + " "
            + object.modified().toEpochMilli()
            + " "
            + object.revision()
            + " "
            + object.archived());
  }

  /** Moves a scan's time back to that of the listing which it relied on. */
  Instant checkedUntil(Instant scanned) {
    Instant listed = Instant.ofEpochMilli(previousMillis);
    return previousMillis != 0 && listed.isBefore(scanned) ? listed : scanned;
  }

  /** Whether the section needs a check, whatever is known of it. */
  boolean isDue(int section) {
    return (section + round) % ROTATION == 0
        || objects.suspects().stream().anyMatch(key -> key.startsWith(objects.section(section)));
  }

  /** Whether the fact still holds. If so, the next record has it too. */
  boolean confirm(Fact fact, int section, Set<String> indexes) {
    Long fingerprint = fingerprints.get(section);
    boolean holds =
        fingerprint != null && Arrays.binarySearch(known, token(fact, fingerprint, indexes)) >= 0;
    if (holds) {
      add(fact, fingerprint, indexes);
    }
    return holds;
  }

  void add(Fact fact, long fingerprint, Set<String> indexes) {
    confirmed.add(token(fact, fingerprint, indexes));
  }

  /** Replaces the volume's record with one that is deleted together with this backup. */
  void save(String backup) {
    Stored next =
        new Stored(round % ROTATION, listedMillis.get(), confirmed.stream().sorted().toList());
    String name = objects.write(objects.checks(), backup, Documents.encode(next));
    replaced.stream()
        .filter(old -> !old.equals(name))
        .forEach(old -> objects.store().delete(objects.checks() + old));
    if (objects.isDeleted(backup)) {
      objects.store().delete(objects.checks() + name);
    }
  }

  private static long token(Fact fact, long fingerprint, Set<String> indexes) {
    return hash(fact + " " + fingerprint + " " + String.join(" ", new TreeSet<>(indexes)));
  }

  private static long hash(String text) {
    return ByteBuffer.wrap(ObjectNames.sha256(UTF_8.encode(text))).getLong();
  }
}
