package io.ashlar.controller.sim;

import com.google.common.collect.Sets;
import io.ashlar.controller.state.Exclusion;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.Rewind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An operation ends with the new data usable, or with the old data and the workload back. What pods
 * read is compared with the outcomes that the records report.
 */
final class OperationChecks {
  private static final Duration DETECTION_TIME = Duration.ofSeconds(60);

  /** Each operation deletes a pod up to three times, and again after a change of leader. */
  private static final int POD_DELETIONS_MAX = 30;

  private final ModelSite site;
  private final World world;
  private final VolumeId deleted;
  private final long restoredToken;

  /** The tokens that a pod may read. */
  private final Map<VolumeId, Set<Long>> allowed = new HashMap<>();

  private final Map<VolumeId, Rewind> rewinds = new HashMap<>();
  private final Map<VolumeId, Long> availableNanos = new HashMap<>();
  private final Set<VolumeId> mustReverse = new HashSet<>();
  private final Set<VolumeId> everBound = new HashSet<>();

  /** A restored store may have forgotten a demotion, or that a rollback had ended. */
  private boolean restored;

  /**
   * @param deleted the volume in the trash, whose data the backup has too
   */
  OperationChecks(ModelSite site, VolumeId deleted) {
    this.site = site;
    this.world = site.world;
    this.deleted = deleted;
    this.restoredToken = site.content(deleted).token();
    everBound.addAll(site.workloads.bound.values());
    everBound.forEach(it -> allowed.put(it, Sets.newHashSet(site.content(it).token())));
  }

  void check() {
    restored |= site.workloads.recovering;
    for (VolumeRecord volume : world.records()) {
      if (Application.owns(volume)) {
        Set<Long> tokens =
            allowed.computeIfAbsent(volume.id(), _ -> Sets.newHashSet(restoredToken));
        if (!site.workloads.recovering) {
          follow(volume, tokens);
          checkRead(volume.id(), tokens);
        }
        checkSwitch(volume);
        checkSwitchover(volume);
      }
    }
    Violation.require(
        site.workloads.pods.stream().allMatch(it -> it.deletions < POD_DELETIONS_MAX),
        "an operation deletes a pod again and again");
  }

  private void follow(VolumeRecord volume, Set<Long> tokens) {
    ModelContent content = site.content(volume.id());
    if (volume.membership().rollback() != 0 && Rewind.unfinished(volume).isEmpty()) {
      tokens.add(content.tokenOf(volume.membership().rollback()));
    }
    volume
        .rewind()
        .ifPresent(now -> {
          Rewind before = rewinds.put(volume.id(), now);
          long target = content.tokenOf(now.snapshot());
          if (before != null
              && before.requestedMillis() != now.requestedMillis()
              && before.phase() == Rewind.Phase.STARTING) {
            tokens.add(content.tokenOf(before.snapshot()));
          }
          if (now.phase() == Rewind.Phase.ENDED && !now.equals(before)) {
            if (now.failure().isEmpty()) {
              tokens.add(target);
              tokens.removeIf(it -> it != target && volume.membership().rollback() == 0);
            } else if (isForced(now)) {
              tokens.add(target);
              Violation.require(
                  now.unsaved().isPresent() || restored || !mustReverse.contains(volume.id()),
                  "a rewind with safety snapshots can only be cancelled by force");
            }
          }
        });
    if (storeResponds()
        && Rewind.unfinished(volume).isPresent()
        && Rewind.members(volume, site::find).stream()
            .allMatch(it -> Rewind.safetySnapshotOf(it).isPresent())) {
      mustReverse.add(volume.id());
    }
  }

  private static boolean isForced(Rewind rewind) {
    return rewind.failure().contains("by force");
  }

  private boolean storeResponds() {
    return world.controllers.running().stream()
        .anyMatch(it -> !world.store.down && world.store.failureRate == 0);
  }

  private void checkRead(VolumeId volume, Set<Long> tokens) {
    if (site.workloads.pods.stream().anyMatch(it -> it.uses(volume))) {
      Violation.require(
          tokens.contains(site.content(volume).token()),
          "a pod reads token %d of %s, not one of %s: %s",
          site.content(volume).token(),
          volume,
          tokens,
          rewinds.get(volume));
      tokens.clear();
      tokens.add(site.writeMounted(volume));
    }
  }

  private void checkSwitch(VolumeRecord volume) {
    VolumeId id = volume.id();
    if (world.truth(id).good().anyMatch(it -> it.node.up) || !storeResponds()) {
      availableNanos.put(id, world.loop.now());
    }
    if (site.workloads.bound.containsValue(id) && everBound.add(id)) {
      Violation.require(
          world.loop.since(availableNanos.get(id)).compareTo(DETECTION_TIME) < 0,
          "a claim gets a volume that has been unusable for a minute: %s",
          world.truth(id));
    }
  }

  /** Only a switchover promotes the standby of a claim's volume. */
  private void checkSwitchover(VolumeRecord volume) {
    volume
        .spec()
        .restore()
        .filter(it -> it.phase() == Restore.Phase.DONE && !restored)
        .flatMap(it ->
            everBound.stream()
                .filter(source -> source.value().equals(it.source().volume()))
                .findAny())
        .filter(it -> !it.equals(deleted) && !it.equals(volume.id()))
        .flatMap(site::find)
        .filter(VolumeRecord::visible)
        .ifPresent(source -> {
          world.counters.putIfAbsent("switchovers", 1L);
          Violation.require(
              RestoreChanges.unfinished(source).isPresent()
                  && site.content(source.id()).token() == site.content(volume.id()).token(),
              "a switchover leaves two writers, or loses a write: %s",
              source);
        });
  }

  /** After the administrator's repairs. */
  void checkEnded() {
    Violation.require(
        site.workloads.pods.stream().allMatch(it -> it.running),
        "a workload does not return: %s",
        site.workloads.bound.values().stream().map(it -> site.record(it).membership()).toList());
    for (VolumeRecord volume : world.records()) {
      Violation.require(
          !volume.visible() || Exclusion.stagesOf(volume).isEmpty(),
          "an operation does not end: %s of %s",
          Exclusion.stagesOf(volume),
          volume);
      List<Rewind> group =
          Rewind.members(volume, site::find).stream().flatMap(it -> it.rewind().stream()).toList();
      Violation.require(
          group.stream().anyMatch(OperationChecks::isForced)
              || group.stream().map(it -> it.failure().isEmpty()).distinct().count() <= 1,
          "only a part of a group is rewound: %s",
          group);
    }
    for (VolumeId volume : everBound) {
      Violation.require(
          !world.truth(volume).wanted
              || site.find(volume)
                  .filter(
                      it -> site.workloads.bound.containsValue(volume) ? it.visible() : it.exists())
                  .isPresent(),
          "volume %s is not kept",
          volume);
    }
  }
}
