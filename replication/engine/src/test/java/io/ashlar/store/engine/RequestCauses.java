package io.ashlar.store.engine;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.sim.MeteredDisk;
import io.ashlar.store.format.BatchHeader;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.LogEntry;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts a store's disk requests and bytes by their cause, which it infers from the log. */
final class RequestCauses implements MeteredDisk.Meter {
  private static final class Count {
    long requests;
    long bytes;
  }

  private final int segmentBytes;
  private final BitSet indexSegments = new BitSet();
  private final Map<String, Count> counts = new TreeMap<>();

  RequestCauses(int segmentBytes) {
    this.segmentBytes = segmentBytes;
  }

  void reset() {
    counts.clear();
  }

  long requests() {
    return counts.values().stream().mapToLong(count -> count.requests).sum();
  }

  long bytes() {
    return counts.values().stream().mapToLong(count -> count.bytes).sum();
  }

  /** The requests and KiB of each cause, for one operation. */
  String describe(double operations) {
    return counts.entrySet().stream()
        .map(cause ->
            String.format(
                Locale.ROOT,
                "%s %.3f/%.1f",
                cause.getKey(),
                cause.getValue().requests / operations,
                cause.getValue().bytes / operations / 1024))
        .collect(Collectors.joining(", "));
  }

  private void add(String cause, int bytes) {
    Count count = counts.computeIfAbsent(cause, _ -> new Count());
    count.requests++;
    count.bytes += bytes;
  }

  private int segmentOf(long offset) {
    return (int) ((offset - Format.DATA_OFFSET) / segmentBytes);
  }

  @Override
  public void read(long offset, int bytes, boolean blocking) {
    boolean index = offset >= Format.DATA_OFFSET && indexSegments.get(segmentOf(offset));
    add((blocking ? "blocking-" : "") + (index ? "index-read" : "data-read"), bytes);
  }

  /** A write of several batches counts as the first one's. */
  @Override
  public void write(long offset, ByteBuffer from) {
    int page = (int) ((offset - Format.DATA_OFFSET) % segmentBytes / PAGE_BYTES);
    ByteBuffer bytes = Format.littleEndian(from.slice());
    long diskId = StoreFixture.IDENTITY.diskId();
    if (page < 0 || BatchHeader.decode(bytes, 0, diskId, page, segmentBytes / PAGE_BYTES) == null) {
      add("summary-or-superblock", from.remaining());
      return;
    }
    LogEntry first = LogEntry.decode(bytes, BatchHeader.entryOffset(0));
    boolean index = first.kind() == EntryKind.NODE || first.kind() == EntryKind.CHECKPOINT;
    indexSegments.set(segmentOf(offset), index);
    boolean move = first.isBlock() && first.flag();
    add(index ? "index-write" : move ? "move-write" : "log-write", from.remaining());
  }

  @Override
  public void sync() {
    add("sync", 0);
  }
}
