package io.ashlar.controller.snapshot;

import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.SnapshotTerms;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import java.util.Optional;
import java.util.stream.Stream;

/** A snapshot that has been taken, and its volume, which the user may have deleted. */
public record TakenSnapshot(VolumeRecord volume, VolumeSnapshot snapshot) {
  public String id() {
    return SnapshotIds.of(volume.id(), snapshot.number());
  }

  /** The snapshots of a volume that users see, oldest first. */
  public static Stream<TakenSnapshot> allOf(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    return record.operations().deleting().isPresent()
        ? Stream.empty()
        : record.snapshots().all().stream()
            .filter(snapshot -> !snapshot.hidden() && SnapshotChanges.isTaken(record, snapshot))
            .map(snapshot -> new TakenSnapshot(record, snapshot));
  }

  /** The name that all members of its group share; empty if it was taken alone. */
  public Optional<String> groupName() {
    if (!snapshot.isOfGroup()) {
      return Optional.empty();
    }
    return Optional.of(snapshot.name().replace(SnapshotTerms.memberName("", volume.id()), ""));
  }
}
