package io.ashlar.controller.csi;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.store.Records.Versioned;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What users do with snapshots. One that is still being taken is shown to nobody but who creates
 * it: until the record names it, it may get another number, and so another id.
 */
public final class Snapshots {
  /** Of one volume: all of them are in its record, and in what its copies are told. */
  private static final int OF_VOLUME_MAX = 1000;

  /** Of those with one name. */
  private static final int NAMED_SHOWN = 3;

  private final VolumeWork work;

  public Snapshots(VolumeWork work) {
    this.work = work;
  }

  /** A snapshot that is there, and its volume, which users may have deleted. */
  public record Taken(VolumeRecord volume, VolumeSnapshot snapshot) {
    public String id() {
      return SnapshotIds.of(volume.id(), snapshot.number());
    }

    /** In the order of volumes' keys, then of time; numbers have 7 digits at most. */
    private String place() {
      return "%s@%07d".formatted(volume.id(), snapshot.number());
    }
  }

  /**
   * CreateSnapshot: answers when it is there, with everything that was acknowledged before.
   * Idempotent by name.
   */
  public Taken create(String volumeId, String name) {
    Requests.requireName(name);
    Requests.requireVolumeId(volumeId);
    CallDeadline deadline = work.deadline();
    Optional<Taken> there =
        work.find(volumeId).flatMap(volume -> taken(volume.value(), name, false));
    if (there.isPresent()) {
      return there.get();
    }
    var _ = work.require(volumeId);
    requireFree(name, volumeId);
    want(volumeId, name, false, deadline);
    withdrawUnlessFree(name, volumeId);
    return await(volumeId, name, false, deadline);
  }

  /**
   * One that is there only for a volume that is made from another one, and has its name. The same
   * one each time, until that volume does not need it any more.
   */
  SnapshotIds forCopy(String volumeId, String copyName) {
    CallDeadline deadline = work.deadline();
    want(volumeId, copyName, true, deadline);
    Taken taken = await(volumeId, copyName, true, deadline);
    return new SnapshotIds(volumeId, taken.snapshot().number());
  }

  private void want(String volumeId, String name, boolean hidden, CallDeadline deadline) {
    VolumeRecord volume = work.require(volumeId).value();
    if (volume.snapshots().named(name, hidden).isEmpty()) {
      SnapshotSync.run(work.cluster().agents(), List.of(volume), deadline);
    }
    var _ = work.update(volumeId, OptionalLong.empty(), record -> wanted(record, name, hidden));
  }

  private Taken await(String volumeId, String name, boolean hidden, CallDeadline deadline) {
    return work.await(
            work.require(volumeId).key(),
            (hidden ? "copying" : "snapshot '" + name + "'") + " of volume " + volumeId,
            deadline,
            record -> record.filter(now -> isAwaited(now, volumeId, name, hidden)).isEmpty())
        .filter(record -> record.id().value().equals(volumeId))
        .flatMap(record -> taken(record, name, hidden))
        .orElseThrow(
            () ->
                new RefusedException(
                    Kind.NOT_FOUND,
                    "snapshot '%s' was not taken: it or volume %s was deleted meanwhile",
                    name,
                    volumeId));
  }

  private static VolumeRecord wanted(VolumeRecord record, String name, boolean hidden) {
    if (!record.visible() || record.snapshots().named(name, hidden).isPresent()) {
      return record;
    }
    requirePossible(record);
    return SnapshotChanges.wanted(record, name, hidden, "", System.currentTimeMillis());
  }

