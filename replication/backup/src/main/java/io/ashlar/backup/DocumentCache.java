package io.ashlar.backup;

import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A node's recently read manifests and root indexes. An entry counts only for an object that is
 * listed exactly as it was when it was read, so any write through the storage is still noticed.
 * Thread-safe.
 */
public final class DocumentCache {
  public static final DocumentCache NONE = new DocumentCache(0);

  /** Bounds how long an object can rot unnoticed. */
  private static final long LIFE_NANOS = Duration.ofHours(1).toNanos();

  private record Entry(SoftReference<byte[]> json, int bytes, long readNanos) {}

  private final long bytesMax;
  private final Map<ObjectStore.Listed, Entry> entries = new LinkedHashMap<>();
  private long bytes;

  public DocumentCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  public boolean isEnabled() {
    return bytesMax > 0;
  }

  public synchronized Optional<byte[]> get(ObjectStore.Listed object) {
    evict();
    return Optional.ofNullable(entries.get(object)).map(it -> it.json.get());
  }

  /** The content must be verified, and read after the listing. */
  public synchronized void put(ObjectStore.Listed object, byte[] json) {
    Entry old = entries.remove(object);
    entries.put(object, new Entry(new SoftReference<>(json), json.length, System.nanoTime()));
    bytes += json.length - (old == null ? 0 : old.bytes);
    evict();
  }

  private void evict() {
    for (Iterator<Entry> oldest = entries.values().iterator(); oldest.hasNext(); ) {
      Entry entry = oldest.next();
      if (bytes <= bytesMax && System.nanoTime() - entry.readNanos < LIFE_NANOS) {
        return;
      }
      oldest.remove();
      bytes -= entry.bytes;
    }
  }
}
