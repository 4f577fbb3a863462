package io.ashlar.protocol;

/**
 * The new blocks that a volume has had from the reserve of a full pool. It belongs to the replica,
 * so a new connection does not renew it. Loop thread only.
 */
public final class Allowance {
  private int usedBlocks;

  public int usedBlocks() {
    return usedBlocks;
  }

  public void use(int blocks) {
    usedBlocks += blocks;
  }

  /** The pool has had this much space for ordinary credit again. */
  public void restore(int blocks) {
    usedBlocks = Math.max(0, usedBlocks - blocks);
  }

  /** A new mount needs new blocks for its journal, whatever the last one has used. */
  public void renew() {
    usedBlocks = 0;
  }
}
