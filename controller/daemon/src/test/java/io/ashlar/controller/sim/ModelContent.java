package io.ashlar.controller.sim;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A volume's data as a token. Every write replaces all of it, so snapshots take its whole size. */
final class ModelContent {
  /**
   * @param blocks equal for two contents that share their blocks
   */
  private record Version(long token, int blocks) {}

  /** 0 in scenarios that count bytes in another way. */
  long bytes;

  /** Its pod writes nothing but the tokens. */
  boolean quiet;

  private Version current = new Version(0, 0);
  private final Map<Integer, Version> snapshots = new HashMap<>();

  /** 0 for an empty volume. */
  long token() {
    return current.token;
  }

  long tokenOf(int snapshot) {
    return snapshots.get(snapshot).token;
  }

  void write(long token) {
    current = new Version(token, current.blocks + 1);
  }

  void snapshot(int number) {
    snapshots.put(number, current);
  }

  /** As the engine does, by writing the blocks again. */
  void rollBack(int snapshot) {
    if (!snapshots.get(snapshot).equals(current)) {
      write(tokenOf(snapshot));
    }
  }

  /**
   * @param base 0 for all of the snapshot's data
   */
  long changedBytes(int snapshot, int base) {
    return snapshots.get(snapshot).equals(snapshots.get(base)) ? 0 : bytes;
  }

  /** Gives an in-sync replica the size of this content and of its snapshots. */
  void measure(ModelReplica replica) {
    long before = replica.bytes();
    // A clone's first content is its source's.
    Set<Integer> counted = new HashSet<>(List.of(0, replica.shares ? 1 : 0));
    replica.storedBytes = counted.add(current.blocks) ? bytes : 0;
    replica.snapshots.replaceAll(
        (it, _) -> counted.add(snapshots.get(it.number()).blocks) ? bytes : 0);
    if (replica.bytes() != before) {
      replica.node.changed(replica);
    }
  }
}
