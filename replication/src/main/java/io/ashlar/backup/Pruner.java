package io.ashlar.backup;

import static io.ashlar.model.Invariants.require;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Deletes a backup, then collects its volume's garbage by mark and sweep. It takes no lock, and is
 * safe beside any number of writers and pruners: see "Deletion" in docs/internals/backup-format.md.
 *
 * <p>Invariant: an object is removed only if its writer has a tombstone and no manifest or pin of a
 * backup without a tombstone reaches it.
 */
public final class Pruner {
  /** How long a tombstone keeps fencing a stale writer. */
  private static final Duration TOMBSTONE_LIFE = Duration.ofDays(30);

  private final VolumeObjects objects;
  private final Map<String, Instant> tombstones;
  private final Set<String> liveRoots = new HashSet<>();

  /** By folder and name; true if a manifest reaches the index, false if only a pin does. */
  private final Map<String, Map<String, Boolean>> liveIndexes = new HashMap<>();

  /** Deleted backups with objects that others still use. */
  private final Set<String> stillShared = new HashSet<>();

  /** Packs are marked one folder at a time, which bounds memory. */
  private String markedFolder = "";

  private Set<String> marked = Set.of();

  private Pruner(VolumeObjects objects) {
    this.objects = objects;
    this.tombstones = listTombstones();
  }

  /** Idempotent. The backup may be unfinished, or still being written. */
  public static void delete(Repository repository, String volume, String backup) {
    require(Manifest.isId(backup), "invalid backup id '%s'", backup);
    VolumeObjects objects = repository.of(volume);
    objects.store().put(objects.tombstones() + backup, ByteBuffer.wrap(Documents.encode(Map.of())));
    try {
      new Pruner(objects).collect();
    } catch (BackupException failed) {
      throw failed.kind() == BackupException.Kind.DAMAGED
          ? BackupException.damaged(
              "no space is reclaimed while another backup of the volume is damaged; verify the"
                  + " others and delete the damaged ones: %s",
              failed.getMessage())
          : failed;
    }
  }

  private void collect() {
    // Pins first: a writer removes its pin only after it has written its manifest.
    for (String name : survivors(objects.pins())) {
      objects
          .tryRead(objects.pins(), name, VolumeObjects.Pin.class)
          .ifPresent(pin -> markRoot(pin.root(), false));
    }
    for (String name : survivors(objects.manifests())) {
      markRoot(objects.read(objects.manifests(), name, Manifest.class).content().root(), true);
    }
    if (!tombstones.keySet().containsAll(listTombstones().keySet())) {
      throw BackupException.retryable("another backup of the volume was deleted at the same time");
    }
    objects.store().list(objects.data(), this::sweep);
    expireTombstones();
  }

  private Map<String, Instant> listTombstones() {
    Map<String, Instant> found = new HashMap<>();
    objects
        .store()
        .list(objects.tombstones(), object -> found.put(object.name(), object.modified()));
    found.keySet().removeIf(name -> !Manifest.isId(name));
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
                objects.store().delete(object.key());
              } else if (ObjectNames.isValid(object.name())) {
                names.add(object.name());
              }
            });
    return names;
  }

  private void markRoot(String name, boolean required) {
    liveRoots.add(name);
    read(objects.roots(), name, RootIndex.class, required)
        .ifPresent(
            root ->
                root.sections()
                    .forEach(
                        (section, index) ->
                            liveIndexes
                                .computeIfAbsent(objects.section(section), _ -> new HashMap<>())
                                .merge(index, required, Boolean::logicalOr)));
  }

  /** A pin that came too late dangles, and its writer does not use that tree. */
  private <T> Optional<T> read(String folder, String name, Class<T> type, boolean required) {
    return required
        ? Optional.of(objects.read(folder, name, type))
        : objects.tryRead(folder, name, type);
  }

  private void sweep(ObjectStore.Listed object) {
    String writer = ObjectNames.writer(object.name());
    if (!tombstones.containsKey(writer)) {
      return;
    }
    String folder = object.key().substring(0, object.key().lastIndexOf('/') + 1);
    if (!folder.equals(markedFolder)) {
      marked = folder.equals(objects.roots()) ? liveRoots : markSection(folder);
      markedFolder = folder;
    }
    if (marked.contains(object.name())) {
      stillShared.add(writer);
    } else {
      objects.store().delete(object.key());
    }
  }

  private Set<String> markSection(String folder) {
    Map<String, Boolean> indexes = liveIndexes.getOrDefault(folder, Map.of());
    Set<String> live = new HashSet<>(indexes.keySet());
    indexes.forEach(
        (name, required) ->
            read(folder, name, SectionIndex.class, required)
                .ifPresent(index -> index.packs().forEach(pack -> live.add(pack.object()))));
    return live;
  }

  /** By the storage's clock, which has just stamped the newest one. */
  private void expireTombstones() {
    Instant limit = Collections.max(tombstones.values()).minus(TOMBSTONE_LIFE);
    tombstones.forEach(
        (backup, written) -> {
          if (written.isBefore(limit) && !stillShared.contains(backup)) {
            objects.store().delete(objects.tombstones() + backup);
          }
        });
  }
}
