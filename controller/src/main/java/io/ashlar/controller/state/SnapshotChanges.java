package io.ashlar.controller.state;

import io.ashlar.controller.state.internal.Counters;
import io.ashlar.controller.state.internal.OriginalClaim;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.Snapshot;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What happens to the snapshots of a volume, each in one change of its record. One is wanted from
 * the moment the book has it, and there once the membership names its number.
 */
public final class SnapshotChanges {
  /** In the book while no coordinator was there to be asked. */
  private static final long NOBODY = 0;

  private SnapshotChanges() {}

  /** One with this name is wanted, under a number that nobody was asked for yet. */
  public static VolumeRecord wanted(
      VolumeRecord record, String name, boolean hidden, String group, long nowMillis) {
    SnapshotBook book = record.snapshots();
    return record.withSnapshots(
        book.with(
            new VolumeSnapshot(
                Counters.nextSnapshotNumber(record),
                name,
                record.spec().sizeBytes(),
                nowMillis,
                record.format(),
                record.fsType(),
                record.membership().coordinator().map(CoordinatorRef::instance).orElse(NOBODY),
                hidden,
                group)));
  }

  /**
   * A coordinator's change of the membership. A snapshot that this names gets the volume's size and
   * format of now, which are no less than when it was cut: a volume made from it must neither be
   * too small for its file system nor be formatted anew.
   */
  public static VolumeRecord recorded(VolumeRecord record, Membership next) {
    return recorded(record, next, 0);
  }

  /**
   * Also dates the snapshot, which may have waited while writes continued. A group's never waits.
   */
  public static VolumeRecord recorded(VolumeRecord record, Membership next, long nowMillis) {
    SnapshotBook book = record.snapshots();
    for (VolumeSnapshot snapshot : record.snapshots().all()) {
      if (!isTaken(record, snapshot) && next.snapshot(snapshot.number()).isPresent()) {
        book = book.with(ofNow(record, snapshot, snapshot.isOfGroup() ? 0 : nowMillis));
      }
    }
    return record.withMembership(next).withSnapshots(book);
  }

  private static VolumeSnapshot ofNow(
      VolumeRecord record, VolumeSnapshot snapshot, long nowMillis) {
    return new VolumeSnapshot(
        snapshot.number(),
        snapshot.name(),
        record.spec().sizeBytes(),
        Math.max(snapshot.createdMillis(), nowMillis),
        record.format(),
        record.fsType(),
        snapshot.coordinator(),
        snapshot.hidden(),
        snapshot.group(),
        OriginalClaim.requestedBytes(record.spec()));
  }

  /** The snapshot that is there under this name. */
  public static Optional<VolumeSnapshot> taken(VolumeRecord record, String name, boolean hidden) {
    return record.snapshots().named(name, hidden).filter(each -> isTaken(record, each));
  }

  public static boolean isTaken(VolumeRecord record, VolumeSnapshot snapshot) {
    return record.membership().snapshot(snapshot.number()).isPresent();
  }

  /** If it is there and is not going. */
  public static Optional<VolumeSnapshot> staying(VolumeRecord record, Snapshot snapshot) {
    return record
        .snapshots()
        .numbered(snapshot.number())
        .filter(each -> !each.isGoing() && record.membership().snapshots().contains(snapshot));
  }

  /**
   * The oldest one that has yet to be taken. Those of groups of volumes in use are taken together,
   * by who wants the group.
   */
  public static Optional<VolumeSnapshot> next(VolumeRecord record) {
    boolean inUse = record.membership().inUse();
    return record.snapshots().all().stream()
        .filter(each -> !isTaken(record, each) && !each.isGoing())
        .filter(each -> !(inUse && each.isOfGroup()))
        .findFirst();
  }

  /** Whether a coordinator has something to do for snapshots, the volume being attached or not. */
  public static boolean needCoordinator(VolumeRecord record) {
    return record.snapshots().deletionUntold() || next(record).isPresent();
  }

  /** First half of a deletion: from here on nobody begins to need it. */
  public static VolumeRecord going(VolumeRecord record, int number) {
    return record.withSnapshots(record.snapshots().with(number, VolumeSnapshot::going));
  }

  /**
   * One for a group, which is hidden until that is certain to be of one moment. Of a volume that
   * nobody has used since an earlier call, what that has asked for is as good.
   */
  public static VolumeRecord wantedInGroup(
      VolumeRecord record, String name, String group, long nowMillis) {
    String hidden = name + "#" + record.membership().generation();
    Optional<VolumeSnapshot> there =
        record.snapshots().named(hidden, true).filter(any -> !record.membership().inUse());
    return there
        .map(old -> record.withSnapshots(record.snapshots().with(old.number(), it -> it.in(group))))
        .orElseGet(() -> wanted(record, hidden, true, group, nowMillis));
  }

  /** The volume's snapshot in a group, hidden or not. */
  public static Optional<VolumeSnapshot> inGroup(VolumeRecord record, String group) {
    return record.snapshots().all().stream().filter(each -> each.group().equals(group)).findFirst();
  }

  /** The group is of one moment. Nothing changes if another one has the snapshot's name by now. */
  public static VolumeRecord shown(VolumeRecord record, String group) {
    return inGroup(record, group)
        .filter(VolumeSnapshot::hidden)
        .map(
            snapshot -> {
              String name = snapshot.name().substring(0, snapshot.name().lastIndexOf('#'));
              return record.snapshots().named(name, false).isPresent()
                  ? record
                  : record.withSnapshots(
                      record.snapshots().with(snapshot.number(), it -> it.shown(name)));
            })
        .orElse(record);
  }

  /** Not wanted any more. With the last one goes a volume that its user has deleted. */
  public static VolumeRecord deleted(VolumeRecord record, int number) {
    SnapshotBook left = record.snapshots().only(each -> each.number() != number);
    return left.sourceDeleted() && left.all().isEmpty()
        ? record.withSnapshots(left).deleting("")
        : tidied(record.withSnapshots(left));
  }

  /**
   * Without what the membership names and the book does not: deleted just now, or taken after the
   * wish for it was given up.
   */
  public static VolumeRecord tidied(VolumeRecord record) {
    Membership next = record.membership();
    Set<Integer> wanted =
        record.snapshots().all().stream().map(VolumeSnapshot::number).collect(Collectors.toSet());
    for (Snapshot snapshot : record.membership().snapshots()) {
      if (!wanted.contains(snapshot.number())) {
        next = MembershipRules.withoutSnapshot(next, snapshot.number());
      }
    }
    return next.equals(record.membership())
        ? record
        : record.withMembership(next).withSnapshots(record.snapshots().withDeletionUntold(true));
  }

  /**
   * The user has deleted the volume. Its snapshots stay, and the copies for them; those that are
   * not there yet are given up.
   */
  public static VolumeRecord sourceDeleted(VolumeRecord record) {
    SnapshotBook kept = record.snapshots().only(each -> isTaken(record, each));
    return kept.all().isEmpty()
        ? record.withSnapshots(kept).deleting("")
        : record.withSnapshots(kept.withSourceDeleted());
  }
}
