package io.ashlar.node.frontend.fuse;

import io.ashlar.block.AlignedPool;
import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.node.frontend.queue.RequestBudget;
import io.ashlar.sys.DirectMemory;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The request buffers of all volumes, and each volume's share of the {@link RequestBudget}. Beyond
 * that share, requests stay in the kernel. Lock-free.
 */
final class FuseMemory {
  /** A WRITE up to this size is copied; a larger one keeps the frame that it was read into. */
  static final int SMALL_BYTES = 64 << 10;

  private static final int FRAME_BYTES = FuseInit.TRANSFER_BYTES_MAX;

  /** Each wastes half of its page. */
  private static final int HUGE_FRAMES = 8;

  /** Per size class: a loop device's full queue of the largest small writes. */
  private static final long POOLED_BYTES_MAX = 128L * SMALL_BYTES;

  /** Shared by the volumes of one loop. */
  private static final class LoopBuffers {
    final PayloadPool small = new AlignedPool(POOLED_BYTES_MAX);
    FuseFrame frame;
    boolean sawLargeWrite;
  }

  private final RequestBudget budget;
  private final AtomicLong freeBytes = new AtomicLong();
  private final AtomicLong hugeFrames = new AtomicLong();
  private final Deque<FuseFrame> freeFrames = new ConcurrentLinkedDeque<>();

  @SuppressWarnings("ThreadLocalUsage") // a daemon has one instance
  private final ThreadLocal<LoopBuffers> loopBuffers = ThreadLocal.withInitial(LoopBuffers::new);

  FuseMemory(RequestBudget budget) {
    this.budget = budget;
  }

  /** One volume's memory in flight. It and its payloads belong to the volume's loop. */
  final class Share {
    private final Runnable resume;
    private long bytes;
    private boolean paused;

    private Share(Runnable resume) {
      this.resume = resume;
    }

    /** Whether another request may be read. */
    boolean admit() {
      paused = !budget.admits(bytes);
      return !paused;
    }

    void take(int more) {
      bytes += more;
      budget.take(more);
    }

    void give(int less) {
      bytes -= less;
      budget.giveBack(less);
      if (paused && budget.admits(bytes)) {
        paused = false;
        resume.run();
      }
    }

    /** The volume reads no more requests, so it is not resumed. */
    void end() {
      paused = false;
    }

    /** The data of the WRITE in {@link FuseMemory#frame}. It counts until its last release. */
    Payload payload(int lengthBytes) {
      LoopBuffers buffers = loopBuffers.get();
      FuseFrame frame = buffers.frame;
      if (lengthBytes > SMALL_BYTES) {
        buffers.frame = null;
        buffers.sawLargeWrite = true;
        take(FRAME_BYTES);
        return Payload.of(
            frame.data(),
            lengthBytes,
            _ -> {
              give(FRAME_BYTES);
              recycle(frame);
            });
      }
      Payload copy = buffers.small.lease(Math.max(lengthBytes, DirectMemory.PAGE_BYTES));
      take(copy.lengthBytes());
      return Payload.of(
          copy.view().put(0, frame.data(), 0, lengthBytes),
          lengthBytes,
          _ -> {
            give(copy.lengthBytes());
            copy.release();
          });
    }
  }

  /**
   * @param resume run once when a volume that {@link Share#admit} refused may read again
   */
  Share share(Runnable resume) {
    return new Share(resume);
  }

  /** Where the calling loop reads its next request, for whichever volume. */
  FuseFrame frame() {
    LoopBuffers buffers = loopBuffers.get();
    if (buffers.frame == null) {
      buffers.frame = leaseFrame(buffers.sawLargeWrite);
    }
    return buffers.frame;
  }

  private FuseFrame leaseFrame(boolean forLargeWrites) {
    FuseFrame free = freeFrames.poll();
    if (free == null) {
      return new FuseFrame(
          FRAME_BYTES, forLargeWrites && hugeFrames.incrementAndGet() <= HUGE_FRAMES);
    }
    freeBytes.addAndGet(-FRAME_BYTES);
    return free;
  }

  private void recycle(FuseFrame frame) {
    if (freeBytes.get() < budget.nodeBytes()) {
      freeBytes.addAndGet(FRAME_BYTES);
      if (frame.huge) {
        freeFrames.addFirst(frame);
      } else {
        freeFrames.addLast(frame);
      }
    }
  }

  /** The size of the idle frames. */
  long freeBytes() {
    return freeBytes.get();
  }
}
