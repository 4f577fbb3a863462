package io.ashlar.store.map;

import static io.ashlar.budget.NodeBudget.CHUNK_BYTES;

import com.carrotsearch.hppc.LongLongHashMap;
import io.ashlar.budget.NodeBudget;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Clean index pages in their compact form, in an off-heap ring without an object for each. The
 * oldest leaves first, unless it was used since it was added. A page is found by its reference and
 * the sequence of its segment, which no other page ever shares. Loop thread only.
 *
 * <pre>
 * entry   0 8 reference   8 8 sequence   16 2 length   18 1 used   19 1 wide   20 .. the page
 * </pre>
 */
final class CompactPages {
  private static final int SEQUENCE_AT = 8;
  private static final int LENGTH_AT = 16;
  private static final int USED_AT = 18;
  private static final int WIDE_AT = 19;
  private static final int HEAD_BYTES = 20;
  private static final int ENTRY_BYTES_MAX = 2 * InteriorPage.SLOT_BYTES;

  /** The heap of an entry in the index, at its average load. */
  private static final int INDEX_BYTES = 30;

  /** The node allows a seventh of the cache in heap, which smaller entries would exceed. */
  private static final int ENTRY_BYTES_MIN = 7 * INDEX_BYTES;

  /** Splitting the index bounds the pause in which a table grows. */
  private static final int TABLES_SHIFT = 6;

  private static final long ABSENT = -1;

  private final NodeStore store;
  private NodeBudget node;
  private final LongLongHashMap[] tables = new LongLongHashMap[1 << TABLES_SHIFT];
  private final List<ByteBuffer> chunks = new ArrayList<>();
  private final ByteBuffer scratch =
      ByteBuffer.allocate(ENTRY_BYTES_MAX).order(ByteOrder.LITTLE_ENDIAN);

  // Positions count the bytes of all chunks that the ring has ever had.
  private long oldest;
  private long end;
  private long entries;
  private long entryBytes;

  CompactPages(NodeStore store, NodeBudget node) {
    this.store = store;
    this.node = node;
  }

  boolean isEmpty() {
    return oldest == end;
  }

  long usedBytes() {
    return end - oldest + entries * INDEX_BYTES;
  }

  /** Stops counting the chunks of a closed disk. */
  void abandon() {
    node.abandonChunks(chunks.size());
    node = NodeBudget.NONE;
  }

  private LongLongHashMap table(long word) {
    int index = (int) ((word * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - TABLES_SHIFT));
    if (tables[index] == null) {
      tables[index] = new LongLongHashMap();
    }
    return tables[index];
  }

  private ByteBuffer chunk(long position) {
    return chunks.get((int) (position / CHUNK_BYTES - oldest / CHUNK_BYTES));
  }

  private static int offset(long position) {
    return (int) (position % CHUNK_BYTES);
  }

  private int length(long position) {
    return chunk(position).getChar(offset(position) + LENGTH_AT);
  }

  /** The position of the page with this reference, or {@link #ABSENT}. */
  private long find(long word) {
    long position = entries == 0 ? ABSENT : table(word).getOrDefault(word, ABSENT);
    boolean current =
        position != ABSENT
            && chunk(position).getLong(offset(position) + SEQUENCE_AT) == store.sequenceOf(word);
    return current ? position : ABSENT;
  }

  boolean contains(long word) {
    return find(word) != ABSENT;
  }

  /** Whether a leaf that it {@link #contains} needs a wide slot. */
  boolean isWide(long word) {
    long position = find(word);
    return chunk(position).get(offset(position) + WIDE_AT) != 0;
  }

  /** Fills a new page with the content of one that it {@link #contains}. */
  void expand(long word, Node page) {
    long position = find(word);
    chunk(position).put(offset(position) + USED_AT, (byte) 1);
    page.unpack(chunk(position), offset(position) + HEAD_BYTES);
  }

  /** Adds a clean, stored page. */
  void add(Node page) {
    long word = page.word();
    if (!contains(word)) {
      remove(word); // a page of an earlier use of the segment
      int length = Math.max(ENTRY_BYTES_MIN, page.pack(scratch, HEAD_BYTES));
      scratch.putLong(0, word).putLong(SEQUENCE_AT, store.sequenceOf(word));
      scratch.putChar(LENGTH_AT, (char) length);
      scratch.put(WIDE_AT, (byte) (page instanceof Leaf leaf && leaf.wide() ? 1 : 0));
      append(word, length);
    }
  }

  /** Copies the entry in {@link #scratch} to the end of the ring. */
  private void append(long word, int length) {
    if (offset(end) == 0) {
      chunks.add(node.takeChunk());
    }
    scratch.put(USED_AT, (byte) 0);
    chunk(end).put(offset(end), scratch, 0, length);
    table(word).put(word, end);
    entries++;
    entryBytes += length;
    end = after(end, length);
  }

  /** No entry starts so late that it could cross into the next chunk. */
  private static long after(long position, int length) {
    long next = position + length;
    boolean fits = offset(next) + ENTRY_BYTES_MAX + ColumnCodec.SLACK_BYTES <= CHUNK_BYTES;
    return fits ? next : (next / CHUNK_BYTES + 1) * CHUNK_BYTES;
  }

  /** Forgets a page that was replaced. Its space returns when it becomes the oldest. */
  void remove(long word) {
    long position = entries == 0 ? ABSENT : table(word).getOrDefault(word, ABSENT);
    if (position != ABSENT) {
      entryBytes -= length(position);
      entries--;
      table(word).remove(word);
    }
  }

  /** Drops the oldest page, or keeps it if it was used or replaced pages waste much of the ring. */
  void evictOldest() {
    ByteBuffer chunk = chunk(oldest);
    long word = chunk.getLong(offset(oldest));
    int length = length(oldest);
    boolean current = table(word).getOrDefault(word, ABSENT) == oldest;
    boolean keep =
        current
            && (chunk.get(offset(oldest) + USED_AT) != 0 || entryBytes < (end - oldest) / 8 * 7);
    if (current) {
      remove(word);
    }
    if (keep) {
      scratch.put(0, chunk, offset(oldest), length);
      append(word, length);
    }
    oldest = after(oldest, length);
    if (offset(oldest) == 0) {
      node.returnChunk(chunks.removeFirst());
    }
  }
}
