package io.ashlar.store;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;

/**
 * A list of fixed-size rows that grows and shrinks at its end, delta-encoded in blocks. A log entry
 * takes 4 to 30 bytes instead of over 100 as objects. Reading in order is cheap; random access
 * decodes a block each time. One thread at a time, even for reading.
 */
public final class PackedList<T> extends AbstractList<T> {
  private static final int BLOCK_ROWS = 128;
  private static final int BLOCK_OVERHEAD_BYTES = 24;

  // Two bits for each 32-bit field say how it differs from the previous row's.
  private static final int SAME = 0;
  private static final int SAME_STEP = 1;
  private static final int SHORT_STEP = 2;
  private static final int INT_STEP = 3;

  /**
   * Converts elements to rows and back, at offset 0 of a little-endian buffer.
   *
   * @param rowBytes a multiple of 4, at most 64
   * @param encode gets a zeroed row
   */
  public record Rows<T>(
      int rowBytes, BiConsumer<T, ByteBuffer> encode, Function<ByteBuffer, T> decode) {}

  private final Rows<T> rows;
  private final List<byte[]> blocks = new ArrayList<>();
  private final List<T> tail = new ArrayList<>();
  private long packedBytes;
  private List<T> decoded = List.of();
  private int decodedBlock = -1;

  public PackedList(Rows<T> rows) {
    this.rows = rows;
  }

  /** An independent list that shares the encoded blocks. */
  public PackedList<T> copy() {
    PackedList<T> copy = new PackedList<>(rows);
    copy.blocks.addAll(blocks);
    copy.tail.addAll(tail);
    copy.packedBytes = packedBytes;
    return copy;
  }

  /** The heap that grows with the list. */
  public long heapBytes() {
    return packedBytes + (long) blocks.size() * BLOCK_OVERHEAD_BYTES;
  }

  @Override
  public int size() {
    return blocks.size() * BLOCK_ROWS + tail.size();
  }

  @Override
  public T get(int index) {
    int block = Objects.checkIndex(index, size()) / BLOCK_ROWS;
    if (block == blocks.size()) {
      return tail.get(index % BLOCK_ROWS);
    }
    if (block != decodedBlock) {
      decoded = unpack(blocks.get(block));
      decodedBlock = block;
    }
    return decoded.get(index % BLOCK_ROWS);
  }

  @Override
  public boolean add(T element) {
    if (tail.size() == BLOCK_ROWS) {
      blocks.add(packTail());
      packedBytes += blocks.getLast().length;
      tail.clear();
    }
    return tail.add(element);
  }

  @Override
  public T removeLast() {
    if (tail.isEmpty()) {
      packedBytes -= blocks.getLast().length;
      tail.addAll(unpack(blocks.removeLast()));
      decodedBlock = -1;
    }
    return tail.removeLast();
  }

  /** Passes on each encoded row with its index, without creating the elements. Rows are reused. */
  public void forEachRow(ObjIntConsumer<ByteBuffer> visitor) {
    int[] index = {0};
    blocks.forEach(block -> unpack(block, row -> visitor.accept(row, index[0]++)));
    for (T element : tail) {
      ByteBuffer row = newRow();
      rows.encode.accept(element, row);
      visitor.accept(row, index[0]++);
    }
  }

  private ByteBuffer newRow() {
    return ByteBuffer.allocate(rows.rowBytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private byte[] packTail() {
    ByteBuffer row = newRow();
    ByteBuffer out = ByteBuffer.allocate(BLOCK_ROWS * (rows.rowBytes + Integer.BYTES));
    byte[] zeros = new byte[rows.rowBytes];
    int[] values = new int[rows.rowBytes / Integer.BYTES];
    int[] steps = new int[values.length];
    for (T element : tail) {
      row.put(0, zeros);
      rows.encode.accept(element, row);
      int codesAt = out.position();
      int codes = 0;
      out.putInt(0);
      for (int i = 0; i < values.length; i++) {
        int step = row.getInt(i * Integer.BYTES) - values[i];
        if (step != 0) {
          codes |= putStep(step, steps[i], out) << (2 * i);
          values[i] += step;
          steps[i] = step;
        }
      }
      out.putInt(codesAt, codes);
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  private static int putStep(int step, int previous, ByteBuffer out) {
    if (step == previous) {
      return SAME_STEP;
    }
    if (step == (short) step) {
      out.putShort((short) step);
      return SHORT_STEP;
    }
    out.putInt(step);
    return INT_STEP;
  }

  private List<T> unpack(byte[] block) {
    List<T> elements = new ArrayList<>(BLOCK_ROWS);
    unpack(block, row -> elements.add(rows.decode.apply(row)));
    return elements;
  }

  private void unpack(byte[] block, Consumer<ByteBuffer> eachRow) {
    ByteBuffer in = ByteBuffer.wrap(block);
    ByteBuffer row = newRow();
    int[] steps = new int[rows.rowBytes / Integer.BYTES];
    while (in.hasRemaining()) {
      int codes = in.getInt();
      for (int i = 0; codes != 0; i++, codes >>>= 2) {
        int code = codes & 3;
        if (code != SAME) {
          if (code != SAME_STEP) {
            steps[i] = code == SHORT_STEP ? in.getShort() : in.getInt();
          }
          row.putInt(i * Integer.BYTES, row.getInt(i * Integer.BYTES) + steps[i]);
        }
      }
      eachRow.accept(row);
    }
  }
}
