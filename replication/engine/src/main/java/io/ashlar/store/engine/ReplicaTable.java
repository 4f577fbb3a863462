package io.ashlar.store.engine;

import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.log.Append;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.replica.OpenReplica;
import io.ashlar.store.replica.ReplicaContent;
import io.ashlar.store.replica.SnapshotMerger;
import io.ashlar.store.segment.SpaceBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/**
 * The replicas of a disk by their number in the log, and the dispatch of written entries to them.
 * Invariant: a replica stays listed until its DELETE entry is applied. Loop thread only.
 */
public final class ReplicaTable {
  private final SpaceBudget budget;
  private final SnapshotMerger merger = new SnapshotMerger();
  private final TreeMap<Integer, OpenReplica> byNumber = new TreeMap<>();
  private final ArrayDeque<OpenReplica> progressNoted = new ArrayDeque<>();
  private int nextNumber;

  public ReplicaTable(SpaceBudget budget, int nextNumber) {
    this.budget = budget;
    this.nextNumber = nextNumber;
  }

  public void add(OpenReplica replica) {
    byNumber.put(replica.content().number(), replica);
  }

  /** Null if there is none with this number. */
  OpenReplica replica(int number) {
    return byNumber.get(number);
  }

  /** Ordered by number, including replicas that are being created or deleted. */
  public Collection<OpenReplica> all() {
    return byNumber.values();
  }

  /** The first replica from this number on, or null. */
  OpenReplica replicaFrom(int number) {
    var entry = byNumber.ceilingEntry(number);
    return entry == null ? null : entry.getValue();
  }

  long freeBlocks() {
    return budget.freeBlocks(0);
  }

  int nextNumber() {
    return nextNumber;
  }

  public int allocateNumber() {
    return nextNumber++;
  }

  SnapshotMerger merger() {
    return merger;
  }

  void queueProgress(OpenReplica replica) {
    progressNoted.add(replica);
  }

  public void cancelProgress(OpenReplica replica) {
    progressNoted.remove(replica);
  }

  List<LogEntry> takeProgress(int entriesMax) {
    List<LogEntry> entries = new ArrayList<>();
    while (entries.size() < entriesMax && !progressNoted.isEmpty()) {
      entries.add(progressNoted.poll().content().takeProgress());
    }
    return entries;
  }

  void applied(Append append, int from, long[] places) {
    if (append.oldPlaces == null && append.replica.dequeuedRun(append.ticket, places.length)) {
      budget.addQueued(-places.length);
      if (!append.replica.isDropped()) {
        append.replica.content().applyAll(append.entries, from, places);
      }
      return;
    }
    for (int i = 0; i < places.length; i++) {
      applied(append, from + i, places[i]);
    }
  }

  private void applied(Append append, int index, long place) {
    LogEntry entry = append.entries[index];
    if (append.isUnchecked()) {
      if (!append.replica.isDropped()) {
        append.replica.content().map().buffer().move(entry, place);
      }
      return;
    }
    if (append.oldPlaces != null) {
      moved(append.replica, entry, append.oldPlaces[index], place);
      return;
    }
    append.replica.dequeued(entry, append.ticket);
    budget.addQueued(entry.isBlock() ? -1 : 0);
    if (append.replica.isDropped()) {
      return;
    }
    ReplicaContent content = append.replica.content();
    switch (entry.kind()) {
      case META -> content.applyMeta(append.meta);
      case DELETE -> {
        content.drop();
        append.replica.dropped();
        byNumber.remove(content.number());
      }
      case SNAPSHOT -> {
        content.apply(entry, place);
        merger.enqueueDeleted(append.replica);
        append.replica.mergeFinished();
      }
      case BAD -> {
        content.apply(entry, place);
        append.replica.repairQueue().add(entry.first() >>> Blocks.EXTENT_SHIFT);
      }
      default -> content.apply(entry, place);
    }
  }

  private static void moved(OpenReplica replica, LogEntry entry, long from, long to) {
    VolumeMap map = replica.isDropped() ? null : replica.content().owningMap(entry, from);
    if (map != null) {
      map.move(entry.block(), from, to);
      if (entry.kind() == EntryKind.BAD) { // only now: the old location may have become readable
        replica
            .repairQueue()
            .add(Address.of(map.snapshot(), entry.block()) >>> Blocks.EXTENT_SHIFT);
      }
    }
  }
}
