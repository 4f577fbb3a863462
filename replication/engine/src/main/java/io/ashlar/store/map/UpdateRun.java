package io.ashlar.store.map;

import static io.ashlar.model.Blocks.EXTENT_SHIFT;

import io.ashlar.block.BlockSeal;
import io.ashlar.block.Codec;
import io.ashlar.model.Version;
import io.ashlar.store.map.MapUpdate.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The buffered updates under one interior page, in log order. Rows have the same layout in memory
 * and in a checkpoint, and copies are copy-on-write. Loop thread only.
 *
 * <pre>
 * off size field    rule
 *   0    8 version
 *   8    8 address  bits 0-41: Place; 42-55: block in the run; 56-57: kind; 58: has a key
 *  16    8 content  bits 0-31: crc32c; 32-47: stored bytes; 48-51: codec
 *  24   24 key      only with a key: keyId 8, tag 16
 * </pre>
 */
public final class UpdateRun {
  static final int ROW_BYTES = 24;

  private static final int ROW_WORDS = ROW_BYTES / Long.BYTES;
  private static final int RUN_SHIFT = EXTENT_SHIFT + InteriorPage.LEAVES_SHIFT;
  private static final int BLOCK_SHIFT = 42;
  private static final int BLOCK_MASK = (1 << RUN_SHIFT) - 1;
  private static final int KIND_SHIFT = 56;
  private static final long KEYED = 1L << 58;

  /** Marks a merged row until the next compaction; never stored. */
  private static final long REMOVED = 1L << 63;

  private static final int BYTES_SHIFT = 32;
  private static final int CODEC_SHIFT = 48;
  private static final Kind[] KINDS = {Kind.OVERWRITE, Kind.ADDITION, Kind.MOVE};

  /** The object, its bit sets and its entry in the buffer's tree. */
  private static final int OVERHEAD_BYTES = 320;

  private final long number;
  private final BitSet writtenExtents = new BitSet(InteriorPage.LEAVES);
  private final BitSet movedExtents = new BitSet(InteriorPage.LEAVES);
  private long[] words = new long[2 * ROW_WORDS];
  private int end;
  private boolean shared;

  private int count;
  private int liveWords;
  private int additions;
  private long addedUnits;

  // Bounds on the versions of the writes. They do not narrow when rows are removed.
  private long lowestWrite = Long.MAX_VALUE;
  private long highestWrite;

  UpdateRun(long number) {
    this.number = number;
  }

  /** The number of its interior page. */
  public long number() {
    return number;
  }

  int count() {
    return count;
  }

  /** The writes that may add a block. */
  int additions() {
    return additions;
  }

  long addedUnits() {
    return addedUnits;
  }

  /** At least the version of each write; 0 if there is none. */
  public long highestWrite() {
    return writtenExtents.isEmpty() ? Version.NONE : highestWrite;
  }

  /** The length of {@link #encode}. */
  public int storedBytes() {
    return liveWords * Long.BYTES;
  }

  long heapBytes() {
    return OVERHEAD_BYTES + (long) words.length * Long.BYTES;
  }

  boolean hasWrite(long extent) {
    return writtenExtents.get(VolumeMap.indexInMid(extent));
  }

  boolean hasUpdate(long extent) {
    return hasWrite(extent) || movedExtents.get(VolumeMap.indexInMid(extent));
  }

  /** Whether a write's version may be above {@code floor} and at most {@code ceiling}. */
  boolean mayHaveWrite(long floor, long ceiling) {
    return highestWrite() > floor && lowestWrite <= ceiling;
  }

  void add(MapUpdate update) {
    BlockSeal seal = update.seal();
    boolean keyed = seal != null && seal.keyId() != 0;
    int length = keyed ? 2 * ROW_WORDS : ROW_WORDS;
    if (end + length > words.length) {
      reallocate(liveWords + liveWords / 8 + 4 * length);
    }
    words[end] = update.version();
    words[end + 1] =
        update.place()
            | (update.block() & BLOCK_MASK) << BLOCK_SHIFT
            | (long) update.kind().code << KIND_SHIFT
            | (keyed ? KEYED : 0);
    words[end + 2] =
        Integer.toUnsignedLong(update.crc())
            | (long) update.storedBytes() << BYTES_SHIFT
            | (long) (seal == null ? Codec.RAW : seal.codec()).code() << CODEC_SHIFT;
    if (keyed) {
      words[end + 3] = Integer.toUnsignedLong(seal.keyId());
      words[end + 4] = seal.tagHigh();
      words[end + 5] = seal.tagLow();
    }
    register(end);
    end += length;
  }

  private void register(int row) {
    tally(row, 1);
    markExtent(row);
    if (kind(row) != Kind.MOVE) {
      lowestWrite = Math.min(lowestWrite, words[row]);
      highestWrite = Math.max(highestWrite, words[row]);
    }
  }

  private void markExtent(int row) {
    (kind(row) == Kind.MOVE ? movedExtents : writtenExtents).set(extentIndex(row));
  }

  private void tally(int row, int sign) {
    count += sign;
    liveWords += sign * (after(row) - row);
    if (kind(row) == Kind.ADDITION) {
      additions += sign;
      addedUnits += (long) sign * Place.liveUnits(storedBytes(row));
    }
  }

  /** Drops the removed rows, and ends the sharing with a checkpoint. */
  private void reallocate(int capacity) {
    long[] compacted = new long[capacity];
    int length = 0;
    if (liveWords == end) {
      System.arraycopy(words, 0, compacted, 0, end);
      length = end;
    } else {
      for (int row = 0; row < end; row = after(row)) {
        if (isLive(row)) {
          System.arraycopy(words, row, compacted, length, after(row) - row);
          length += after(row) - row;
        }
      }
    }
    words = compacted;
    end = length;
    shared = false;
  }

