package io.ashlar.store.replica;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts the selected blocks of a run to log entries, merging adjacent blocks without data. Every
 * index must be taken or skipped, in ascending order. Loop thread only.
 */
public final class RunEntries {
  private final int replica;
  private final BlockRun run;
  private final List<LogEntry> entries;
  private final int[] sources;
  private int dataBlocks;
  private int dataBytes;
  private int lastTaken = -2;

  public RunEntries(int replica, BlockRun run) {
    this.replica = replica;
    this.run = run;
    this.entries = new ArrayList<>(run.count());
    this.sources = new int[run.count()];
  }

  public void take(int index) {
    long block = run.firstBlock() + index;
    long version = run.versions()[index];
    switch (run.kinds()[index]) {
      case DATA -> {
        sources[entries.size()] = dataBytes;
        entries.add(LogEntry.data(replica, block, version, run.crcs()[index], run.seal(index)));
        countPayload(index);
      }
      case TOMBSTONE -> addToRange(EntryKind.TOMBSTONE, false, index, version);
      case UNMAPPED -> addToRange(EntryKind.UNMAPPED, false, index, 0);
      case CORRUPT -> entries.add(LogEntry.bad(replica, block, version, run.crcs()[index]));
    }
    lastTaken = index;
  }

  /** Takes a tombstone as {@link LogEntry#isRetainedTombstone}. */
  public void takeAsRetained(int index) {
    addToRange(EntryKind.TOMBSTONE, true, index, run.versions()[index]);
    lastTaken = index;
  }

  public void skip(int index) {
    if (run.kinds()[index] == BlockKind.DATA) {
      countPayload(index);
    }
  }

  private void countPayload(int index) {
    dataBlocks++;
    dataBytes += run.storedBytes(index);
  }

  private void addToRange(EntryKind kind, boolean flag, int index, long version) {
    LogEntry last = entries.isEmpty() ? null : entries.getLast();
    if (lastTaken == index - 1
        && last != null
        && last.kind() == kind
        && last.version() == version) {
      entries.set(
          entries.size() - 1,
          new LogEntry(kind, replica, flag, last.first(), last.count() + 1, version, 0, 0, null));
    } else {
      entries.add(
          new LogEntry(kind, replica, flag, run.firstBlock() + index, 1, version, 0, 0, null));
    }
  }

  public BlockRun run() {
    return run;
  }

  /** DATA blocks of the whole run, taken or not. */
  public int dataBlocks() {
    return dataBlocks;
  }

  public LogEntry[] entries() {
    return entries.toArray(LogEntry[]::new);
  }

  /** Offset of each entry's bytes in the payload. */
  public int[] sources() {
    return sources;
  }

  /** Counts the entries that need space for a block. */
  public static int countBlocks(LogEntry[] entries) {
    int count = 0;
    for (LogEntry entry : entries) {
      count += entry.isBlock() ? 1 : 0;
    }
    return count;
  }
}
