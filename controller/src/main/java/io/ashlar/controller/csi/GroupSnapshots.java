package io.ashlar.controller.csi;

import io.ashlar.controller.csi.Snapshots.Taken;
import io.ashlar.controller.nodes.Fanout;
import io.ashlar.controller.nodes.NodeAgents;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Snapshots of several volumes of one moment: whatever an application wrote after the answer to
 * another write is in none of them without that other one. For that, no write to any of the volumes
 * is answered from before the first snapshot is taken until after the last one. A volume that is in
 * use nowhere needs no such care, but must not come into use meanwhile.
 *
 * <p>The snapshots are hidden until it is certain that this was so; else they go, and it is tried
 * again.
 */
public final class GroupSnapshots {
  /** What applications feel at worst, if we die in the middle. */
  private static final Duration HOLD_MAX = Duration.ofSeconds(8);

  private static final int TRIES_MAX = 5;

  private final VolumeWork work;
  private final Snapshots snapshots;

  public GroupSnapshots(VolumeWork work) {
    this.work = work;
    this.snapshots = new Snapshots(work);
  }

  /** A volume that is in use, and by whom its snapshot is taken. */
  private record Used(VolumeId volume, CoordinatorRef coordinator, int snapshot) {}

  /**
   * CreateVolumeGroupSnapshot: idempotent by name.
   *
   * @return its snapshots, all of one group
   */
  public List<Taken> create(String name, List<String> volumeIds) {
    Requests.requireName(name);
    if (volumeIds.isEmpty() || new HashSet<>(volumeIds).size() < volumeIds.size()) {
      throw Requests.invalid("source_volume_ids have to be one or more volumes, each once");
    }
    volumeIds.forEach(Requests::requireVolumeId);
    CallDeadline deadline = work.deadline();
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      List<Taken> there = named(name);
      if (!there.isEmpty()) {
        String its = there.getFirst().snapshot().group();
        var _ = show(volumeIds, its);
        return same(name, volumeIds, ofGroup(its));
      }
      List<VolumeRecord> volumes = volumeIds.stream().map(id -> work.require(id).value()).toList();
      volumes.forEach(GroupSnapshots::requireWhole);
      if (tries == 0) {
        SnapshotSync.run(work.cluster().agents(), volumes, deadline);
      }
      String group = "group-%016x".formatted(work.cluster().rng().nextLong());
      if (attempt(name, volumeIds, group, deadline) && show(volumeIds, group)) {
        List<Taken> taken = ofGroup(group);
        if (taken.size() == volumeIds.size()) {
          return taken;
        }
        // One had been hidden for so long that it was cleared away at this very moment.
      }
      volumeIds.forEach(id -> change(id, record -> without(record, group)));
    }
    throw new RefusedException(
        Kind.IN_PROGRESS,
        "the volumes of group snapshot '%s' were not still long enough: repeat the call",
        name);
  }

  /**
   * Whether the group has its name now. Of two calls at the same time the one has it that shows the
   * first volume's snapshot, which is the same volume for both.
   */
  private boolean show(List<String> volumeIds, String group) {
    for (String id : volumeIds.stream().sorted().toList()) {
      change(id, record -> SnapshotChanges.shown(record, group));
      if (ofGroup(group).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /** Its snapshot would lack what its copies have yet to take over. */
  private static void requireWhole(VolumeRecord record) {
    if (record.needsSource()) {
      throw new RefusedException(
          Kind.IN_PROGRESS,
          "copies of volume %s have yet to take over what it was made from: repeat the call",
          record.id());
    }
  }

  /** Names of volumes' snapshots are those of their group with the volume's id behind. */
  private static String nameIn(String name, VolumeId volume) {
    return name + "@" + volume;
  }

  private List<Taken> named(String name) {
    return all()
        .filter(taken -> taken.snapshot().name().equals(nameIn(name, taken.volume().id())))
        .toList();
  }

  private List<Taken> ofGroup(String group) {
    return all().filter(taken -> taken.snapshot().group().equals(group)).toList();
  }

  private Stream<Taken> all() {
    return snapshots.all().filter(taken -> taken.snapshot().isOfGroup());
  }

  private static List<Taken> same(String name, List<String> volumeIds, List<Taken> there) {
    Set<String> its =
        there.stream().map(taken -> taken.volume().id().value()).collect(Collectors.toSet());
    if (!its.equals(new HashSet<>(volumeIds))) {
      throw new RefusedException(
          Kind.CONFLICT, "group snapshot '%s' exists already, of volumes %s", name, its);
    }
    return there;
  }

  private void change(String volumeId, UnaryOperator<VolumeRecord> change) {
    work.update(volumeId, OptionalLong.empty(), change)
        .ifPresent(volume -> work.attention().kick(volume.key()));
  }

  private static VolumeRecord without(VolumeRecord record, String group) {
    return SnapshotChanges.inGroup(record, group)
        .map(snapshot -> SnapshotChanges.deleted(record, snapshot.number()))
        .orElse(record);
  }

  /** Whether all are there, and of one moment. */
  private boolean attempt(
      String name, List<String> volumeIds, String group, CallDeadline deadline) {
    List<Used> used = new ArrayList<>();
    Map<String, Long> unused = new HashMap<>();
    for (String id : volumeIds) {
      change(id, record -> wanted(record, name, group));
      VolumeRecord record = work.require(id).value();
      if (record.membership().attachment().isPresent()) {
        used.add(used(record, group));
      } else {
        unused.put(id, record.membership().generation());
      }
    }
    unused.keySet().forEach(id -> await(id, group, deadline));
    return takeTogether(used)
        && unused.entrySet().stream().allMatch(each -> isStill(each.getKey(), each.getValue()))
        && volumeIds.stream().allMatch(id -> isTaken(id, group));
  }

  private static VolumeRecord wanted(VolumeRecord record, String name, String group) {
    Snapshots.requirePossible(record);
    return SnapshotChanges.wantedInGroup(
        record, nameIn(name, record.id()), group, System.currentTimeMillis());
  }

  private static Used used(VolumeRecord record, String group) {
    Optional<VolumeSnapshot> snapshot = SnapshotChanges.inGroup(record, group);
    return record
        .membership()
        .coordinator()
        .filter(ref -> snapshot.filter(it -> it.coordinator() == ref.instance()).isPresent())
        .map(ref -> new Used(record.id(), ref, snapshot.get().number()))
        .orElseThrow(
            () ->
                new RefusedException(
                    Kind.IN_PROGRESS,
                    "volume %s is published, and its node does not use it yet: repeat the call",
                    record.id()));
  }

  private void await(String volumeId, String group, CallDeadline deadline) {
    var _ =
        work.await(
            work.require(volumeId).key(),
            "snapshot of volume " + volumeId,
            deadline,
            record -> record.filter(now -> isAwaited(now, group)).isEmpty());
  }

  private static boolean isAwaited(VolumeRecord record, String group) {
    return SnapshotChanges.inGroup(record, group)
        .filter(snapshot -> !SnapshotChanges.isTaken(record, snapshot))
        .isPresent();
  }

  /** It may have been withdrawn meanwhile. */
  private boolean isTaken(String volumeId, String group) {
    VolumeRecord record = work.require(volumeId).value();
    return SnapshotChanges.inGroup(record, group)
        .filter(snapshot -> SnapshotChanges.isTaken(record, snapshot))
        .isPresent();
  }

  /** Had it been attached in between, it would have another generation. */
  private boolean isStill(String volumeId, long generation) {
    return work.require(volumeId).value().membership().generation() == generation;
  }

  /** Nobody else may ask these coordinators for these numbers. */
  private boolean takeTogether(List<Used> used) {
    NodeAgents agents = work.cluster().agents();
    long token = work.cluster().rng().nextLong();
    Set<Used> taken = ConcurrentHashMap.newKeySet();
    Set<Used> held = ConcurrentHashMap.newKeySet();
    boolean holds =
        all(used, each -> agents.holdAnswers(each.coordinator, each.volume, token, HOLD_MAX));
    if (holds) {
      var _ =
          all(
              used,
              each -> {
                if (agents.takeSnapshot(each.coordinator, each.volume, each.snapshot)) {
                  taken.add(each);
                }
              });
    }
    var _ =
        all(
            used,
            each -> {
              if (agents.releaseAnswers(each.coordinator, each.volume, token)) {
                held.add(each);
              }
            });
    return taken.size() == used.size() && held.size() == used.size();
  }

  private static boolean all(List<Used> used, Fanout.Call<Used> call) {
    return Fanout.toAll(used, call).values().stream().allMatch(Optional::isEmpty);
  }

  /**
   * GetVolumeGroupSnapshot.
   *
   * @param snapshotIds of its snapshots, as far as the caller knows them
   */
  public List<Taken> require(String group, List<String> snapshotIds) {
    List<Taken> there = ofGroup(group);
    if (there.isEmpty()) {
      throw new RefusedException(Kind.NOT_FOUND, "group snapshot '%s' does not exist", group);
    }
    requireOf(there, group, snapshotIds);
    return there;
  }

  private static void requireOf(List<Taken> there, String group, List<String> snapshotIds) {
    List<String> its = there.stream().map(Taken::id).toList();
    for (String id : snapshotIds) {
      if (!its.contains(id)) {
        throw Requests.invalid("snapshot '%s' is not of group snapshot %s", id, group);
      }
    }
  }

  /**
   * DeleteVolumeGroupSnapshot: with all its snapshots; what is not there is deleted, perhaps by a
   * call before that did not get to the end.
   */
  public void delete(String group, List<String> snapshotIds) {
    List<Taken> there = ofGroup(group);
    if (!there.isEmpty()) {
      requireOf(
          there, group, snapshots.all().map(Taken::id).filter(snapshotIds::contains).toList());
      there.forEach(taken -> snapshots.delete(taken.id()));
    }
  }
}