  static void requirePossible(VolumeRecord record) {
    RestoreChanges.requireConsistent(record);
    if (record.membership().rollback() != 0) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "volume %s goes back to an older snapshot when it is attached next: attach it first",
          record.id());
    }
    if (record.snapshots().all().size() >= OF_VOLUME_MAX) {
      throw new RefusedException(
          Kind.EXHAUSTED,
          "volume %s has %d snapshots, which is the limit: delete some first",
          record.id(),
          OF_VOLUME_MAX);
    }
  }

  private static boolean isAwaited(
      VolumeRecord record, String volumeId, String name, boolean hidden) {
    return record.id().value().equals(volumeId)
        && record.snapshots().named(name, hidden).isPresent()
        && taken(record, name, hidden).isEmpty();
  }

  /** Names are those of all volumes' snapshots together. */
  private void requireFree(String name, String volumeId) {
    work.cluster().volumes().list().stream()
        .map(Versioned::value)
        .filter(record -> !record.id().value().equals(volumeId))
        .filter(record -> record.snapshots().named(name, false).isPresent())
        .findFirst()
        .ifPresent(
            other -> {
              throw new RefusedException(
                  Kind.CONFLICT,
                  "snapshot '%s' exists already, or is being taken, of volume %s",
                  name,
                  other.id());
            });
  }

  /**
   * Two volumes' records cannot be changed together. Who wrote looks again: of two at the same time
   * at least one sees the other.
   */
  private void withdrawUnlessFree(String name, String volumeId) {
    try {
      requireFree(name, volumeId);
    } catch (RefusedException taken) {
      var _ =
          work.update(
              volumeId,
              OptionalLong.empty(),
              record ->
                  record
                      .snapshots()
                      .named(name, false)
                      .map(mine -> SnapshotChanges.deleted(record, mine.number()))
                      .orElse(record));
      throw taken;
    }
  }

  private static Optional<Taken> taken(VolumeRecord record, String name, boolean hidden) {
    return SnapshotChanges.taken(record, name, hidden).map(snapshot -> new Taken(record, snapshot));
  }

  /**
   * DeleteSnapshot: what is not there is deleted. Copies let go of it soon after, or, if volumes
   * that were made from it have yet to take some of it over, after that.
   */
  public void delete(String snapshotId) {
    Requests.requireSnapshotId(snapshotId);
    Optional<SnapshotIds> id = SnapshotIds.parse(snapshotId);
    if (id.isPresent()) {
      change(id.get(), record -> SnapshotChanges.going(record, id.get().number()));
      change(
          id.get(),
          record ->
              work.cluster().isNeeded(record, id.get().number())
                  ? record
                  : SnapshotChanges.deleted(record, id.get().number()));
    }
  }

  /** If it is there, and not one that no user has. */
  private void change(SnapshotIds id, UnaryOperator<VolumeRecord> change) {
    work.update(
            id.volumeId(),
            OptionalLong.empty(),
            record ->
                record
                    .snapshots()
                    .numbered(id.number())
                    .filter(each -> !each.hidden() || each.isGoing())
                    .map(each -> change.apply(record))
                    .orElse(record))
        .ifPresent(volume -> work.attention().kick(volume.key()));
  }

  /** The snapshot with this id; none for ids that never were ours. */
  private Optional<Taken> find(String snapshotId) {
    return SnapshotIds.parse(snapshotId)
        .flatMap(id -> work.find(id.volumeId()))
        .flatMap(volume -> of(volume.value()).filter(one -> isNamed(one, snapshotId)).findFirst());
  }

  /** The snapshot that has this name, or else this id. */
  public Taken requireByIdOrName(String idOrName) {
    List<Taken> named =
        all().filter(one -> one.snapshot().name().equals(idOrName)).limit(NAMED_SHOWN).toList();
    if (named.size() > 1) {
      // Those that have lost their names to a restored store are called by their numbers.
      throw new RefusedException(
          Kind.CONFLICT,
          "several snapshots are called '%s': say which one by its id, such as %s",
          idOrName,
          named.stream().map(Taken::id).collect(Collectors.joining(" or ")));
    }
    return named.isEmpty() ? require(idOrName) : named.getFirst();
  }

  /** Also finds a deleted snapshot that is retained for the volume's pending rollback. */
  public Taken requireRollbackTarget(String volumeId, String idOrName) {
    VolumeRecord volume = work.require(volumeId).value();
    return volume
        .snapshots()
        .numbered(volume.membership().rollback())
        .map(snapshot -> new Taken(volume, snapshot))
        .filter(pending -> isNamed(pending, idOrName))
        .orElseGet(() -> requireByIdOrName(idOrName));
  }

  public Taken require(String snapshotId) {
    return find(snapshotId)
        .orElseThrow(
            () -> new RefusedException(Kind.NOT_FOUND, "snapshot '%s' does not exist", snapshotId));
  }

  private static boolean isNamed(Taken snapshot, String id) {
    return snapshot.id().equals(id);
  }

  /** All that are there, by volume and oldest first. */
  public Pages<Taken> list(int entriesMax, String token, Predicate<Taken> wanted) {
    return Pages.page(
        all().filter(wanted),
        Taken::place,
        place -> SnapshotIds.parse(place.replaceFirst("@0*", "@")).isPresent(),
        entriesMax,
        token);
  }

  /** Whatever users have. */
  Stream<Taken> all() {
    return work.cluster().volumes().list().stream().flatMap(volume -> of(volume.value()));
  }

  private static Stream<Taken> of(VolumeRecord record) {
    return record.operations().deleting().isPresent()
        ? Stream.empty()
        : record.snapshots().all().stream()
            .filter(snapshot -> !snapshot.hidden() && SnapshotChanges.isTaken(record, snapshot))
            .map(snapshot -> new Taken(record, snapshot));
  }
}
