package io.ashlar.node.recovery;

import io.ashlar.control.v1.CatalogEntry;
import io.ashlar.env.Disk;
import io.ashlar.guard.RareLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.LoggerFactory;

/** Keeps the records of this node's replicas mirrored on all of its disks. Blocking; one thread. */
final class RecoveryCatalog implements AutoCloseable {
  private static final RareLog RARE = new RareLog(LoggerFactory.getLogger(RecoveryCatalog.class));

  /** Opens a disk, and fails if the path no longer leads to it. */
  interface Opener {
    Disk open(long diskId, Path path) throws IOException;
  }

  /**
   * @param disks the working disks by id
   * @param volumes that have a replica here
   */
  record Inventory(Map<Long, Path> disks, Set<String> volumes) {}

  private final Opener opener;
  private final Map<Long, CatalogArea> areas = new HashMap<>();

  /** The entries that each disk is known to hold. */
  private final Map<Long, Map<String, CatalogEntry>> stored = new HashMap<>();

  private Map<String, CatalogEntry> entries = Map.of();
  private long sequence;

  RecoveryCatalog(Opener opener) {
    this.opener = opener;
  }

  /** Never writes, so it also works on a failing disk. */
  Collection<CatalogEntry> list(Inventory inventory) {
    track(inventory.disks());
    return entries.values();
  }

  /**
   * Stores the changes, drops the entries of deleted replicas, and catches up new disks.
   *
   * @throws IOException if no disk has the result
   */
  void update(Inventory inventory, List<CatalogEntry> changes) throws IOException {
    track(inventory.disks());
    Map<String, CatalogEntry> next = new HashMap<>(entries);
    changes.forEach(entry -> next.put(entry.getVolumeId(), entry));
    next.keySet().retainAll(inventory.volumes());
    List<Long> behind = areas.keySet().stream().filter(id -> !next.equals(stored.get(id))).toList();
    if (!behind.isEmpty()) {
      CatalogArea.Content content =
          new CatalogArea.Content(++sequence, CatalogCodec.encode(next.values()));
      behind.forEach(id -> write(id, content, next));
    }
    if (!next.isEmpty() && !stored.containsValue(next)) {
      throw new IOException("no disk accepted the write: see the node's log");
    }
    entries = next;
  }

  private void write(long diskId, CatalogArea.Content content, Map<String, CatalogEntry> next) {
    stored.remove(diskId);
    try {
      areas.get(diskId).write(content);
      stored.put(diskId, next);
    } catch (IOException failed) {
      warn(diskId, failed);
    }
  }

  private void track(Map<Long, Path> disks) {
    for (long id : List.copyOf(areas.keySet())) {
      if (!disks.containsKey(id)) {
        release(id);
      }
    }
    disks.forEach((id, path) -> {
      try {
        if (!areas.containsKey(id)) {
          load(id, path);
        }
      } catch (IOException failed) {
        release(id);
        warn(id, failed);
      }
    });
  }

  private void load(long diskId, Path path) throws IOException {
    CatalogArea area = new CatalogArea(opener.open(diskId, path), diskId);
    areas.put(diskId, area);
    Map<String, CatalogEntry> found = new HashMap<>();
    Optional<CatalogArea.Content> content = area.read();
    if (content.isPresent()) {
      CatalogCodec.decode(content.get().body())
          .forEach(entry -> found.put(entry.getVolumeId(), entry));
      boolean newer = content.get().sequence() > sequence;
      Map<String, CatalogEntry> merged = new HashMap<>(newer ? entries : found);
      merged.putAll(newer ? found : entries);
      entries = merged;
      sequence = Math.max(sequence, content.get().sequence());
    }
    stored.put(diskId, found);
  }

  private void release(long diskId) {
    stored.remove(diskId);
    Optional.ofNullable(areas.remove(diskId)).ifPresent(CatalogArea::close);
  }

  private static void warn(long diskId, IOException failed) {
    RARE.warn(
        "io",
        "event=catalog_io_failed disk={} reason=\"{}\"",
        "%016x".formatted(diskId),
        failed.getMessage());
  }

  @Override
  public void close() {
    track(Map.of());
  }
}
