package io.ashlar.controller.protection.trash;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.cluster.request.Once;
import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.cluster.tenancy.DataAccess;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.protection.replace.ReplaceService;
import io.ashlar.controller.snapshot.SnapshotService;
import io.ashlar.controller.state.ClaimTemplate;
import io.ashlar.controller.state.Exclusion;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.TrashEntry;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.volume.ClaimName;
import io.ashlar.controller.volume.VolumeService;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;

/** Lists, restores and purges the volumes in the trash. Every change can be repeated. */
public final class TrashService {
  private final Cluster cluster;
  private final VolumeRecords records;
  private final VolumeService volumes;
  private final SnapshotService snapshots;
  private final Optional<ClaimObjects> claims;

  public TrashService(
      Cluster cluster,
      VolumeRecords records,
      VolumeService volumes,
      SnapshotService snapshots,
      Optional<ClaimObjects> claims) {
    this.cluster = cluster;
    this.records = records;
    this.volumes = volumes;
    this.snapshots = snapshots;
    this.claims = claims;
  }

  /** From the cache, oldest first. */
  public List<VolumeRecord> list() {
    return cluster.volumes().cached().withTerm(TrashEntry.TERM).stream()
        .map(Versioned::value)
        .sorted(TrashEntry.OLDEST_FIRST)
        .toList();
  }

  /** By id, name or former claim. A colon may replace the slash, which proxies decode. */
  public VolumeRecord require(String reference) {
    return require(reference, _ -> true);
  }

  /** The same, as if a claim had only these volumes in the trash. */
  public VolumeRecord require(String reference, Predicate<VolumeRecord> among) {
    String claim = reference.replace(':', '/');
    return records
        .findByIdOrName(reference)
        .or(() -> byClaim(claim, among))
        .map(Versioned::value)
        .filter(VolumeRecord::trashed)
        .orElseThrow(() -> notFound(claim));
  }

  private Optional<Versioned<VolumeRecord>> byClaim(String claim, Predicate<VolumeRecord> among) {
    List<VolumeId> matches =
        list().stream()
            .filter(it -> TrashEntry.displayName(it).equals(claim) && among.test(it))
            .map(VolumeRecord::id)
            .toList();
    if (matches.size() > 1) {
      throw RefusedException.ambiguous(
          "the trash holds %d volumes of claim %s: use one of the ids %s, which are listed oldest"
              + " first",
          matches.size(), claim, matches);
    }
    return matches.stream().findFirst().flatMap(cluster::volume);
  }

  /**
   * Takes a volume out of the trash, and creates its claim if it had one.
   *
   * @param as another claim than the former one
   * @return the claim
   */
  public Optional<ClaimTemplate> restore(String volumeId, Optional<String> as) {
    VolumeRecord volume = trashed(volumeId);
    Optional<ClaimTemplate> claim = claimFor(volume, as);
    if (claim.isPresent()) {
      new DataAccess(claims)
          .admitNewClaim(
              claim.get(),
              volume.spec().name(),
              volume.spec().requestedBytes().orElse(volume.spec().sizeBytes()));
      // An interrupted restore stays listed, so that it can be repeated, but must not expire.
      setEntry(volumeId, entry -> Optional.of(entry.withHold()));
      claims.orElseThrow().bind(claim.get(), volume);
    } else if (as.isPresent()) {
      throw Checks.invalid(
          "volume '%s' had no claim: restore it without naming one", volume.spec().name());
    }
    setEntry(volumeId, _ -> Optional.empty());
    return claim;
  }

  /**
   * Begins to put the volume under its claim, which exists with another volume. Returns the
   * displaced volume.
   */
  public VolumeRecord replace(String volumeId, Optional<String> as) {
    return replace(volumeId, as, Once.UNCONDITIONAL);
  }

  /** The same, if {@code once} admits it for the displaced volume. */
  public VolumeRecord replace(String volumeId, Optional<String> as, Once once) {
    return replace(volumeId, as, once, new ReplaceService(cluster, records, claims, List.of()));
  }

  /** The same, as one of several replacements. */
  public VolumeRecord replace(
      String volumeId, Optional<String> as, Once once, ReplaceService replacements) {
    VolumeRecord volume = trashed(volumeId);
    ClaimTemplate claim =
        claimFor(volume, as)
            .orElseThrow(() ->
                Checks.invalid(
                    "volume '%s' had no claim: restore it without replacing one",
                    volume.spec().name()));

    return replacements.begin(
        replacements.volumeOf(new ClaimName(claim.namespace(), claim.name())), volume, claim, once);
  }

  private VolumeRecord trashed(String volumeId) {
    return records
        .find(volumeId)
        .map(Versioned::value)
        .filter(VolumeRecord::trashed)
        .orElseThrow(() -> notFound(volumeId));
  }

  private Optional<ClaimTemplate> claimFor(VolumeRecord volume, Optional<String> as) {
    return volume
        .trash()
        .orElseThrow()
        .claim()
        .filter(_ -> claims.isPresent())
        .map(former ->
            as.map(it -> ClaimName.parse(it, former.namespace()))
                .map(it -> former.named(it.namespace(), it.name()))
                .orElse(former));
  }

  /** What excludes a deletion also keeps a volume in the trash. */
  private static VolumeRecord unreserved(VolumeRecord volume) {
    Exclusion.require(volume, Exclusion.Request.DELETE);
    return volume;
  }

  private void setEntry(String volumeId, Function<TrashEntry, Optional<TrashEntry>> change) {
    boolean kept =
        records
            .update(
                volumeId,
                now -> now.trashed() ? unreserved(now).withTrash(now.trash().flatMap(change)) : now)
            .filter(now -> now.value().trashed() || now.value().visible())
            .isPresent();
    if (!kept) {
      throw new RefusedException(Kind.NOT_FOUND, "volume %s was purged meanwhile", volumeId);
    }
  }

  /**
   * Deletes a volume in the trash for good. Its replicas are removed in the background.
   *
   * @param withSnapshots also delete its snapshots, which otherwise keep the replicas
   */
  public void purge(String volumeId, boolean withSnapshots, Deadline deadline) {
    if (records.findStale(volumeId).filter(it -> it.value().trashed()).isPresent()) {
      volumes.deleteEvenIfStale(volumeId, OptionalLong.empty(), deadline);
      return;
    }
    Optional<VolumeRecord> left =
        records.update(volumeId, it -> TrashEntry.purged(unreserved(it))).map(Versioned::value);
    if (left.filter(VolumeRecord::visible).isPresent()) {
      throw notFound(volumeId);
    }
    if (withSnapshots && left.isPresent()) {
      left.get()
          .snapshots()
          .all()
          .forEach(it -> snapshots.delete(SnapshotIds.of(left.get().id(), it.number())));
    }
  }

  public static RefusedException notFound(String reference) {
    return new RefusedException(Kind.NOT_FOUND, "'%s' is not in the trash", reference);
  }
}
