package io.ashlar.node.pool;

import io.ashlar.node.pool.Sighting.Kind;
import io.ashlar.store.DiskIdentity;
import io.ashlar.store.StoreOpenException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which path is which of the node's disks, by superblock id. Writes nothing. Blocking; for
 * one use.
 */
final class DiskLocator {
  /**
   * @param found by id, in the order of the configuration
   * @param fresh configured paths that never meant another disk, and are formatted if blank
   * @param strangers configured paths that must be left alone
   * @param missing the known disks that were not found, with the reason
   * @param unconfigured those of them that an operator took out of the configuration
   * @param names by id, the paths that mean each known or found disk from now on
   */
  record Plan(
      Map<Long, Path> found,
      List<Path> fresh,
      List<Sighting> strangers,
      Map<Long, String> missing,
      Set<Long> unconfigured,
      Map<Long, List<Path>> names) {
    /** Without the configured paths that are another pool's. */
    Plan only(Predicate<Path> own) {
      return new Plan(
          found,
          fresh.stream().filter(own).toList(),
          strangers.stream().filter(it -> own.test(it.path())).toList(),
          missing,
          unconfigured,
          names);
    }

    /** The paths that would be opened. */
    List<Path> paths() {
      return Stream.concat(found.values().stream(), fresh.stream()).toList();
    }
  }

  private final DiskIdentity owner;
  private final KnownDisks known;
  private final List<Path> configured;
  private final boolean byFilter;
  private final boolean acceptsStale;
  private final DiskSearch search;

  /** By {@link Sighting#key}; the configured paths come first. */
  private final Map<String, Sighting> seen = new LinkedHashMap<>();

  /** Why a disk with the right id was not taken. */
  private final Map<Long, String> doubts = new HashMap<>();

  /**
   * @param configured the --disk paths, or the usable devices that the filter matches
   */
  DiskLocator(
      DiskIdentity owner,
      KnownDisks known,
      List<Path> configured,
      boolean byFilter,
      boolean acceptsStale,
      DiskSearch search) {
    this.owner = owner;
    this.known = known;
    this.configured = configured;
    this.byFilter = byFilter;
    this.acceptsStale = acceptsStale;
    this.search = search;
  }

  /**
   * @throws StoreOpenException if two configured paths hold the same disk
   */
  Plan locate() throws IOException {
    configured.forEach(this::look);
    known.orders().added().values().forEach(this::look);
    Set<Long> wanted = new TreeSet<>();
    Set<Long> unconfigured = new TreeSet<>();
    known.ids().forEach(id -> (isUnconfigured(id) ? unconfigured : wanted).add(id));
    searchFor(wanted.stream().filter(id -> !isInPlace(id)).toList());
    configured.forEach(path -> idAt(look(path)).ifPresent(wanted::add));
    wanted.removeAll(known.orders().removed().keySet());
    unconfigured.removeAll(wanted);

    Map<Long, Sighting> chosen = new TreeMap<>();
    for (long id : wanted) {
      choose(id).ifPresent(it -> chosen.put(id, it));
    }
    Map<Long, Path> found = new LinkedHashMap<>();
    for (Sighting each : seen.values()) {
      idAt(each)
          .filter(id -> each.equals(chosen.get(id)))
          .ifPresent(id -> found.put(id, each.path()));
    }
    Map<Long, List<Path>> names = new TreeMap<>();
    Map<Long, String> missing = new TreeMap<>();
    for (long id : Stream.concat(wanted.stream(), unconfigured.stream()).toList()) {
      names.put(id, names(id, found));
      if (!found.containsKey(id)) {
        missing.put(
            id,
            unconfigured.contains(id)
                ? "it is no longer configured"
                : whyMissing(id, names.get(id)));
      }
    }
    List<Path> fresh = new ArrayList<>();
    List<Sighting> strangers = new ArrayList<>();
    for (Path path : configured) {
      if (!found.containsValue(path)) {
        Sighting there = look(path);
        if (isStranger(there, found, names)) {
          strangers.add(there);
        } else {
          fresh.add(path);
        }
      }
    }
    return new Plan(found, fresh, strangers, missing, unconfigured, names);
  }

  private Sighting look(Path path) {
    return seen.computeIfAbsent(Sighting.key(path), _ -> Sighting.at(path));
  }

  /** Empty unless the disk belongs to this cluster, node and pool. */
  private Optional<Long> idAt(Sighting sighting) {
    return sighting
        .label()
        .map(label -> label.identity())
        .filter(identity -> identity.serves(owner))
        .map(DiskIdentity::diskId);
  }

  private boolean holds(Sighting sighting, long id) {
    return idAt(sighting).equals(Optional.of(id));
  }

  private static boolean isAmong(Path path, List<Path> paths) {
    return paths.stream().map(Sighting::key).anyMatch(Sighting.key(path)::equals);
  }

  /** Whether an operator dropped its --disk flag, or narrowed the filter. */
  private boolean isUnconfigured(long id) {
    List<Path> names = known.names(id);
    if (known.isAdded(id) || names.stream().anyMatch(name -> isAmong(name, configured))) {
      return false;
    }
    if (byFilter) { // a vanished name proves nothing
      return names.stream().anyMatch(name -> holds(Sighting.at(name), id));
    }
    // If its name is not recorded, it may be any that does not hold another --disk.
    return !names.isEmpty()
        || configured.stream()
            .allMatch(path -> idAt(look(path)).filter(other -> !known.isAdded(other)).isPresent());
  }

