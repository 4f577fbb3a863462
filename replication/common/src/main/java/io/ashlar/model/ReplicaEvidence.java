package io.ashlar.model;

import io.ashlar.model.MembershipRecovery.Copy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What the members of a recovered in-sync set prove about each other (I40), and which snapshots
 * they hold. The record may be as old as the oldest of them, so it cannot be the judge. Pure.
 */
record ReplicaEvidence(List<Copy> members) {
  /** A replica that lost power may lack acknowledged writes below its highest version. */
  private static final Comparator<Copy> BEST_LAST =
      Comparator.comparing(Copy::whole)
          .thenComparing(it -> it.versions().isEmpty() || it.versions().get().clean())
          .thenComparingLong(ReplicaEvidence::reached)
          .thenComparingInt(ReplicaEvidence::newestSnapshot);

  static long reached(Copy copy) {
    return copy.versions().map(ReplicaVersions::reached).orElse(Version.NONE);
  }

  static List<Snapshot> snapshotsOf(Copy copy) {
    return copy.snapshots().stream().sorted(Comparator.comparingInt(Snapshot::number)).toList();
  }

  /**
   * Adds the members' evidence and snapshots to the record, and marks those as outdated that are
   * behind.
   *
   * @param recent the stored record, unless the members have promised a later epoch
   */
  Membership applyTo(Membership listed, Optional<Membership> recent) {
    Membership known = listed.withSettled(recent.map(Membership::settled).orElse(Version.NONE));
    List<Copy> witnesses = members.stream().filter(it -> !contradicts(known, it)).toList();
    if (witnesses.isEmpty()) {
      // They stay in sync, so the volume stays closed until an original disk returns.
      return known.withSnapshots(
          recent.map(Membership::snapshots).orElse(snapshotsOf(best(members))));
    }
    List<Copy> current = witnesses.stream().filter(it -> !isBehindAny(it, witnesses)).toList();
    if (current.isEmpty()) { // only replicas of different histories contradict each other
      current = List.of(best(witnesses));
    }
    List<Snapshot> snapshots = survivingSnapshots(current);
    Membership next = known.withSnapshots(snapshots);
    for (Copy copy : members) {
      if (current.contains(copy) && copy.snapshots().containsAll(snapshots)) {
        next = withEvidenceOf(copy, next);
      } else {
        // An image may be of a history that was discarded since, so it is compared in full.
        next =
            next.withMember(
                copy.replica(),
                it -> it.withState(ReplicaState.OUTDATED).withLastInSync(Version.NONE));
      }
    }
    return next;
  }

  private static Copy best(List<Copy> copies) {
    return copies.stream().max(BEST_LAST).orElseThrow();
  }

  static boolean contradicts(Membership record, Copy copy) {
    if (StaleReplicaRules.lacksPromise(record.settled(), copy.promisedEpoch())) {
      return true;
    }
    return copy.versions().isPresent()
        && StaleReplicaRules.lacksWrites(record, reached(copy), copy.versions().get().clean());
  }

  private static boolean isBehindAny(Copy copy, List<Copy> peers) {
    for (Copy peer : peers) {
      if (peer.replica() != copy.replica() && isBehind(copy, peer)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isBehind(Copy copy, Copy peer) {
    return copy.versions().isPresent()
        && peer.versions().isPresent()
        && StaleReplicaRules.isBehind(
            copy.versions().get(), copy.promisedEpoch(), peer.versions().get());
  }

  /**
   * The snapshots of the best replica, without those whose creation was interrupted or whose
   * deletion has begun.
   */
  private static List<Snapshot> survivingSnapshots(List<Copy> current) {
    Copy best = best(current);
    long settled = best.versions().map(ReplicaVersions::watermark).orElse(-1L);
    List<Snapshot> surviving = new ArrayList<>();
    for (Snapshot snapshot : snapshotsOf(best)) {
      List<Copy> lacking =
          current.stream().filter(it -> !it.snapshots().contains(snapshot)).toList();
      // A replica that holds a newer snapshot has not missed this one, but deleted it.
      boolean deleted =
          lacking.stream().anyMatch(it -> it.whole() && newestSnapshot(it) > snapshot.number());
      if (lacking.isEmpty() || (!deleted && snapshot.version() <= settled)) {
        surviving.add(snapshot);
      }
    }
    return surviving;
  }

  private static int newestSnapshot(Copy copy) {
    return copy.snapshots().stream().mapToInt(Snapshot::number).max().orElse(0);
  }

  /** So that an image is still recognized if it replaces this replica later. */
  private static Membership withEvidenceOf(Copy copy, Membership record) {
    if (copy.versions().isEmpty()) {
      return record;
    }
    ReplicaVersions versions = copy.versions().get();
    Membership next = record.withSettled(versions.watermark());
    // A store from before an upgrade may be at a level that cannot hold the flushed version.
    boolean storable =
        record.durability().isPresent() && versions.flushed() > ReplicaVersions.NOTHING_FLUSHED;
    return storable ? next.withDurable(next.durable().withFlushed(versions.flushed())) : next;
  }
}
