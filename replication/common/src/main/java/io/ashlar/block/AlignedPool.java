package io.ashlar.block;

import static io.ashlar.model.Invariants.check;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Direct buffers aligned for O_DIRECT, in classes of powers of two from 4 KiB to 2 MiB. What comes
 * back is kept up to a bound for each class; beyond it, and above the largest class, the collector
 * frees it. One loop's own: leased and given back on its thread.
 */
public final class AlignedPool implements PayloadPool {
  private static final int ALIGNMENT_BYTES = 4096;
  private static final int CLASS_SHIFT_MIN = 12;
  private static final int CLASS_SHIFT_MAX = 21;

  private final long keptBytesMaxPerClass;
  private final List<ArrayDeque<ByteBuffer>> free = new ArrayList<>();
  private final HugeSlots preferred;
  private long outstanding;
  private BooleanSupplier onOwner = () -> true;

  public AlignedPool(long keptBytesMaxPerClass) {
    this(keptBytesMaxPerClass, List.of());
  }

  /**
   * @param preferred aligned buffers of 2 MiB, which leases above 64 KiB share and take first
   */
  public AlignedPool(long keptBytesMaxPerClass, List<ByteBuffer> preferred) {
    this.preferred = new HugeSlots(preferred);
    this.keptBytesMaxPerClass = keptBytesMaxPerClass;
    for (int shift = CLASS_SHIFT_MIN; shift <= CLASS_SHIFT_MAX; shift++) {
      free.add(new ArrayDeque<>());
    }
  }

  /** From now on, asserts that leases and last releases happen on the owning loop. */
  public void confine(BooleanSupplier onOwner) {
    this.onOwner = onOwner;
  }

  @Override
  public Payload lease(int lengthBytes) {
    check(onOwner.getAsBoolean(), "Payload leased outside its pool's loop");
    check(lengthBytes > 0, "a lease of %s bytes", lengthBytes);
    outstanding++;
    int shift = shiftOf(lengthBytes);
    if (shift > CLASS_SHIFT_MAX) {
      return Payload.of(allocate(lengthBytes), lengthBytes, ignored -> outstanding--);
    }
    if (lengthBytes > HugeSlots.SLOT_BYTES / 2) {
      Payload contiguous = preferred.lease(lengthBytes, this::released);
      if (contiguous != null) {
        return contiguous;
      }
    }
    ByteBuffer kept = free.get(shift - CLASS_SHIFT_MIN).poll();
    ByteBuffer memory = kept != null ? kept : allocate(1 << shift);
    return Payload.of(memory, lengthBytes, returned -> recycle(returned, shift));
  }

  /** Leases that were not given back yet. */
  public long outstanding() {
    return outstanding;
  }

  private void released() {
    check(onOwner.getAsBoolean(), "Payload released outside its pool's loop");
    outstanding--;
  }

  private void recycle(ByteBuffer memory, int shift) {
    released();
    ArrayDeque<ByteBuffer> kept = free.get(shift - CLASS_SHIFT_MIN);
    if ((kept.size() + 1L) << shift <= keptBytesMaxPerClass) {
      kept.push(memory);
    }
  }

  private static int shiftOf(int lengthBytes) {
    int shift = Integer.SIZE - Integer.numberOfLeadingZeros(lengthBytes - 1);
    return Math.max(CLASS_SHIFT_MIN, shift);
  }

  private static ByteBuffer allocate(int lengthBytes) {
    int rounded = (lengthBytes + ALIGNMENT_BYTES - 1) & -ALIGNMENT_BYTES;
    return ByteBuffer.allocateDirect(rounded + ALIGNMENT_BYTES).alignedSlice(ALIGNMENT_BYTES);
  }
}
