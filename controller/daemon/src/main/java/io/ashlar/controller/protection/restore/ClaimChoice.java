package io.ashlar.controller.protection.restore;

import io.ashlar.controller.cluster.history.Branch;
import io.ashlar.controller.cluster.history.ClaimHistory;
import io.ashlar.controller.cluster.history.EmptyStarts;
import io.ashlar.controller.cluster.history.RestorePoint;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.volume.ClaimName;
import io.ashlar.model.VolumeParameter;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the point that a new claim comes back from. Pure.
 *
 * @param groups the backups in all targets, of any claim
 * @param restored ids of the backups from which existing volumes of the same claim were restored
 * @param targets the names of the repository that the claim restores from
 * @param pending whether the claim exists, so that the user chooses by labelling it
 */
record ClaimChoice(
    ClaimName claim,
    ClaimHistory history,
    BackupGroups groups,
    Set<String> restored,
    Set<String> targets,
    boolean pending) {
  private static final int OPTIONS_SHOWN = 4;
  private static final Predicate<RestorePoint> LASTING = it -> !it.isTemporary();

  /**
   * Empty only if the claim has no data anywhere.
   *
   * @throws RefusedException if the user has to choose or to wait
   */
  Optional<RestorePoint> newest() {
    List<Branch> heads = history.heads();
    if (history.isForked()) {
      throw undecided("its history has forked");
    }
    Optional<Branch> promoted = heads.stream().findFirst().flatMap(history::promotedFrom);
    if (promoted.isPresent()) {
      throw undecided(
          "its history has forked: its standby was promoted in cluster %s"
              .formatted(promoted.get().lineage().cluster()));
    }
    if (heads.isEmpty()) {
      return Optional.empty();
    }
    requireNothingPassedOver(heads.getFirst());
    return Optional.of(newestOf(heads.getFirst()));
  }

  /** A volume that a tool created in place of a deleted one is the newest, and may be empty. */
  void requireNothingPassedOver(Branch latest) {
    List<Branch> passedOver = new EmptyStarts(history).passedOverBy(latest);
    if (!passedOver.isEmpty()) {
      throw undecided(
          "its volume %s began without the data of %s"
              .formatted(
                  latest.volume(),
                  passedOver.stream()
                      .limit(OPTIONS_SHOWN)
                      .map(it -> it.points().getLast().describe())
                      .collect(Collectors.joining(", and of "))));
    }
  }

  /** The same, if it needs no backup from outside the claim's target. */
  Optional<RestorePoint> newestInTarget() {
    Optional<RestorePoint> newest = newest();
    Optional<BackupRecord> elsewhere =
        newest.flatMap(RestorePoint::backup).filter(it -> !isInTarget(it));
    if (elsewhere.isPresent()) {
      throw undecided(
          "its newest backup is in another target, '%s'".formatted(elsewhere.get().target()),
          this::isInTarget);
    }
    return newest;
  }

  private boolean isInTarget(BackupRecord backup) {
    return targets.stream().anyMatch(backup::isIn);
  }

  /** The other targets may be lost, so this is always among the choices. Prefers this cluster's. */
  private Optional<RestorePoint> fallbackInTarget(List<Branch> branches) {
    return Stream.concat(branches.stream().filter(history::isOwn), branches.stream())
        .flatMap(branch ->
            branch
                .newest(point ->
                    point.backup().filter(it -> it.good() && isInTarget(it)).isPresent()
                        && !branch.isDiscarded(point))
                .stream())
        .findFirst();
  }

  /**
   * @param id of a backup, or of the volume or cluster whose newest data is wanted
   */
  RestorePoint chosen(String id) {
    ClaimHistory ofCluster =
        new ClaimHistory(
            id,
            history.branches().stream().filter(it -> it.lineage().cluster().equals(id)).toList());
    if (ofCluster.heads().size() == 1) {
      requireNothingPassedOver(ofCluster.heads().getFirst());
      return newestOf(ofCluster.heads().getFirst());
    }
    return history
        .branch(id)
        .flatMap(this::readable)
        .or(() ->
            history.branches().stream()
                .flatMap(
                    it -> it.newest(point -> point.id().equals(id) && point.isReadable()).stream())
                .findFirst())
        .orElseThrow(() ->
            undecided(
                "restore-point %s names none of its restore points, or several".formatted(id)));
  }

  private Optional<RestorePoint> readable(Branch branch) {
    Predicate<RestorePoint> wanted =
        LASTING.and(it -> it.isReadable() && it.volume().equals(branch.volume()));
    return history.at(branch, ClaimHistory.NOW, wanted).or(() -> branch.newest(wanted));
  }

  private RestorePoint newestOf(Branch head) {
    Optional<BackupRecord> running =
        head.newest(LASTING).flatMap(RestorePoint::backup).filter(BackupRecord::unfinished);
    if (running.isPresent()) {
      throw new RefusedException(
          RefusedException.Kind.IN_PROGRESS,
          "backup %s of this claim is still running",
          running.get().id());
    }
    RestorePoint point =
        history
            .at(
                head,
                ClaimHistory.NOW,
                LASTING.and(it ->
                    it.volume().equals(head.volume())
                        && it.backup()
                            .map(backup ->
                                groups.isUsable(backup)
                                    || groups.hasLeftItsGroup(backup, _ -> true))
                            .orElse(true)))
            .orElseThrow(() ->
                undecided(
                    head.newest(LASTING)
                        .flatMap(RestorePoint::backup)
                        .filter(BackupRecord::damaged)
                        .map(ClaimChoice::describeDamage)
                        .orElse(
                            "the backups of its last volume are damaged, belong to an"
                                + " incomplete group, or hold data that a rewind discarded")));
    Optional<BackupRecord> lastBackup =
        head.newest(it -> it.backup().isPresent()).flatMap(RestorePoint::backup);
    if (point.kind() == RestorePoint.Kind.VOLUME) {
      throw undecided("its last volume still exists");
    }
    if (point.kind() == RestorePoint.Kind.SNAPSHOT
        && lastBackup.filter(it -> it.manifest().groupSize() > 1).isPresent()) {
      throw undecided("a snapshot has newer data than the last backup of its group");
    }
    // A namespace's plan shows its choice first, and takes the whole group from one instant.
    Optional<BackupRecord> damaged = damagedAfter(point).filter(_ -> pending);
    if (damaged.isPresent()) {
      throw undecided(describeDamage(damaged.get()), groups::isUsable);
    }
    if (pending && readable(head).filter(it -> it.number() > point.number()).isPresent()) {
      throw undecided("its newest backup belongs to an incomplete group", groups::isUsable);
    }
    return point
        .backup()
        .flatMap(it -> atRestoredInstant(head, it))
        .map(RestorePoint::of)
        .orElse(point);
  }

  /** The backup that would be chosen in place of this point if it were intact. */
  Optional<BackupRecord> damagedAfter(RestorePoint point) {
    return history
        .branch(point.volume())
        .flatMap(it ->
            history.at(
                it, ClaimHistory.NOW, LASTING.and(each -> each.volume().equals(point.volume()))))
        .filter(it -> it.number() > point.number())
        .flatMap(RestorePoint::backup)
        .filter(BackupRecord::damaged);
  }

  private static String describeDamage(BackupRecord backup) {
    return "its newest backup, %s, is damaged in target '%s'%s"
        .formatted(
            backup.id(),
            backup.target(),
            backup.copies().stream()
                .findFirst()
                .map(it ->
                    " (the label %s=%s tries its copy)"
                        .formatted(VolumeParameter.RESTORE_FROM.key(), it))
                .orElse(""));
  }

  /** A refusal that lists the choices. */
  RefusedException undecided(String why) {
    return undecided(why, _ -> false);
  }

  /** Also offers the newest backup that meets a condition. */
  private RefusedException undecided(String why, Predicate<BackupRecord> alternative) {
    if (!pending) {
      return new RefusedException(RefusedException.Kind.WRONG_STATE, "%s", why);
    }
    List<Branch> branches =
        Stream.concat(history.heads().stream(), history.branches().reversed().stream()).toList();
    List<RestorePoint> options =
        Stream.concat(
                history.heads().stream().map(this::readable),
                branches.stream()
                    .flatMap(it ->
                        Stream.of(
                            readable(it),
                            it.newest(point ->
                                point
                                        .backup()
                                        .filter(alternative.and(BackupRecord::good))
                                        .isPresent()
                                    && !it.isDiscarded(point)),
                            it.newest(
                                point -> point.backup().filter(BackupRecord::good).isPresent()))))
            .flatMap(Optional::stream)
            .distinct()
            .limit(OPTIONS_SHOWN)
            .toList();
    return new RefusedException(
        RefusedException.Kind.WRONG_STATE,
        "claim %s is not restored, because %s. Choose with 'kubectl -n %s label --overwrite pvc %s"
            + " LABEL': %s%s=none to start empty. 'ashlar volume history %s' lists all points",
        claim,
        why,
        claim.namespace(),
        claim.name(),
        Stream.concat(options.stream(), fallbackInTarget(branches).stream())
            .distinct()
            .map(this::option)
            .collect(Collectors.joining()),
        VolumeParameter.RESTORE_FROM.key(),
        claim);
  }

  private String option(RestorePoint point) {
    Branch branch = history.branch(point.volume()).orElseThrow();
    String cluster = branch.lineage().cluster();
    return "%s=%s for the %s%s in %s; "
        .formatted(
            VolumeParameter.RESTORE_POINT.key(),
            point.backup().isPresent() ? point.id() : point.volume(),
            point.kind().name().toLowerCase(Locale.ROOT),
            point.kind() == RestorePoint.Kind.VOLUME
                ? ""
                : " of " + Instant.ofEpochSecond(point.millis() / 1000),
            history.isOwn(branch)
                ? "this cluster"
                : cluster.isEmpty() ? "an unknown cluster" : "cluster " + cluster);
  }

  /**
   * Another member of the group may have come back before the newest backup appeared. That binds
   * this claim only while the newest still has the member's old volume: once the restored one is
   * backed up in its place, the group has moved on.
   */
  private Optional<BackupRecord> atRestoredInstant(Branch head, BackupRecord newest) {
    Set<String> others =
        groups.membersWith(newest).stream()
            .map(BackupRecord::volumeId)
            .filter(it -> !it.equals(newest.volumeId()))
            .collect(Collectors.toSet());
    Optional<BackupRecord> bound =
        head.newest(point ->
                point.backup().stream()
                    .flatMap(it -> groups.membersWith(it).stream())
                    .anyMatch(it -> others.contains(it.volumeId()) && restored.contains(it.id())))
            .flatMap(RestorePoint::backup);
    if (bound.filter(it -> !it.good()).isPresent()) {
      throw undecided(
          "another claim of the group was restored at the instant of backup %s, which is damaged"
              .formatted(bound.get().id()));
    }
    return bound;
  }
}
