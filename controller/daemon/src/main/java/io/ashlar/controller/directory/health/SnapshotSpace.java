package io.ashlar.controller.directory.health;

import com.google.common.primitives.ImmutableIntArray;
import com.google.common.primitives.ImmutableLongArray;
import java.util.Optional;

/**
 * The disk space that deleting each snapshot of a replica would free.
 *
 * @param numbers of the snapshots that the node has measured
 * @param bytes in the same order
 */
public record SnapshotSpace(ImmutableIntArray numbers, ImmutableLongArray bytes) {
  public static final SnapshotSpace UNKNOWN =
      new SnapshotSpace(ImmutableIntArray.of(), ImmutableLongArray.of());

  public Optional<Long> of(int snapshot) {
    int index = numbers.indexOf(snapshot);
    return index < 0 || index >= bytes.length() ? Optional.empty() : Optional.of(bytes.get(index));
  }
}
