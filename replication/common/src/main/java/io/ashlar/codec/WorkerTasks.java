package io.ashlar.codec;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Divides the blocks of a request into tasks for the {@link io.ashlar.env.Workers}. */
final class WorkerTasks {
  /** 64 KiB: long enough to outweigh a hand-off, and short enough for others to wait behind. */
  static final int TASK_BLOCKS = 16;

  /** Holds any algorithm's output for one block. */
  private static final ThreadLocal<ByteBuffer> SCRATCH =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(2 * BLOCK_BYTES));

  interface Work {
    /** Handles the blocks from {@code first} until before {@code end}. */
    void run(int first, int end, ByteBuffer scratch);
  }

  private WorkerTasks() {}

  static List<Runnable> split(int blocks, Work work) {
    List<Runnable> tasks = new ArrayList<>(Math.ceilDiv(blocks, TASK_BLOCKS));
    for (int next = 0; next < blocks; next += TASK_BLOCKS) {
      int first = next;
      int end = Math.min(blocks, first + TASK_BLOCKS);
      tasks.add(() -> work.run(first, end, SCRATCH.get()));
    }
    return tasks;
  }
}
