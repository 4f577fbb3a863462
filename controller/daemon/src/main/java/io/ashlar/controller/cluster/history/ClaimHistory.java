package io.ashlar.controller.cluster.history;

import io.ashlar.backup.Lineage;
import io.ashlar.backup.history.VolumeLine;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.VolumeHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The volumes that have held a claim's data, in any cluster, with their restore points. Pure.
 *
 * @param cluster the id of this one
 */
public record ClaimHistory(String cluster, List<Branch> branches) {
  /** As a time. */
  public static final long NOW = Long.MAX_VALUE;

  public Optional<Branch> branch(String volume) {
    return branches.stream().filter(it -> it.volume().equals(volume)).findFirst();
  }

  public boolean isOwn(Branch branch) {
    return branch.lineage().cluster().equals(cluster);
  }

  /** Without the volumes and backups of other namespaces, which a tenant must not learn of. */
  public ClaimHistory within(String namespace) {
    return new ClaimHistory(
        cluster,
        branches.stream()
            .filter(it ->
                it.record()
                    .flatMap(volume -> volume.spec().claim())
                    .map(claim -> claim.namespace().equals(namespace))
                    .orElse(true))
            .map(it ->
                new Branch(
                    it.volume(),
                    it.lineage(),
                    it.record(),
                    it.points().stream()
                        .filter(point ->
                            point
                                .backup()
                                .map(backup ->
                                    backup.manifest().volume().namespace().equals(namespace))
                                .orElse(true))
                        .toList()))
            .filter(it -> it.record().isPresent() || it.hasData())
            .toList());
  }

  /** With only these points, and without the volumes that are left with none. */
  public ClaimHistory only(Predicate<RestorePoint> visible, Optional<String> keptVolume) {
    List<Branch> left = new ArrayList<>();
    for (Branch branch : branches) {
      List<RestorePoint> points = branch.points().stream().filter(visible).toList();
      if (keptVolume.equals(Optional.of(branch.volume()))) {
        left.add(branch);
      } else if (!points.isEmpty()) {
        left.add(new Branch(branch.volume(), branch.lineage(), branch.record(), points));
      }
    }
    return new ClaimHistory(cluster, left);
  }

  /** The branches whose data no other replaces, this cluster's first. Several are a fork. */
  public List<Branch> heads() {
    List<Branch> all =
        branches.stream()
            .filter(Branch::hasData)
            .sorted(Comparator.comparing(it -> !isOwn(it)))
            .toList();
    return VolumeLine.heads(all, this::isOwn);
  }

  /** Whether a user has to say which data the claim continues with. */
  public boolean isForked() {
    List<Branch> heads = heads();
    return heads.size() > 1
        || heads.stream().anyMatch(it -> !isOwn(it) && it.lineage().forkedFrom().equals(cluster));
  }

  /** A volume in another cluster that continues the head's data, and has no backup yet. */
  public Optional<Branch> promotedFrom(Branch head) {
    Divergence divergence = new Divergence(this, head);
    return branches.stream()
        .filter(it -> it.isOnlyNoted() && !head.covers(it) && divergence.sharesRole(it))
        .findFirst();
  }

  /**
   * The newest intact backup from which the claim's data descends. The claim's volume in this
   * cluster decides at a fork; without one, a fork has no such backup.
   */
  public Optional<BackupRecord> newestBackup() {
    return branches.reversed().stream()
        .filter(it -> it.newest(point -> point.kind() == RestorePoint.Kind.VOLUME).isPresent())
        .findFirst()
        .or(() -> heads().stream().findFirst().filter(_ -> !isForked()))
        .flatMap(head -> at(head, NOW, it -> it.backup().filter(BackupRecord::good).isPresent()))
        .flatMap(RestorePoint::backup);
  }

  /** The volumes that have held the claim in this cluster after this one, newest first. */
  public List<Branch> successorsOf(String volume) {
    long sequence = branch(volume).map(it -> it.lineage().sequence()).orElse(Long.MAX_VALUE);
    return branches.reversed().stream()
        .filter(it -> isOwn(it) && it.lineage().sequence() > sequence)
        .toList();
  }

  /**
   * The latest volume that has taken over the claim of this one within its cluster, with the
   * backups that it has had since. A rehearsal in another cluster never counts.
   */
  public Optional<Branch> holderAfter(String volume) {
    Optional<Lineage> former = branch(volume).map(Branch::lineage);
    Predicate<RestorePoint> sinceTakeover =
        point ->
            point
                .backup()
                .filter(it -> it.phase() == BackupRecord.Phase.READY)
                .flatMap(it -> it.manifest().lineage())
                .filter(it -> it.tookClaimOf(volume, former))
                .isPresent();
    return branches.reversed().stream()
        .map(it ->
            new Branch(
                it.volume(),
                it.lineage(),
                it.record(),
                it.points().stream().filter(sinceTakeover).toList()))
        .filter(Branch::hasData)
        .findFirst();
  }

  /**
   * The claim's data at a time: the newest wanted point from which its content then descended.
   *
   * @param head the branch that holds the claim now
   */
  public Optional<RestorePoint> at(Branch head, long millis, Predicate<RestorePoint> wanted) {
    Lineage lineage = head.lineage();
    Optional<Branch.State> own = head.at(millis, wanted);
    if (own.filter(it -> it.sinceMillis() >= lineage.sinceMillis()).isPresent()) {
      return own.map(Branch.State::point);
    }
    if (millis >= lineage.sinceMillis()
        && lineage.forkPoint() > 0
        && (own.isEmpty() || lineage.promoted())) {
      return branch(lineage.predecessor())
          .flatMap(it -> it.upTo(lineage.forkPoint(), wanted))
          .or(() -> own.map(Branch.State::point));
    }
    // Under its former claim, the volume may have been a migration's incomplete copy.
    int foreignUpTo =
        head.record()
            .flatMap(it -> VolumeHistory.of(it).formerClaim())
            .map(VolumeHistory.FormerClaim::lastSnapshot)
            .orElse(0);
    Stream<Branch.State> earlier =
        branches.stream()
            .filter(it -> lineage.knows(it.volume()))
            .filter(it ->
                it.lineage().cluster().equals(lineage.cluster())
                    || it.volume().equals(lineage.predecessor()))
            .flatMap(it -> it.at(Math.min(millis, lineage.sinceMillis()), wanted).stream());
    return Stream.concat(own.filter(it -> it.point().number() > foreignUpTo).stream(), earlier)
        .max(Comparator.comparingLong(Branch.State::sinceMillis))
        .or(() -> own)
        .map(Branch.State::point);
  }

  /** The lineage of a volume that replaces these branches, as far as they are known now. */
  public Lineage superseding(Lineage lineage, List<Branch> replaced) {
    Lineage next = lineage;
    for (Branch it : replaced) {
      next =
          next.superseding(
              it.volume(), it.lineage().sequence(), isOwn(it) ? Lineage.EVERYTHING : it.tip());
    }
    return next;
  }

  /** The same lineage, for a volume that begins with a snapshot of a branch. */
  public Lineage continuing(Lineage lineage, Branch source, int snapshot, boolean asStandby) {
    return lineage.from(
        source.volume(),
        snapshot == Lineage.EVERYTHING ? 0 : snapshot,
        asStandby,
        isOwn(source)
            ? source.lineage().forkedFrom()
            : source.isHandedOver() ? "" : source.lineage().cluster());
  }
}
