package io.ashlar.controller.protection.repository;

import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.model.VolumeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Records which backups cannot be restored. Only a verification that passes removes the mark. */
public record DamageMarks(BackupRecords catalog, Movers movers, Events events) {

  /** Marks what a backup's job has found, except that backup. */
  public void markOthers(BackupRecord finder, Map<String, String> reasons) {
    Map<String, String> others = new TreeMap<>(reasons);
    others.remove(finder.id());
    mark(finder.target(), others);
  }

  /**
   * Idempotent.
   *
   * @param reasons by backup id
   */
  void mark(String target, Map<String, String> reasons) {
    List<BackupRecord> marked = new ArrayList<>();
    reasons.forEach((id, why) ->
        catalog
            .byId(id)
            .filter(it -> it.value().good() && it.value().target().equals(target))
            .ifPresent(found -> {
              catalog.update(id, now -> now.good() ? now.damagedBy(why) : now);
              var _ = movers.cancel(found.value().attempt()); // a verification
              marked.add(found.value().damagedBy(why));
            }));
    marked.stream()
        .collect(Collectors.groupingBy(BackupRecord::volumeId, TreeMap::new, Collectors.toList()))
        .values()
        .forEach(this::announce);
  }

  /** One event for backups of one volume, since one object can damage hundreds. */
  public void announce(List<BackupRecord> damaged) {
    BackupRecord newest = Collections.max(damaged, Comparator.comparingInt(BackupRecord::snapshot));
    events.volume(
        new VolumeId(newest.volumeId()),
        Events.warning(
            "BackupDamaged",
            "Backup %s%s in target %s cannot be restored: %s",
            newest.manifest().name(),
            damaged.size() == 1 ? "" : " and %d earlier".formatted(damaged.size() - 1),
            newest.target(),
            newest.problem()));
  }
}
