package io.ashlar.controller.protection.mirror;

import io.ashlar.controller.cluster.history.Forks;
import io.ashlar.controller.cluster.history.Histories;
import io.ashlar.controller.cluster.history.Rival;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.standby.WriterAdmission;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.MirrorRecord;
import io.ashlar.controller.state.backup.MirrorRecord.Group;
import io.ashlar.controller.state.backup.MirrorSpec;
import io.ashlar.controller.state.backup.TargetRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Applies {@link WriterAdmission} to all members of a mirror, and requires that none is missing.
 * Each refusal names the choices, and what they lose.
 */
public record MirrorAdmission(BackupRecords catalog, Histories histories, WriterAdmission writers) {
  private static RefusedException refusal(String format, Object... arguments) {
    return new RefusedException(Kind.WRONG_STATE, format, arguments);
  }

  /** For volumes that keep their data, after a listing. */
  void requireOwnDataIsNewest(MirrorVolumes volumes) {
    String target = volumes.spec().target();
    List<VolumeRecord> own = volumes.own();
    requireNoRival(volumes, own, writers.forks());
    try {
      TargetRecord listed = catalog.target(target).value();
      if (!listed.available()) {
        throw refusal("backup target '%s' is unavailable: %s", target, listed.message());
      }
      writers.requireReadable(
          target, own.stream().flatMap(it -> writers.foreignVolumesAround(it).stream()).toList());
    } catch (RefusedException unknown) {
      throw refusal(
          "%s. With --now, the mirror keeps this cluster's data, even if another has taken over",
          unknown.getMessage());
    }
  }

  /** For a primary, from the caches. */
  void requireNoKnownRival(MirrorVolumes volumes) {
    Forks forks = new Forks(histories);
    String target = volumes.spec().target();
    // First without asking the orchestrator which volumes still have their claims.
    if (volumes.all().stream().anyMatch(it -> !forks.rivalsOfMember(it, target).isEmpty())) {
      requireNoRival(volumes, volumes.writable(), forks);
    }
  }

  private static void requireNoRival(MirrorVolumes volumes, List<VolumeRecord> own, Forks forks) {
    for (VolumeRecord volume : own) {
      List<Rival> rivals = forks.rivalsOfMember(volume, volumes.spec().target());
      if (!rivals.isEmpty()) {
        throw diverged(volumes, volume, rivals.getLast());
      }
    }
  }

  static RefusedException diverged(MirrorVolumes volumes, VolumeRecord volume, Rival rival) {
    return refusal(
        "cluster %s has writes to %s that this cluster lacks. To take them, run 'ashlar mirror"
            + " demote %s --resync' here, which leaves this cluster's own writes in its final"
            + " backups. To give them up, run that command there. If that cluster is gone, 'ashlar"
            + " mirror promote %3$s --now' and 'ashlar volume acknowledge-fork' keep this cluster's"
            + " data",
        rival.cluster(), volumes.memberOf(volume), volumes.mirror());
  }

  /** For a mirror that begins as the primary, beside the backups of another cluster. */
  void requireVolumeForEachMember(MirrorVolumes volumes) {
    MirrorSpec spec = volumes.spec();
    List<VolumeRecord> writable = volumes.writable();
    boolean failedOverBefore = writable.stream().anyMatch(it -> histories.lineageOf(it).promoted());
    if (failedOverBefore || spec.partial()) {
      return;
    }
    SortedSet<String> missing = MirrorSource.of(spec, catalog.backups.list(), histories).members();
    writable.forEach(it -> missing.remove(volumes.memberOf(it)));
    if (!missing.isEmpty()) {
      throw refusal(
          "another cluster's backups have %s, which this cluster lacks. To get that, restore it, or"
              + " make the mirror a standby first. 'ashlar mirror promote %s --partial' goes on"
              + " without it",
          String.join(", ", missing), volumes.mirror());
    }
  }

