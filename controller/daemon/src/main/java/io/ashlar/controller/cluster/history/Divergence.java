package io.ashlar.controller.cluster.history;

import io.ashlar.backup.Lineage;
import io.ashlar.backup.history.HistoryNotes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the writes of other clusters that a volume does not descend from. They count until they are
 * discarded or an operator acknowledges the fork, also after their volume is demoted. Pure.
 */
record Divergence(ClaimHistory history, Branch writer) {
  /** Among all branches of the history, oldest lineage first. */
  List<Rival> rivals() {
    Map<String, Rival> rivals = new LinkedHashMap<>();
    for (Branch other : history.branches()) {
      if (history.isOwn(other) || isAncestor(other)) {
        continue;
      }
      Optional<RestorePoint> newest = other.newestKept();
      if (newest.isPresent() && !isCovered(other, newest.get())) {
        rivals.put(other.volume(), new Rival(other, newest.get().backup()));
      } else if (other.isOnlyNoted() && !writer.covers(other)) {
        rivals.put(other.volume(), new Rival(other, Optional.empty()));
      }
    }
    for (HistoryNotes.Takeover note : HistoryNotes.takeovers(writer.notes())) {
      if (awaitsFirstBackup(note)) {
        rivals.putIfAbsent(
            note.volume(),
            new Rival(Branch.noted(writer, note.cluster(), note.volume()), Optional.empty()));
      }
    }
    return List.copyOf(rivals.values());
  }

  /** Whether one was the other's standby, or both were standbys of one volume. */
  boolean sharesRole(Branch other) {
    boolean siblings =
        other.lineage().promoted()
            && writer.lineage().promoted()
            && other.lineage().predecessor().equals(writer.lineage().predecessor());
    return other.wasPromotedFrom(writer) || writer.wasPromotedFrom(other) || siblings;
  }

  private boolean isCovered(Branch other, RestorePoint newest) {
    int coveredUpTo = writer.lineage().supersededUpTo(other.volume());
    if (coveredUpTo != Lineage.EVERYTHING) {
      return coveredUpTo >= newest.number();
    }
    // An acknowledged fork covers all later writes, but not those after another failover.
    boolean promotedAgain =
        other.wasPromotedFrom(writer)
            && newest.sequence() > writer.lineage().sequence()
            && other.lineage().supersededUpTo(writer.volume()) != Lineage.EVERYTHING;
    return !promotedAgain;
  }

  /** A lineage names only the volumes that it has replaced itself, and not the earlier ones. */
  private boolean isAncestor(Branch other) {
    boolean handedOverEarlier =
        writer.lineage().promoted()
            && !writer.wasPromotedFrom(other)
            && other.isHandedOver()
            && other.lineage().sequence() < writer.lineage().sequence();
    if (handedOverEarlier) {
      return true;
    }
    for (Branch between : history.branches()) {
      boolean precedesWriter =
          !between.volume().equals(writer.volume())
              && (history.isOwn(between) || writer.lineage().knows(between.volume()));
      if (precedesWriter
          && between.covers(other)
          && between.lineage().sequence() > other.lineage().sequence()) {
        return true;
      }
    }
    return false;
  }

  /** From its first backup on, the promoted volume is judged by its backups. */
  private boolean awaitsFirstBackup(HistoryNotes.Takeover note) {
    boolean acknowledged = writer.lineage().supersededUpTo(note.volume()) == Lineage.EVERYTHING;
    if (acknowledged || note.cluster().equals(history.cluster())) {
      return false;
    }
    Optional<Branch> taker = history.branch(note.volume()).filter(Branch::hasData);
    if (taker.isEmpty()) {
      return !writer.lineage().knows(note.volume());
    }
    return taker
        .get()
        .backups()
        .flatMap(it -> it.manifest().lineage().stream())
        .noneMatch(
            it -> it.predecessor().equals(writer.volume()) && it.forkPoint() >= note.snapshot());
  }
}
