package io.ashlar.model;

/** How a clone's replica treats its source. */
public enum CloneLink {
  /** A full clone: it copies the source, and has no snapshots until then. */
  NONE,
  /** A linked clone: it reads through to the source indefinitely. */
  KEPT,
  /** A linked clone that copies its source. It never becomes {@link #KEPT} again. */
  FLATTENING;

  /** Whether the replica is a linked clone that still reads its source. */
  public static boolean isIn(ReplicaMeta meta) {
    return meta.source().filter(it -> it.link() != NONE).isPresent();
  }
}