  /**
   * Refuses if the held instant would be mixed with other data, or lacks a member. The members of
   * the next group are about to join.
   */
  void requireComplete(MirrorRecord mirror, MirrorVolumes volumes, MirrorSource source) {
    List<VolumeRecord> writable = volumes.writable();
    if (!writable.isEmpty()) {
      throw refusal(
          "%s can be written in this cluster: delete or exclude that. To demote it, first make the"
              + " mirror primary",
          volumes.describe(writable));
    }
    if (mirror.held().isEmpty() || mirror.spec().partial()) {
      return;
    }
    Group held = mirror.held().get();
    Set<String> present = new HashSet<>(held.names());
    mirror.next().ifPresent(it -> present.addAll(it.names()));
    List<VolumeRecord> lacking =
        volumes.in(_ -> true).stream()
            .filter(it -> !present.contains(volumes.memberOf(it)))
            .toList();
    if (!lacking.isEmpty()) {
      throw refusal(
          "the backups of %s lack %s. If that was deleted on purpose, delete volume %s here."
              + " 'ashlar mirror promote %s --partial' fails over without it",
          held.at(), volumes.describe(lacking), lacking.getFirst().spec().name(), volumes.mirror());
    }
    SortedSet<String> missing = source.membersAt(held);
    missing.removeAll(present);
    if (!missing.isEmpty()) {
      throw refusal(
          "the backups of %s lack %s, which the primary's mirror has: make its schedule select"
              + " that. 'ashlar mirror promote %s --partial' fails over without it",
          held.at(), String.join(", ", missing), volumes.mirror());
    }
  }

  /**
   * Refuses unless the held instant is the target's newest. Returns what the user should know of
   * newer data that cannot be used.
   */
  String requireNewest(MirrorRecord mirror, MirrorSource source) {
    MirrorSpec spec = mirror.spec();
    writers.requireReadable(spec.target(), source.volumes());
    SortedMap<String, BackupRecord> newest;
    try {
      newest = source.newest();
    } catch (RefusedException refused) {
      throw refusal("%s", refused.getMessage()); // a lost source has no next run to wait for
    }
    if (!isHeld(mirror, newest.values())) {
      throw new RefusedException(Kind.IN_PROGRESS, "the standbys are applying the newest backups");
    }
    List<BackupRecord> newer = new ArrayList<>();
    newest.forEach((member, backup) -> newer.addAll(source.newerThan(member, backup)));
    for (BackupRecord backup : newer) {
      if (backup.damaged()) {
        throw refusal("the newer backup '%s' is damaged", backup.manifest().name());
      }
    }
    boolean isDemoted = newer.isEmpty() && newest.values().stream().allMatch(BackupRecord::isFinal);
    if (spec.switchesOver() && !isDemoted) {
      throw refusal(
          "the source is not demoted, so writes would be lost: run 'ashlar mirror demote' in its"
              + " cluster");
    }
    for (BackupRecord backup : newer) {
      if (source.isUsable(backup)) {
        SortedSet<String> lacking = new TreeSet<>(newest.keySet());
        lacking.removeAll(source.group(backup.manifest().group()).keySet());
        throw refusal(
            "backup '%s' is newer, but its group lacks %s. To take it without that, exclude that"
                + " from the mirror",
            backup.manifest().name(), String.join(", ", lacking));
      }
    }
    return remark(spec, newer);
  }

  private static boolean isHeld(MirrorRecord mirror, Collection<BackupRecord> backups) {
    if (mirror.held().isEmpty()) {
      return false;
    }
    List<String> held =
        mirror.held().get().members().stream().map(it -> it.backup().backup()).toList();
    return held.equals(backups.stream().map(BackupRecord::id).toList());
  }

  private String remark(MirrorSpec spec, List<BackupRecord> unfinishedGroups) {
    String warning = catalog.target(spec.target()).value().message();
    if (!warning.isEmpty()) {
      return "the target may have newer data: " + warning;
    }
    return unfinishedGroups.isEmpty()
        ? ""
        : "backup '%s' is newer, but not part of a complete group"
            .formatted(unfinishedGroups.getFirst().manifest().name());
  }
}