  /** Removes those updates of some extents that pass the test, and returns them in log order. */
  List<MapUpdate> remove(long firstExtent, long endExtent, Predicate<MapUpdate> test) {
    if (shared) {
      reallocate(liveWords);
    }
    List<MapUpdate> removed = new ArrayList<>();
    writtenExtents.clear(
        VolumeMap.indexInMid(firstExtent), VolumeMap.indexInMid(endExtent - 1) + 1);
    movedExtents.clear(VolumeMap.indexInMid(firstExtent), VolumeMap.indexInMid(endExtent - 1) + 1);
    for (int row = 0; row < end; row = after(row)) {
      if (isIn(row, firstExtent, endExtent)) {
        MapUpdate update = update(row);
        if (test.test(update)) {
          tally(row, -1);
          words[row + 1] |= REMOVED;
          removed.add(update);
        } else {
          markExtent(row);
        }
      }
    }
    if (liveWords < end / 2) {
      reallocate(liveWords);
    }
    return removed;
  }

  /** The updates of some extents, in log order. */
  List<MapUpdate> list(long firstExtent, long endExtent) {
    List<MapUpdate> found = new ArrayList<>();
    for (int row = 0; row < end; row = after(row)) {
      if (isIn(row, firstExtent, endExtent)) {
        found.add(update(row));
      }
    }
    return found;
  }

  void forEach(Consumer<MapUpdate> visitor) {
    for (int row = 0; row < end; row = after(row)) {
      if (isLive(row)) {
        visitor.accept(update(row));
      }
    }
  }

  /** The highest version of a write to some extents that is at most {@code ceiling}, or 0. */
  long highestWrite(long firstExtent, long endExtent, long ceiling) {
    long highest = Version.NONE;
    for (int row = 0; row < end; row = after(row)) {
      if (isIn(row, firstExtent, endExtent) && isWrite(row, highest, ceiling)) {
        highest = words[row];
      }
    }
    return highest;
  }

  /** The indexes of the extents with a write above {@code floor} and at most {@code ceiling}. */
  BitSet writtenExtents(long floor, long ceiling) {
    BitSet found = new BitSet(InteriorPage.LEAVES);
    if (lowestWrite > floor && highestWrite <= ceiling) {
      found.or(writtenExtents);
    } else if (mayHaveWrite(floor, ceiling)) {
      for (int row = 0; row < end; row = after(row)) {
        if (isLive(row) && isWrite(row, floor, ceiling)) {
          found.set(extentIndex(row));
        }
      }
    }
    return found;
  }

  /** The indexes of the extents with any update. */
  BitSet updatedExtents() {
    BitSet found = (BitSet) writtenExtents.clone();
    found.or(movedExtents);
    return found;
  }

  /** The rows as they are now, for a checkpoint. */
  UpdateRun copy() {
    UpdateRun copy = new UpdateRun(number);
    copy.words = words;
    copy.end = end;
    copy.liveWords = liveWords;
    copy.highestWrite = highestWrite;
    copy.writtenExtents.or(writtenExtents);
    shared = true;
    return copy;
  }

  /** Appends the rows to a little-endian buffer. */
  public void encode(ByteBuffer into) {
    for (int row = 0; row < end; row = after(row)) {
      for (int word = row; isLive(row) && word < after(row); word++) {
        into.putLong(words[word]);
      }
    }
  }

  /** Reads the rows of a little-endian buffer whose checksum was verified. */
  public static UpdateRun decode(long number, ByteBuffer from) {
    UpdateRun run = new UpdateRun(number);
    run.end = from.remaining() / Long.BYTES;
    run.words = Arrays.copyOf(run.words, run.end);
    from.asLongBuffer().get(run.words);
    for (int row = 0; row < run.end; row = run.after(row)) {
      run.register(row);
    }
    return run;
  }

  private int after(int row) {
    return row + ((words[row + 1] & KEYED) == 0 ? ROW_WORDS : 2 * ROW_WORDS);
  }

  private boolean isLive(int row) {
    return (words[row + 1] & REMOVED) == 0;
  }

  private boolean isIn(int row, long firstExtent, long endExtent) {
    long extent = VolumeMap.firstExtentOf(number) + extentIndex(row);
    return extent >= firstExtent && extent < endExtent && isLive(row);
  }

  private boolean isWrite(int row, long floor, long ceiling) {
    return words[row] > floor && words[row] <= ceiling && kind(row) != Kind.MOVE;
  }

  private int blockIndex(int row) {
    return (int) (words[row + 1] >>> BLOCK_SHIFT) & BLOCK_MASK;
  }

  private int extentIndex(int row) {
    return blockIndex(row) >>> EXTENT_SHIFT;
  }

  private Kind kind(int row) {
    return KINDS[(int) (words[row + 1] >>> KIND_SHIFT) & 3];
  }

  private int storedBytes(int row) {
    return (char) (words[row + 2] >>> BYTES_SHIFT);
  }

  private MapUpdate update(int row) {
    return new MapUpdate(
        kind(row),
        number << RUN_SHIFT | blockIndex(row),
        words[row],
        words[row + 1] & ((1L << BLOCK_SHIFT) - 1),
        (int) words[row + 2],
        storedBytes(row),
        seal(row));
  }

  private BlockSeal seal(int row) {
    Codec codec = Codec.ofCode((int) (words[row + 2] >>> CODEC_SHIFT));
    if ((words[row + 1] & KEYED) != 0) {
      return new BlockSeal(
          codec, storedBytes(row), (int) words[row + 3], words[row + 4], words[row + 5]);
    }
    return codec == Codec.RAW ? null : BlockSeal.compressed(codec, storedBytes(row));
  }
}
