package io.ashlar.controller.protection.standby.follow;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.cluster.history.Branch;
import io.ashlar.controller.cluster.history.ClaimHistory;
import io.ashlar.controller.cluster.history.Histories;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.repository.Manifests;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeParameter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The volume that has taken over the claim of a standby's source.
 *
 * @param backups those that the standby may apply; none if there is an obstacle
 * @param obstacle why the standby does not follow it
 */
public record Successor(String volume, List<BackupRecord> backups, Optional<String> obstacle) {
  /** From the caches. */
  public static Optional<Successor> of(
      BackupRecords catalog, VolumeRecord standby, Restore.Source source) {
    List<Versioned<BackupRecord>> own = catalog.withTerm(source.volume());
    // The descendants name the claim after the source's own backups have expired.
    List<Versioned<BackupRecord>> others =
        Stream.concat(
                own.stream(),
                catalog.withTerm(VolumeHistory.descendantTerm(source.volume())).stream())
            .map(it -> Histories.claimOf(it.value()))
            .distinct()
            .flatMap(claim -> catalog.withTerm(VolumeHistory.claimTerm(claim)).stream())
            .filter(it ->
                it.value()
                    .manifest()
                    .lineage()
                    .filter(lineage -> lineage.knows(source.volume()))
                    .isPresent())
            .toList();
    if (others.isEmpty()) {
      return Optional.empty();
    }
    ClaimHistory history =
        Histories.ofBackups(Stream.concat(own.stream(), others.stream()).toList());
    return history
        .holderAfter(source.volume())
        .map(holder ->
            of(
                holder,
                source.target(),
                mismatch(holder, history.branch(source.volume()), standby)));
  }

  private static Successor of(Branch holder, String target, Optional<String> mismatch) {
    List<BackupRecord> backups = holder.backups().filter(it -> it.isIn(target)).toList();
    Optional<String> obstacle =
        mismatch
            .or(() ->
                Optional.of("that has no backup in target '%s'".formatted(target))
                    .filter(_ -> backups.isEmpty()))
            .map(why ->
                "its source's claim has moved to another volume, and %s; create a new standby from backup %s"
                    .formatted(why, newest(holder).id()));
    return new Successor(holder.volume(), obstacle.isEmpty() ? backups : List.of(), obstacle);
  }

  private static Manifest newest(Branch branch) {
    return branch.points().getLast().backup().orElseThrow().manifest();
  }

  /** Why the holder's data must not or cannot replace the standby's. */
  private static Optional<String> mismatch(
      Branch holder, Optional<Branch> source, VolumeRecord standby) {
    boolean returns = source.filter(it -> it.lineage().knows(holder.volume())).isPresent();
    if (holder.lineage().predecessor().isEmpty() && !returns) {
      // After an accidental deletion of the claim, the standby may have the last copy of its data.
      return Optional.of("that may have started empty");
    }
    return incompatibility(newest(holder), source.map(Successor::newest), standby);
  }

  /**
   * Why a backup cannot be applied to the volume.
   *
   * @param last describes what the volume holds, if that is another's backup
   */
  public static Optional<String> incompatibility(
      Manifest next, Optional<Manifest> last, VolumeRecord standby) {
    Manifest.Volume former = last.map(Manifest::volume).orElseGet(() -> Manifests.volume(standby));
    if (next.volume().key().isPresent()
        && !next.volume().keyCheck().equals(Manifests.volume(standby).keyCheck())) {
      return Optional.of("that has another data key");
    }
    if (!next.volume().fileSystem().equals(former.fileSystem())
        || !VolumeParameter.SECTOR_SIZE
            .in(next.volume().parameters())
            .equals(VolumeParameter.SECTOR_SIZE.in(former.parameters()))) {
      return Optional.of("that has another volume mode, file system or sector size");
    }
    // A restore clears nothing beyond the size of its backup.
    return Optional.of("that is smaller")
        .filter(_ ->
            next.snapshot().sizeBytes()
                < last.map(it -> it.snapshot().sizeBytes()).orElse(standby.spec().sizeBytes()));
  }
}
