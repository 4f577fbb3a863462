package io.ashlar.store.replica;

import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.LogEntry;
import java.util.ArrayList;
import java.util.List;

/** Builds the log entries that raise extent versions, merging adjacent extents. Stateless. */
public final class ExtentRaises {
  private ExtentRaises() {}

  public static List<LogEntry> entries(ReplicaContent content, long[] extents, long[] versions) {
    List<LogEntry> entries = new ArrayList<>();
    int i = 0;
    while (i < extents.length) {
      int end = i + 1;
      while (end < extents.length
          && extents[end] == extents[end - 1] + 1
          && versions[end] == versions[i]) {
        end++;
      }
      if (anyBelow(content, extents, i, end, versions[i])) {
        entries.add(
            LogEntry.range(EntryKind.EXTENTS, content.number(), extents[i], end - i, versions[i]));
      }
      i = end;
    }
    return entries;
  }

  private static boolean anyBelow(
      ReplicaContent content, long[] extents, int from, int end, long version) {
    for (int i = from; i < end; i++) {
      if (content.map().extentVersion(extents[i]) < version) {
        return true;
      }
    }
    return false;
  }
}
