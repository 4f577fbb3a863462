package io.ashlar.store.replica;

import io.ashlar.model.Version;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.LogEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The versions that blocks will have once all queued entries are applied. Invariant: the latest
 * ticket wins, regardless of version. Blocks are in a linear-probing hash table, and the few ranges
 * in a list. Writes in version order need no lookup, so their runs enter the table only when
 * another operation looks. Loop thread only.
 */
final class PendingVersions {
  private record PendingRange(long first, long end, long version, long ticket) {}

  private record PendingRun(LogEntry[] entries, long ticket) {}

  private static final int SLOTS_MIN = 16;

  private final List<PendingRange> ranges = new ArrayList<>();
  private long[] keys = new long[SLOTS_MIN];
  private long[] tickets = new long[SLOTS_MIN];
  private long[] versions = new long[SLOTS_MIN];
  private int used;
  private long highestVersion;

  /** In ticket order, and later than every block in the table. */
  private final ArrayDeque<PendingRun> runs = new ArrayDeque<>();

  private int appliedOfFirstRun;

  /** The highest version ever queued. */
  long highestVersion() {
    return highestVersion;
  }

  /** Returns false, and adds nothing, unless all entries are data of the volume's own map. */
  boolean addRun(LogEntry[] entries, long ticket) {
    for (LogEntry entry : entries) {
      if (entry.kind() != EntryKind.DATA
          || entry.snapshot() != 0
          || entry.version() == Version.NONE) {
        return false;
      }
      highestVersion = Math.max(highestVersion, entry.version());
    }
    return entries.length > 0 && runs.add(new PendingRun(entries, ticket));
  }

  /** The ticket's next entries are applied. Returns false if they are not kept as a run. */
  boolean removeRun(long ticket, int count) {
    if (runs.isEmpty() || runs.peek().ticket != ticket) {
      return false;
    }
    appliedOfFirstRun += count;
    if (appliedOfFirstRun == runs.peek().entries.length) {
      runs.remove();
      appliedOfFirstRun = 0;
    }
    return true;
  }

  private void indexRuns() {
    for (PendingRun run = runs.poll(); run != null; run = runs.poll()) {
      for (int i = appliedOfFirstRun; i < run.entries.length; i++) {
        put(run.entries[i].first(), run.entries[i].version(), run.ticket);
      }
      appliedOfFirstRun = 0;
    }
  }

  /** Version the block is about to have, or -1 if nothing is queued for it. */
  long version(long block) {
    indexRuns();
    int slot = slot(block);
    boolean found = keys[slot] != 0;
    long ticket = found ? tickets[slot] : -1;
    long version = found ? versions[slot] : -1;
    for (PendingRange range : ranges) {
      if (range.first <= block && block < range.end && range.ticket > ticket) {
        ticket = range.ticket;
        version = range.version;
      }
    }
    return version;
  }

  /**
   * The ascending points at which {@link #version} may change, including both ends of the range.
   */
  SortedSet<Long> bounds(long first, long end) {
    indexRuns();
    SortedSet<Long> bounds = new TreeSet<>(List.of(first, end));
    for (long key : keys) {
      if (key > first && key <= end) {
        bounds.add(key - 1);
        bounds.add(key);
      }
    }
    for (PendingRange range : ranges) {
      if (range.first < end && range.end > first) {
        bounds.add(Math.max(first, range.first));
        bounds.add(Math.min(end, range.end));
      }
    }
    return bounds;
  }

  void addBlock(long block, long version, long ticket) {
    indexRuns();
    highestVersion = Math.max(highestVersion, version);
    put(block, version, ticket);
  }

  private void put(long block, long version, long ticket) {
    if (used * 2 >= keys.length) {
      grow();
    }
    int slot = slot(block);
    used += keys[slot] == 0 ? 1 : 0;
    keys[slot] = block + 1;
    tickets[slot] = ticket;
    versions[slot] = version;
  }

  void addRange(long first, long end, long version, long ticket) {
    highestVersion = Math.max(highestVersion, version);
    ranges.add(new PendingRange(first, end, version, ticket));
  }

  /** The block's entry of this ticket is applied; nothing changes if a later one is queued. */
  void removeBlock(long block, long ticket) {
    if (!runs.isEmpty() && runs.peek().ticket <= ticket) {
      indexRuns();
    }
    int slot = slot(block);
    if (keys[slot] != 0 && tickets[slot] == ticket) {
      removeSlot(slot);
      used--;
    }
  }

  void removeRange(long first, long end, long ticket) {
    for (int i = 0; i < ranges.size(); i++) {
      PendingRange range = ranges.get(i);
      if (range.first == first && range.end == end && range.ticket == ticket) {
        ranges.remove(i);
        return;
      }
    }
  }

  /** Slot of the block, or the free slot where it would go. */
  private int slot(long block) {
    int mask = keys.length - 1;
    int slot = home(block + 1);
    while (keys[slot] != 0 && keys[slot] != block + 1) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private int home(long key) {
    return (int) ((key * 0x9E3779B97F4A7C15L) >>> 40) & (keys.length - 1);
  }

  /** Closes the gap, so that probing finds everything behind it (Knuth, volume 3, algorithm R). */
  private void removeSlot(int removed) {
    int mask = keys.length - 1;
    int gap = removed;
    int slot = (gap + 1) & mask;
    while (keys[slot] != 0) {
      int distanceFromHome = (slot - home(keys[slot])) & mask;
      if (distanceFromHome >= ((slot - gap) & mask)) {
        move(slot, gap);
        gap = slot;
      }
      slot = (slot + 1) & mask;
    }
    keys[gap] = 0;
  }

  private void move(int from, int to) {
    keys[to] = keys[from];
    tickets[to] = tickets[from];
    versions[to] = versions[from];
  }

  private void grow() {
    long[] oldKeys = keys;
    long[] oldTickets = tickets;
    long[] oldVersions = versions;
    keys = new long[oldKeys.length * 2];
    tickets = new long[keys.length];
    versions = new long[keys.length];
    for (int i = 0; i < oldKeys.length; i++) {
      if (oldKeys[i] != 0) {
        int slot = slot(oldKeys[i] - 1);
        keys[slot] = oldKeys[i];
        tickets[slot] = oldTickets[i];
        versions[slot] = oldVersions[i];
      }
    }
  }
}
