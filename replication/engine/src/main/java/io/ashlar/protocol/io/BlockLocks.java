package io.ashlar.protocol.io;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Range locks on blocks: at most one write per block is in flight (I10). Loop thread only. */
final class BlockLocks {
  private final TreeMap<Long, WriteOp> held = new TreeMap<>();

  boolean free(WriteOp op) {
    Map.Entry<Long, WriteOp> before = held.lowerEntry(op.endBlock());
    return before == null || before.getValue().endBlock() <= op.firstBlock;
  }

  void hold(WriteOp op) {
    held.put(op.firstBlock, op);
  }

  void release(WriteOp op) {
    held.remove(op.firstBlock, op);
  }

  /** The write that has locked this block, or null. */
  WriteOp holder(long block) {
    Map.Entry<Long, WriteOp> before = held.floorEntry(block);
    return before != null && before.getValue().endBlock() > block ? before.getValue() : null;
  }

  void forEachHolder(Consumer<WriteOp> action) {
    held.values().forEach(action);
  }

  void clear() {
    held.clear();
  }
}
