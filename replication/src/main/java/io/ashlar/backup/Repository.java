package io.ashlar.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.model.VolumeId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** The backups of any number of volumes and clusters in one object store. */
public final class Repository {
  private static final int FORMAT = 1;
  private static final String MARKER = "ashlar-repository.json";
  private static final int MARKER_BYTES_MAX = 64 << 10;

  private final ObjectStore store;
  private final Set<String> suspects = ConcurrentHashMap.newKeySet();

  record Marker(int format) {}

  private Repository(ObjectStore store) {
    this.store = store;
  }

  /** The marker tells a repository from an unmounted directory or a mistyped prefix. */
  public static Repository open(ObjectStore store) {
    int format =
        marker(store)
            .orElseThrow(
                () ->
                    BackupException.permanent(
                        "there is no backup repository at the target (%s is missing): check its"
                            + " URL, and that a directory is shared by all nodes",
                        MARKER))
            .format();
    if (format != FORMAT) {
      throw BackupException.permanent(
          "the repository has format %d and this release supports format %d: upgrade Ashlar",
          format, FORMAT);
    }
    return new Repository(store);
  }

  public static Repository openOrCreate(ObjectStore store) {
    if (marker(store).isEmpty()) {
      store.put(MARKER, ByteBuffer.wrap(Documents.encode(new Marker(FORMAT))));
    }
    return open(store);
  }

  private static Optional<Marker> marker(ObjectStore store) {
    return store
        .get(MARKER, in -> in.readNBytes(MARKER_BYTES_MAX))
        .map(json -> Documents.decode(MARKER, json, Marker.class));
  }

  /** Visits the volume id and backup id of every manifest, including those being deleted. */
  public void list(BiConsumer<String, String> visitor) {
    store.list(
        VolumeObjects.MANIFESTS,
        object -> {
          String[] path = object.key().split("/");
          if (path.length == 3 && ObjectNames.isValid(path[2])) {
            visitor.accept(path[1], ObjectNames.writer(path[2]));
          }
        });
  }

  /** Empty unless the backup is complete and not deleted. */
  public Optional<Manifest> find(String volume, String backup) {
    return of(volume).find(backup);
  }

  /** Whether the backup has a tombstone. One that has neither that nor a manifest was lost. */
  public boolean isDeleted(String volume, String backup) {
    require(Manifest.isId(backup), "invalid backup id '%s'", backup);
    return of(volume).isDeleted(backup);
  }

  /**
   * The volume's backups that cannot be restored, by id, each with the reason. Downloads only
   * doubtful packs, among them those that an earlier read through this instance found corrupt.
   */
  public Map<String, String> findDamaged(String volume, Meter meter) {
    return new DamageScan(of(volume), meter).run();
  }

  VolumeObjects of(String volume) {
    return new VolumeObjects(store, new VolumeId(volume), suspects);
  }
}
