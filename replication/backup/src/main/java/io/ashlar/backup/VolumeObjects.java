package io.ashlar.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.model.VolumeId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys of one volume's objects, and checksummed, possibly encrypted access to them.
 *
 * @param suspects collects the keys of objects that failed their checksum; thread-safe
 */
record VolumeObjects(
    ObjectStore store,
    VolumeId volume,
    Set<String> suspects,
    Optional<ObjectCipher> cipher,
    DocumentCache cache) {
  static final String MANIFESTS = "manifests/";
  static final int DOCUMENT_BYTES_MAX = 16 << 20;

  /** Keeps the tree below a root while a backup builds on it. Each attempt has its own. */
  record Pin(String root, String attempt) {}

  String manifests() {
    return MANIFESTS + volume + "/";
  }

  String pins() {
    return "pins/" + volume + "/";
  }

  String checks() {
    return "checks/" + volume + "/";
  }

  String progress() {
    return "progress/" + volume + "/";
  }

  String tombstones() {
    return "deleted/" + volume + "/";
  }

  String data() {
    return "data/" + volume + "/";
  }

  String roots() {
    return data() + "root/";
  }

  String section(int section) {
    return data() + section + "/";
  }

  /** The complete objects with this key prefix, by name. */
  SortedMap<String, ObjectStore.Listed> listing(String prefix) {
    SortedMap<String, ObjectStore.Listed> found = new TreeMap<>();
    store.list(prefix, object -> found.put(object.name(), object));
    found.keySet().removeIf(name -> !ObjectNames.isValid(name));
    return found;
  }

  boolean isDeleted(String backup) {
    Optional<byte[]> tombstone =
        store.get(tombstones() + backup, in -> in.readNBytes(Documents.PAGE_START_BYTES));
    tombstone.ifPresent(
        it -> Documents.requireNoWebPage(tombstones() + backup, ByteBuffer.wrap(it)));
    return tombstone.isPresent();
  }

  /** Also for a backup that was deleted so long ago that its tombstone may be in a bundle. */
  boolean wasEverDeleted(String backup) {
    return isDeleted(backup) || new TombstoneBundles(this).contains(backup);
  }

  /** Returns whether the tombstone was written now, and so shows the storage's time. */
  boolean markDeleted(String backup) {
    return putUnlessRetained(tombstones() + backup, ByteBuffer.wrap(Documents.encode(Map.of())));
  }

  Optional<Manifest> find(String backup) {
    require(Manifest.isId(backup), "invalid backup id '%s'", backup);
    if (isDeleted(backup)) {
      return Optional.empty();
    }
    return listing(manifests() + backup).values().stream()
        .findFirst()
        .flatMap(listed -> tryRead(manifests(), listed, Manifest.class))
        .filter(it -> it.id().equals(backup) && it.volume().id().equals(volume.value()));
  }

  /** Returns the new object's name. */
  String write(String folder, String backup, byte[] json) {
    if (json.length > DOCUMENT_BYTES_MAX) {
      throw BackupException.permanent(
          "volume %s holds too much data for a backup: its index exceeds %d bytes",
          volume, DOCUMENT_BYTES_MAX);
    }
    ByteBuffer content =
        ByteBuffer.allocate(json.length + ObjectCipher.OVERHEAD_BYTES).put(json).flip();
    String name = seal(folder, backup, content);
    var _ = putUnlessRetained(folder + name, content);
    return name;
  }

  /**
   * A bucket's retention refuses to overwrite what an earlier attempt has stored. Returns false if
   * the write was refused and the object already has this content.
   */
  boolean putUnlessRetained(String key, ByteBuffer content) {
    try {
      store.put(key, content);
      return true;
    } catch (BackupException refused) {
      if (refused.kind() == BackupException.Kind.PERMANENT
          && store
              .get(
                  key,
                  in -> content.equals(ByteBuffer.wrap(in.readNBytes(content.remaining() + 1))))
              .orElse(false)) {
        return false;
      }
      throw refused;
    }
  }

  /** Turns the content into its stored form in place, and returns its name. */
  String seal(String folder, String backup, ByteBuffer content) {
    cipher.ifPresent(it -> it.encrypt(folder + backup, content));
    return ObjectNames.of(backup, content);
  }

  <T> T read(String folder, String name, Class<T> type) {
    return tryRead(folder, name, type).orElseThrow(() -> missing(folder + name));
  }

  /** What {@link #tryRead(String, String, Map, Class)} needs; empty without a cache. */
  Map<String, ObjectStore.Listed> listingForCache(String folder) {
    return cache.isEnabled() ? listing(folder) : Map.of();
  }

  <T> T read(String folder, String name, Map<String, ObjectStore.Listed> listing, Class<T> type) {
    return tryRead(folder, name, listing, type).orElseThrow(() -> missing(folder + name));
  }

  /** From the cache, if this job's listing shows the object unchanged. */
  <T> Optional<T> tryRead(
      String folder, String name, Map<String, ObjectStore.Listed> listing, Class<T> type) {
    ObjectStore.Listed listed = name == null ? null : listing.get(name);
    return listed == null ? tryRead(folder, name, type) : tryRead(folder, listed, type);
  }

  <T> Optional<T> tryRead(String folder, ObjectStore.Listed listed, Class<T> type) {
    Optional<byte[]> json = suspects.contains(listed.key()) ? Optional.empty() : cache.get(listed);
    if (json.isEmpty()) {
      json = readJson(folder, listed.name());
      json.ifPresent(it -> cache.put(listed, it));
    }
    return json.map(it -> Documents.decode(listed.key(), it, type));
  }

  <T> Optional<T> tryRead(String folder, String name, Class<T> type) {
    return readJson(folder, name).map(it -> Documents.decode(folder + name, it, type));
  }

  private Optional<byte[]> readJson(String folder, String name) {
    return store
        .get(
            key(folder, name),
            in -> in.readNBytes(DOCUMENT_BYTES_MAX + ObjectCipher.OVERHEAD_BYTES))
        .map(stored -> {
          ByteBuffer json = ByteBuffer.wrap(stored);
          unseal(folder, name, json);
          return Arrays.copyOf(stored, json.limit());
        });
  }

  /**
   * Leaves the verified content between the buffer's position and limit, and returns the object's
   * size.
   */
  int download(String folder, String name, ByteBuffer into) {
    int bytes =
        store
            .get(key(folder, name), in -> fill(into, in))
            .orElseThrow(() -> missing(folder + name))
            .remaining();
    unseal(folder, name, into);
    return bytes;
  }

  private static ByteBuffer fill(ByteBuffer into, InputStream in) throws IOException {
    byte[] step = new byte[64 << 10];
    into.clear();
    int length;
    while ((length = in.read(step, 0, Math.min(step.length, into.remaining()))) > 0) {
      into.put(step, 0, length);
    }
    return into.flip();
  }

  private static String key(String folder, String name) {
    if (name == null || !ObjectNames.isValid(name)) {
      throw BackupException.damaged("an index is corrupt: invalid object name in %s", folder);
    }
    return folder + name;
  }

  private void unseal(String folder, String name, ByteBuffer content) {
    if (!ObjectNames.of(ObjectNames.writer(name), content).equals(name)) {
      Documents.requireNoWebPage(folder + name, content);
      suspects.add(folder + name);
      throw BackupException.damaged("object %s is corrupt: checksum mismatch", folder + name);
    }
    if (cipher.isPresent() && !cipher.get().decrypt(folder + ObjectNames.writer(name), content)) {
      suspects.add(folder + name);
      throw BackupException.damaged(
          "object %s fails authentication: it was forged or moved", folder + name);
    }
  }

  private static BackupException missing(String key) {
    return BackupException.damaged("object %s is missing", key);
  }
}
