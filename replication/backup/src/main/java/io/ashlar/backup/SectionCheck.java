package io.ashlar.backup;

import io.ashlar.backup.ObjectStore.Listed;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the objects of one section against a listing of its folder. Only a pack that the listing
 * casts doubt on is downloaded, and its checksum decides. Belongs to one thread.
 */
final class SectionCheck {
  private final VolumeObjects objects;
  private final String folder;
  private final Instant since;
  private final ByteBuffer buffer;
  private final Meter meter;
  private final Map<String, Listed> listing = new HashMap<>();
  private long fingerprint;

  /** The indexes that passed without relying on a download or an earlier check. */
  private final Set<String> beyondDoubt = new HashSet<>();

  private final Set<String> used = new HashSet<>();

  /** The sizes of the packs that were downloaded and found intact. */
  private final Map<String, Long> intact = new HashMap<>();

  private final Map<String, String> damaged = new HashMap<>();

  /**
   * @param since modifications before this time have been checked already
   * @param buffer holds one stored pack
   */
  SectionCheck(VolumeObjects objects, int section, Instant since, ByteBuffer buffer, Meter meter) {
    this.objects = objects;
    this.folder = objects.section(section);
    this.since = since;
    this.buffer = buffer;
    this.meter = meter;
    objects
        .store()
        .list(
            folder,
            object -> {
              listing.put(object.name(), object);
              fingerprint += CheckRecord.fingerprint(object);
            });
  }

  /**
   * Returns the index, or fails as DAMAGED if it or one of its packs is missing, corrupt or
   * archived.
   */
  SectionIndex check(String name) {
    if (isArchived(name)) {
      throw BackupException.damaged("%s", archived(name));
    }
    SectionIndex index = objects.read(folder, name, SectionIndex.class);
    Instant indexed = modified(name);
    for (SectionIndex.Entry pack : index.packs()) {
      if (isArchived(pack.object())) {
        damaged.put(pack.object(), archived(pack.object()));
      } else if (!intact.containsKey(pack.object())
          && !damaged.containsKey(pack.object())
          && isDoubtful(pack, indexed, since)) {
        download(pack.object());
      }
    }
    for (SectionIndex.Entry pack : index.packs()) {
      if (damaged.containsKey(pack.object())) {
        throw BackupException.damaged("%s", damaged.get(pack.object()));
      }
    }
    index.packs().forEach(pack -> used.add(pack.object()));
    if (listing.containsKey(name)
        && index.packs().stream().noneMatch(pack -> isDoubtful(pack, indexed, Instant.MIN))) {
      beyondDoubt.add(name);
    }
    return index;
  }

  /** Downloads the packs that {@link #check} has not, and fails as DAMAGED if one is corrupt. */
  void reread(SectionIndex index) {
    for (SectionIndex.Entry pack : index.packs()) {
      if (!intact.containsKey(pack.object())) {
        meter.throttle(objects.download(folder, pack.object(), buffer));
      }
    }
  }

  /** Notes the results, given all of the section's indexes in use. */
  void record(CheckRecord into, Set<String> indexes, boolean allIntact) {
    beyondDoubt.forEach(name -> into.add(CheckRecord.Fact.INHERITABLE, fingerprint, Set.of(name)));
    if (allIntact) {
      into.add(CheckRecord.Fact.INTACT, fingerprint, indexes);
      if (listing.keySet().stream().allMatch(it -> used.contains(it) || indexes.contains(it))) {
        into.add(CheckRecord.Fact.NO_GARBAGE, fingerprint, indexes);
      }
    }
  }

  /** Objects are immutable, and a pack is written before its index. */
  private boolean isDoubtful(SectionIndex.Entry pack, Instant indexed, Instant checked) {
    Listed listed = listing.get(pack.object());
    return listed == null
        || !listed.mayHaveSize(pack.bytes())
        || objects.suspects().contains(folder + pack.object())
        || (listed.modified().isAfter(indexed) && !listed.modified().isBefore(checked));
  }

  private boolean isArchived(String name) {
    return listing.containsKey(name) && listing.get(name).archived();
  }

  private String archived(String name) {
    return "object %s is archived: remove the lifecycle rule or archive tier, and move it to a readable storage class"
        .formatted(folder + name);
  }

  private void download(String pack) {
    try {
      intact.put(pack, (long) objects.download(folder, pack, buffer));
      meter.throttle(buffer.remaining());
    } catch (BackupException failed) {
      damaged.put(pack, failed.damage());
    }
  }

  /** The storage's time of an object; the epoch if it is not listed. */
  Instant modified(String name) {
    return Optional.ofNullable(listing.get(name)).map(Listed::modified).orElse(Instant.EPOCH);
  }

  /** Whether an index is listed as it was at the previous check. */
  boolean isUnchanged(String name) {
    Listed listed = listing.get(name);
    return listed != null
        && listed.mayHaveSize(0)
        && !listed.archived()
        && listed.modified().isBefore(since)
        && !objects.suspects().contains(folder + name);
  }

  boolean foundDamagedPack() {
    return !damaged.isEmpty();
  }

  /** The index with the sizes of its downloaded packs, or empty if none was downloaded. */
  Optional<SectionIndex> renewed(SectionIndex index) {
    return intact.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new SectionIndex(
                index.base(),
                index.liveBlocks(),
                index.packs().stream()
                    .map(it ->
                        new SectionIndex.Entry(
                            it.object(),
                            it.blocks(),
                            intact.getOrDefault(it.object(), it.bytes()),
                            it.extents()))
                    .toList()));
  }
}
