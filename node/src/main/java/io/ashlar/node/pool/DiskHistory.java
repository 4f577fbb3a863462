package io.ashlar.node.pool;

import io.ashlar.node.disk.CheckedLines;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * What the node remembers of each disk that it has used and not removed. Immutable.
 *
 * <pre>
 * ashlar disk history 1
 * disk 0123456789abcdef 17 /dev/sdc    a generation that it reached, and its last real path
 * name 0123456789abcdef /dev/sdb       a path by which it was configured or added
 * filter /dev/sd[b-z]                  the device filter of the last start
 * crc32c 89abcdef
 * </pre>
 */
record DiskHistory(Map<Long, Entry> disks, Optional<String> filter) {
  static final DiskHistory NONE = new DiskHistory(Map.of(), Optional.empty());

  private static final String HEAD = "ashlar disk history 1";

  /**
   * @param generation a disk with this id and a lower generation is a stale copy
   * @param names paths that meant this disk, so that whatever is there now must not be formatted
   */
  record Entry(long generation, Path last, List<Path> names) {
    Entry {
      names = List.copyOf(names);
    }
  }

  DiskHistory {
    disks = Collections.unmodifiableMap(new TreeMap<>(disks));
  }

  Optional<Entry> of(long id) {
    return Optional.ofNullable(disks.get(id));
  }

  /** 0 if none is known. */
  long generation(long id) {
    return of(id).map(Entry::generation).orElse(0L);
  }

  DiskHistory with(long id, Entry entry) {
    Map<Long, Entry> next = new TreeMap<>(disks);
    next.put(id, entry);
    return new DiskHistory(next, filter);
  }

  DiskHistory without(long id) {
    Map<Long, Entry> next = new TreeMap<>(disks);
    next.remove(id);
    return new DiskHistory(next, filter);
  }

  DiskHistory withFilter(Optional<Pattern> used) {
    return new DiskHistory(disks, used.map(it -> it.pattern().replaceAll("\\p{Cc}", "?")));
  }

  DiskHistory reached(long id, long generation) {
    return of(id)
        .filter(entry -> entry.generation < generation)
        .map(entry -> with(id, new Entry(generation, entry.last, entry.names)))
        .orElse(this);
  }

  /** Whether a path fits on a line of a state file. */
  static boolean isStorable(Path path) {
    return path.toString().chars().noneMatch(Character::isISOControl);
  }

  byte[] encode() {
    List<String> lines = new ArrayList<>();
    disks.forEach((id, entry) -> {
      if (isStorable(entry.last)) {
        lines.add("disk %016x %s %s".formatted(id, entry.generation, entry.last));
        entry.names.stream()
            .filter(DiskHistory::isStorable)
            .forEach(name -> lines.add("name %016x %s".formatted(id, name)));
      }
    });
    filter.ifPresent(text -> lines.add("filter " + text));
    return CheckedLines.write(HEAD, lines);
  }

  /**
   * @throws IllegalArgumentException if it is corrupt
   */
  static DiskHistory decode(byte[] content) {
    Map<Long, Entry> disks = new TreeMap<>();
    Optional<String> filter = Optional.empty();
    for (String line : CheckedLines.read(content, HEAD)) {
      if (line.startsWith("filter ")) {
        filter = Optional.of(CheckedLines.after("filter ", line));
        continue;
      }
      boolean isDisk = line.startsWith("disk ");
      int count = isDisk ? 3 : 2;
      String[] fields = CheckedLines.after(isDisk ? "disk " : "name ", line).split(" ", count);
      long id = Long.parseUnsignedLong(fields[0], 16);
      Entry before = disks.get(id);
      if (fields.length != count || isDisk != (before == null)) {
        throw new IllegalArgumentException("unexpected line '" + line + "'");
      }
      if (before == null) {
        disks.put(id, new Entry(Long.parseLong(fields[1]), Path.of(fields[2]), List.of()));
      } else {
        List<Path> names = new ArrayList<>(before.names);
        names.add(Path.of(fields[1]));
        disks.put(id, new Entry(before.generation, before.last, names));
      }
    }
    return new DiskHistory(disks, filter);
  }
}
