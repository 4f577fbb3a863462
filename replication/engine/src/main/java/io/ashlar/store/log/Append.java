package io.ashlar.store.log;

import io.ashlar.block.Payload;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.store.WriteCause;
import io.ashlar.store.format.BatchLayout;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.format.MetaCodec;
import io.ashlar.store.map.Hold;
import io.ashlar.store.replica.OpenReplica;
import java.nio.ByteBuffer;

/**
 * The log entries of one operation, which may span several batches. Owns one reference to its
 * payload until {@link #finish}. Loop thread only.
 */
public final class Append {
  /** Called once, when all entries are applied or the disk has failed. */
  public interface Done {
    void done(boolean failed);
  }

  public final OpenReplica replica;
  public final LogEntry[] entries;

  /** Position in submission order; the latest queued write to a block wins. */
  public final long ticket;

  /** For a garbage collection move, each block's previous location; otherwise null. */
  public final long[] oldPlaces;

  /** The content of a META entry, or null. */
  public final ReplicaMeta meta;

  /** Offset of each entry's payload in {@link #bytes}. */
  final int[] sources;

  private final ByteBuffer bytes;
  private final Payload payload;
  private final Done done;
  private Hold hold;
  private WriteCause cause = WriteCause.LOG;
  private boolean unchecked;
  private int next;

  public Append(
      OpenReplica replica,
      LogEntry[] entries,
      int[] sources,
      long[] oldPlaces,
      Payload payload,
      long ticket,
      Done done) {
    this(
        replica,
        entries,
        sources,
        oldPlaces,
        payload,
        payload == null ? null : payload.view(),
        null,
        ticket,
        done);
  }

  private Append(
      OpenReplica replica,
      LogEntry[] entries,
      int[] sources,
      long[] oldPlaces,
      Payload payload,
      ByteBuffer bytes,
      ReplicaMeta meta,
      long ticket,
      Done done) {
    this.replica = replica;
    this.entries = entries;
    this.sources = sources;
    this.oldPlaces = oldPlaces;
    this.payload = payload;
    this.bytes = bytes;
    this.meta = meta;
    this.ticket = ticket;
    this.done = done;
  }

  public static Append ofMeta(OpenReplica replica, ReplicaMeta meta, Done done) {
    ByteBuffer bytes = MetaCodec.encode(meta);
    int crc = Format.crc(bytes, 0, bytes.limit());
    LogEntry entry = LogEntry.meta(replica.content().number(), meta, crc, bytes.limit());
    return new Append(
        replica, new LogEntry[] {entry}, new int[1], null, null, bytes, meta, 0, done);
  }

  public static Append ofEntries(OpenReplica replica, LogEntry[] entries, long ticket, Done done) {
    return new Append(replica, entries, null, null, null, null, null, ticket, done);
  }

  /** Pins the affected index pages until the entries are applied. */
  public Append withHold(Hold kept) {
    hold = kept;
    return this;
  }

  /** Sets what its payload counts as. */
  public Append causedBy(WriteCause next) {
    cause = next;
    return this;
  }

  /** Marks moves whose blocks were not looked up. They go to the replica's update buffer. */
  public Append unchecked(boolean value) {
    unchecked = value;
    return this;
  }

  public boolean isUnchecked() {
    return unchecked;
  }

  WriteCause cause() {
    return cause;
  }

  /** Keeps the payload valid until the result is run, even if the append fails meanwhile. */
  Runnable retainPayload() {
    return payload == null ? () -> {} : payload.retain()::release;
  }

  /** Whether this is a witness entry, which attests that the log before it was complete. */
  public boolean isWitness() {
    return entries.length > 0
        && (entries[0].kind() == EntryKind.PROGRESS || entries[0].kind() == EntryKind.META);
  }

  boolean hasNext() {
    return next < entries.length;
  }

  int nextIndex() {
    return next;
  }

  void advance() {
    next++;
  }

  boolean isWholeBlock(int index) {
    return entries[index].kind() == EntryKind.DATA
        && entries[index].storedBytes() == Format.PAGE_BYTES;
  }

  /** The bytes of adjacent whole blocks. */
  ByteBuffer blocks(int from, int count) {
    return bytes.slice(sources[from], count * Format.PAGE_BYTES);
  }

  /** Copies the entry's payload to {@code at} and pads it with zeros. */
  void copyPayload(int index, ByteBuffer into, int at) {
    LogEntry entry = entries[index];
    int stored = entry.kind() == EntryKind.BAD ? 0 : entry.storedBytes();
    int room = entry.isPacked() ? BatchLayout.packedBytes(entry) : Format.PAGE_BYTES;
    if (stored > 0) {
      into.put(at, bytes, sources[index], stored);
    }
    for (int i = stored; i < room; i++) {
      into.put(at + i, (byte) 0);
    }
  }

  public void finish(boolean failed) {
    if (hold != null) {
      hold.release();
    }
    if (payload != null) {
      payload.release();
    }
    done.done(failed);
  }
}
