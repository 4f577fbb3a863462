package io.ashlar.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.model.VolumeId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The backups of any number of volumes and clusters in one object store. */
public final class Repository {
  private static final Logger LOG = LoggerFactory.getLogger(Repository.class);
  private static final int FORMAT = 1;
  private static final int CHECKS_LEVEL = 4;
  private static final String MARKER = "ashlar-repository.json";
  private static final int MARKER_BYTES_MAX = 64 << 10;

  private final ObjectStore store;
  private final Set<String> suspects = ConcurrentHashMap.newKeySet();

  /** By volume, what a writer hands to the scan that follows it. */
  private final Map<String, Written> written = new ConcurrentHashMap<>();

  private final boolean recordsChecks;

  private record Written(String backup, CheckRecord checks) {}

  record Marker(int format) {}

  private Repository(ObjectStore store, boolean recordsChecks) {
    this.store = store;
    this.recordsChecks = recordsChecks;
  }

  /** The same repository, for writers that may store what this feature level allows. */
  public Repository atLevel(int featureLevel) {
    return new Repository(store, featureLevel >= CHECKS_LEVEL);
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
    return new Repository(store, false);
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
    Written last = written.remove(volume);
    CheckRecord checks = last == null ? CheckRecord.empty(of(volume)) : last.checks;
    Map<String, String> damaged = new DamageScan(of(volume), checks, meter).run();
    if (last != null) {
      try {
        checks.save(last.backup);
      } catch (BackupException failed) {
        LOG.warn("event=checks_not_saved volume={} reason=\"{}\"", volume, failed.getMessage());
      }
    }
    return damaged;
  }

  /** What earlier scans found, if that is worth a request for this many sections. */
  CheckRecord checks(VolumeObjects objects, int sections) {
    return usesChecks(sections)
        ? CheckRecord.load(objects, objects.listing(objects.checks()).keySet())
        : CheckRecord.empty(objects);
  }

  /** Lets the next {@link #findDamaged} continue the writer's checks, and store them. */
  void written(Manifest backup, int sections, CheckRecord checks) {
    if (usesChecks(sections)) {
      written.put(backup.volume().id(), new Written(backup.id(), checks));
    }
  }

  private boolean usesChecks(int sections) {
    return recordsChecks && sections >= CheckRecord.SECTIONS_MIN;
  }

  VolumeObjects of(String volume) {
    return new VolumeObjects(store, new VolumeId(volume), suspects);
  }
}
