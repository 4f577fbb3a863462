package io.ashlar.store;

/** Why bytes were written to a disk. Their sum over the client's is the write amplification. */
public enum WriteCause {
  CLIENT,
  /** Resyncs, repairs, hydration and shard moves. */
  COPY,
  GC,
  DEFRAGMENTATION,
  /** Index pages and checkpoints. */
  INDEX,
  /** Batch headers with their padding, segment summaries and replica metadata. */
  LOG,
  /** Zeros ahead of the log, once for each part of a pool file. */
  PREWRITE
}
