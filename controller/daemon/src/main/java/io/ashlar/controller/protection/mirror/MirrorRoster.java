package io.ashlar.controller.protection.mirror;

import io.ashlar.backup.Lineage;
import io.ashlar.backup.Manifest;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.backup.MirrorSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Which members the source of a mirror has. Its primary declares them in each manifest. If it is
 * older than 0.6.0, or has no mirror, they are inferred from the runs of its schedules. Pure.
 */
final class MirrorRoster {
  /** After so many missed runs, a schedule no longer counts as backing a member up. */
  private static final int INTERVALS_ALLOWED = 3;

  private final MirrorSpec spec;
  private final Map<String, List<BackupRecord>> backups;
  private final Optional<BackupRecord> lastRun;

  /** Empty unless it is as recent as the last run. */
  private final Optional<BackupRecord> lastDeclaration;

  /**
   * @param backups by member, newest first
   * @param complete whether a backup's group can be an instant
   */
  MirrorRoster(
      MirrorSpec spec, Map<String, List<BackupRecord>> backups, Predicate<BackupRecord> complete) {
    this.spec = spec;
    this.backups = backups;
    lastRun = newest(it -> isOfRun(it) && complete.test(it));
    lastDeclaration =
        newest(it -> complete.test(it) && (isOfRun(it) || declares(it)))
            .filter(MirrorRoster::declares);
  }

  private Optional<BackupRecord> newest(Predicate<BackupRecord> wanted) {
    return backups.values().stream()
        .flatMap(own -> own.stream().filter(wanted).limit(1))
        .max(Comparator.comparingLong(BackupRecord::createdMillis));
  }

  private static boolean declares(BackupRecord backup) {
    return !backup.manifest().members().isEmpty();
  }

  /** A manual backup says nothing about the members that it lacks. */
  static boolean isOfRun(BackupRecord backup) {
    return backup.isFinal() || !backup.manifest().schedule().isEmpty();
  }

  static String clusterOf(BackupRecord backup) {
    return backup.manifest().lineage().map(Lineage::cluster).orElse("");
  }

  /** None without a declaration. */
  SortedSet<String> declared() {
    return lastDeclaration.isPresent() ? declaredBy(lastDeclaration.get()) : new TreeSet<>();
  }

  SortedSet<String> declaredBy(BackupRecord backup) {
    SortedSet<String> members = new TreeSet<>();
    for (String name : backup.manifest().members()) {
      members.addAll(spec.memberOfDeclared(name).stream().toList());
    }
    return members;
  }

  /** Whether the source has gone on without a member, as after the deletion of its claim. */
  boolean hasLeft(String member) {
    if (lastDeclaration.isPresent()) {
      BackupRecord last = lastDeclaration.get();
      if (last.manifest().members().contains(spec.declaredName(member))) {
        return false;
      }
      // Otherwise only this cluster's mirror selects it, and the declaration says nothing.
      if (wasDeclared(member)) {
        return !hasBackupSince(member, last);
      }
    }
    return lastRun.isPresent() && seemsToHaveLeft(member, lastRun.get());
  }

  private boolean wasDeclared(String member) {
    return backups.get(member).stream()
        .anyMatch(it -> it.manifest().members().contains(spec.declaredName(member)));
  }

  private boolean hasBackupSince(String member, BackupRecord other) {
    return backups.get(member).stream()
        .anyMatch(it ->
            it.manifest().group().equals(other.manifest().group())
                || it.createdMillis() >= other.createdMillis());
  }

  private boolean seemsToHaveLeft(String member, BackupRecord run) {
    if (hasBackupSince(member, run) || wasDemotedBeforeNewcomer(member, run)) {
      return false;
    }
    Optional<Manifest> scheduled =
        backups.get(member).stream()
            .map(BackupRecord::manifest)
            .filter(it -> !it.schedule().isEmpty())
            .findFirst();
    if (run.isFinal() || scheduled.isEmpty()) {
      return true;
    }
    Manifest own = scheduled.get();
    boolean groupWentOn =
        own.schedule().equals(run.manifest().schedule())
            && own.groupSize() + run.manifest().groupSize() > 2;
    boolean scheduleStopped =
        own.intervalSeconds().isPresent()
            && run.createdMillis() - own.snapshot().createdMillis()
                > INTERVALS_ALLOWED * 1000 * own.intervalSeconds().get();
    return groupWentOn || scheduleStopped;
  }

  /** A volume that is created during a demotion gets backups of its own. */
  private boolean wasDemotedBeforeNewcomer(String member, BackupRecord run) {
    List<BackupRecord> own = backups.get(member);
    if (own.isEmpty()
        || !own.getFirst().isFinal()
        || !clusterOf(own.getFirst()).equals(clusterOf(run))
        || run.manifest().lineage().filter(Lineage::promoted).isPresent()) {
      return false;
    }
    return backups.values().stream()
        .flatMap(List::stream)
        .filter(it -> it.volumeId().equals(run.volumeId()))
        .allMatch(it -> it.createdMillis() > own.getFirst().createdMillis());
  }
}
