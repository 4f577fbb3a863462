package io.ashlar.controller.protection.restore;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Multimaps;
import io.ashlar.backup.Lineage;
import io.ashlar.backup.Manifest;
import io.ashlar.controller.state.BackupRecord;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** An index of backups by their group, which is the set that was taken at one instant. Pure. */
final class BackupGroups {
  private final ImmutableListMultimap<String, BackupRecord> byGroup;
  private final ImmutableListMultimap<String, BackupRecord> byVolume;
  private final ImmutableListMultimap<String, BackupRecord> bySchedule;

  /**
   * @param all the backups of every claim, because a group is usable only if it is complete
   */
  BackupGroups(List<BackupRecord> all) {
    byGroup = Multimaps.index(all, it -> it.manifest().group());
    byVolume = Multimaps.index(all, BackupRecord::volumeId);
    bySchedule = Multimaps.index(all, it -> it.manifest().schedule());
  }

  /** Includes {@code member}. */
  List<BackupRecord> membersWith(BackupRecord member) {
    return member.manifest().groupSize() == 1
        ? List.of(member)
        : byGroup.get(member.manifest().group());
  }

  /** Whether the backup and all others of its group are good. */
  boolean isUsable(BackupRecord backup) {
    return backup.good()
        && membersWith(backup).stream().filter(BackupRecord::good).count()
            >= backup.manifest().groupSize();
  }

  /**
   * Whether its schedule has since backed up the group without its volume. The other members'
   * backups of its instant then expire, which must not make an older backup the claim's newest.
   */
  boolean hasLeftItsGroup(BackupRecord member, Predicate<BackupRecord> witnesses) {
    Manifest own = member.manifest();
    if (!member.good() || own.groupSize() == 1 || own.schedule().isEmpty()) {
      return false;
    }
    Set<String> groupsWithIt =
        byVolume.get(member.volumeId()).stream()
            .map(it -> it.manifest().group())
            .collect(Collectors.toSet());
    for (BackupRecord other : bySchedule.get(own.schedule())) {
      if (other.createdMillis() > member.createdMillis()
          && !groupsWithIt.contains(other.manifest().group())
          && isOfSameCluster(own, other.manifest())
          && witnesses.test(other)
          && isUsable(other)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isOfSameCluster(Manifest own, Manifest other) {
    return own.lineage().isEmpty()
        || other.lineage().map(Lineage::cluster).equals(own.lineage().map(Lineage::cluster));
  }
}