  private List<Path> home(long id) {
    return known.lastPath(id).map(List::of).orElse(configured);
  }

  private boolean isInPlace(long id) {
    return home(id).stream().map(this::look).anyMatch(it -> holds(it, id) && !isStale(it, id));
  }

  private boolean isStale(Sighting copy, long id) {
    return copy.label().orElseThrow().isOlderThan(known.history().generation(id));
  }

  private void searchFor(List<Long> ids) throws IOException {
    List<Path> formerPaths = new ArrayList<>();
    for (long id : ids) {
      List<Path> names = known.names(id);
      formerPaths.addAll(names);
      known.history().of(id).ifPresent(entry -> formerPaths.add(entry.last()));
      if (names.isEmpty()) {
        formerPaths.addAll(byFilter ? List.of(DiskOpening.UNKNOWN_DEVICE) : configured);
      }
    }
    search
        .near(formerPaths, seen.keySet())
        .forEach(it -> seen.putIfAbsent(Sighting.key(it.path()), it));
  }

  /** Until a cache is assembled, its origin shows the disk's label without the newest writes. */
  private boolean isBarePart(Sighting copy, long id) {
    Optional<DiskHistory.Entry> before = known.history().of(id);
    return before.isPresent()
        && isMapped(before.get().last())
        && !isMapped(Sighting.realPath(copy.path()))
        && (byFilter || !configured.contains(copy.path()))
        && !acceptsStale;
  }

  private static boolean isMapped(Path device) {
    return device.toString().matches("/dev/(dm-[0-9]+|mapper/.+)");
  }

  /** The copy with the highest generation, unless it is stale or has an equal. */
  private Optional<Sighting> choose(long id) throws StoreOpenException {
    List<Sighting> copies = new ArrayList<>();
    for (Sighting each : seen.values()) {
      if (holds(each, id) && isBarePart(each, id)) {
        doubts.put(
            id,
            "it was a device-mapper device, and %s may be only a part of it: assemble that device. If it was taken apart on purpose, create the file accept-stale-disks in the state directory"
                .formatted(each.path()));
      } else if (holds(each, id)) {
        copies.add(each);
      }
    }
    List<Sighting> current =
        copies.stream()
            .filter(it -> !isStale(it, id) || (acceptsStale && isAmong(it.path(), home(id))))
            .toList();
    if (current.isEmpty()) {
      copies.stream()
          .findFirst()
          .ifPresent(it -> doubts.put(id, it.path() + " is only a stale copy of it"));
      return Optional.empty();
    }
    long highest = current.stream().mapToLong(Sighting::generation).max().orElseThrow();
    List<Sighting> newest = current.stream().filter(it -> it.generation() == highest).toList();
    if (newest.size() == 1) {
      return Optional.of(newest.getFirst());
    }
    List<Path> paths = newest.stream().map(Sighting::path).toList();
    String twins =
        "%s have the same id, so one is a clone of the other or a second path to it: detach the clone, or name only one of them"
            .formatted(String.join(" and ", paths.stream().map(Path::toString).toList()));
    if (paths.stream().filter(configured::contains).count() > 1) {
      throw new StoreOpenException("%s", twins);
    }
    doubts.put(id, twins);
    return newest.stream().filter(it -> isAmong(it.path(), home(id))).findFirst();
  }

  /** A disk of unknown name that is at no configured path may have had any that is left. */
  private List<Path> names(long id, Map<Long, Path> found) {
    Path now = found.get(id);
    if (now != null && configured.contains(now)) {
      return List.of(now.toAbsolutePath());
    }
    List<Path> recorded =
        known.history().of(id).map(DiskHistory.Entry::names).orElse(known.names(id));
    return !recorded.isEmpty() || known.isAdded(id)
        ? recorded
        : configured.stream()
            .filter(it -> !found.containsValue(it))
            .map(Path::toAbsolutePath)
            .toList();
  }

  private String whyMissing(long id, List<Path> names) {
    return Optional.ofNullable(doubts.get(id))
        .or(() ->
            known
                .lastPath(id)
                .or(() -> names.stream().findFirst())
                .map(path -> path + " " + look(path).what()))
        .orElse("no device has its id");
  }

  private boolean isStranger(Sighting there, Map<Long, Path> found, Map<Long, List<Path>> names) {
    if (there.kind() == Kind.VOLUME) {
      return true;
    }
    Optional<Long> own = idAt(there);
    if (own.isPresent()) {
      return !known.orders().removed().containsKey(own.get());
    }
    boolean replacement = there.kind() == Kind.BLANK || there.kind() == Kind.ABSENT;
    return names.entrySet().stream()
        .anyMatch(disk -> {
          long id = disk.getKey();
          boolean named =
              isAmong(there.path(), disk.getValue())
                  || (!found.containsKey(id) && isAmong(there.path(), known.names(id)));
          return named && (!replacement || found.containsKey(id) || known.isExpected(id));
        });
  }
}
