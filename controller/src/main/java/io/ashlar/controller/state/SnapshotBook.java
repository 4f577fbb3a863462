package io.ashlar.controller.state;

import io.ashlar.model.StoredAs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The snapshots of a volume that users want, oldest first.
 *
 * @param lastNumber the highest that any coordinator was ever asked for
 * @param sourceDeleted the user has deleted the volume itself: it goes with the last snapshot
 * @param deletionUntold members may still keep one that was deleted: a coordinator has to tell them
 * @param rollbackInDoubt see {@link RecoveredRollback}; false is stored as empty
 */
public record SnapshotBook(
    @StoredAs("lastNumber") int lastNumber,
    @StoredAs("all") List<VolumeSnapshot> all,
    @StoredAs("sourceDeleted") boolean sourceDeleted,
    @StoredAs("deletionUntold") boolean deletionUntold,
    @StoredAs(value = "rollbackInDoubt", since = RecoveredRollback.LEVEL)
        Optional<Boolean> rollbackInDoubt) {
  public static final SnapshotBook EMPTY = new SnapshotBook(0, List.of(), false, false);

  public SnapshotBook {
    all = List.copyOf(all);
    rollbackInDoubt =
        Optional.of(true).equals(rollbackInDoubt) ? rollbackInDoubt : Optional.empty();
  }

  public SnapshotBook(
      int lastNumber, List<VolumeSnapshot> all, boolean sourceDeleted, boolean deletionUntold) {
    this(lastNumber, all, sourceDeleted, deletionUntold, Optional.empty());
  }

  public Optional<VolumeSnapshot> named(String name, boolean hidden) {
    return all.stream().filter(each -> each.isNamed(name, hidden)).findFirst();
  }

  public Optional<VolumeSnapshot> numbered(int number) {
    return all.stream().filter(each -> each.number() == number).findFirst();
  }

  /** With this one instead of another one of its name; its number is the highest. */
  public SnapshotBook with(VolumeSnapshot snapshot) {
    List<VolumeSnapshot> next = new ArrayList<>(all);
    next.removeIf(each -> each.isNamed(snapshot.name(), snapshot.hidden()));
    next.add(snapshot);
    return new SnapshotBook(
        Math.max(lastNumber, snapshot.number()),
        next,
        sourceDeleted,
        deletionUntold,
        rollbackInDoubt);
  }

  /** With one of them changed. */
  public SnapshotBook with(int number, UnaryOperator<VolumeSnapshot> change) {
    return new SnapshotBook(
        lastNumber,
        all.stream().map(each -> each.number() == number ? change.apply(each) : each).toList(),
        sourceDeleted,
        deletionUntold,
        rollbackInDoubt);
  }

  /** With those only that are wanted. */
  public SnapshotBook only(Predicate<VolumeSnapshot> wanted) {
    return new SnapshotBook(
        lastNumber,
        all.stream().filter(wanted).toList(),
        sourceDeleted,
        deletionUntold,
        rollbackInDoubt);
  }

  public SnapshotBook withSourceDeleted() {
    return new SnapshotBook(lastNumber, all, true, deletionUntold, rollbackInDoubt);
  }

  public SnapshotBook withDeletionUntold(boolean untold) {
    return new SnapshotBook(lastNumber, all, sourceDeleted, untold, rollbackInDoubt);
  }

  public SnapshotBook withRollbackInDoubt(boolean inDoubt) {
    return new SnapshotBook(lastNumber, all, sourceDeleted, deletionUntold, Optional.of(inDoubt));
  }
}
