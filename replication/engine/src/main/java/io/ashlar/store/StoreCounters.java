package io.ashlar.store;

import java.util.EnumMap;
import java.util.Map;

/** Counts a disk's background work and corruption since it was opened. Loop thread only. */
public final class StoreCounters {
  private long corruptBlocks;
  private long repairedBlocks;
  private long lostNodes;
  private long scrubbedBytes;
  private long checkpoints;
  private long collectedBlocks;
  private long defragmentedBlocks;
  private long balancedBytes;
  private long discardedBytes;
  private final Map<WriteCause, long[]> writtenBytes = new EnumMap<>(WriteCause.class);
  private String lastLoss = "";

  /** Block reads that failed their checksum. */
  public long corruptBlocks() {
    return corruptBlocks;
  }

  /** Blocks repaired from another replica. */
  public long repairedBlocks() {
    return repairedBlocks;
  }

  /** Corrupt index pages. Their blocks are lost until repaired. */
  public long lostNodes() {
    return lostNodes;
  }

  /** Bytes that scrubbing has read. */
  public long scrubbedBytes() {
    return scrubbedBytes;
  }

  /** Checkpoints that became durable. */
  public long checkpoints() {
    return checkpoints;
  }

  /** Blocks moved by garbage collection. */
  public long collectedBlocks() {
    return collectedBlocks;
  }

  /** Describes the last lost index page; empty if there is none. */
  public String lastLoss() {
    return lastLoss;
  }

  public void checkpointed() {
    checkpoints++;
  }

  public void collected(int blocks) {
    collectedBlocks += blocks;
  }

  /** Scanned blocks that were rewritten in address order. */
  public long defragmentedBlocks() {
    return defragmentedBlocks;
  }

  public void defragmented(int blocks) {
    defragmentedBlocks += blocks;
  }

  /** Bytes copied to other disks for balance. */
  public long balancedBytes() {
    return balancedBytes;
  }

  public void balanced(int bytes) {
    balancedBytes += bytes;
  }

  public void corrupt(int blocks) {
    corruptBlocks += blocks;
  }

  public void repaired(int blocks) {
    repairedBlocks += blocks;
  }

  public void scrubbed(long bytes) {
    scrubbedBytes += bytes;
  }

  public void nodeLost(String description) {
    lostNodes++;
    lastLoss = description;
  }

  public long writtenBytes(WriteCause cause) {
    return counter(cause)[0];
  }

  public void written(WriteCause cause, long bytes) {
    counter(cause)[0] += bytes;
  }

  private long[] counter(WriteCause cause) {
    return writtenBytes.computeIfAbsent(cause, _ -> new long[1]);
  }

  public long discardedBytes() {
    return discardedBytes;
  }

  public void discarded(long bytes) {
    discardedBytes += bytes;
  }
}
